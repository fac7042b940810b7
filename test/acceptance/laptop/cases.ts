/** The first things that a user tries must give their usual verdicts on a laptop. The cases need docker-registry, pip, Java and Maven. */
import { execFileSync } from 'node:child_process'
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { within } from '../../../harness/contracts/within.ts'
import { anomalyNames, faultsIn } from '../support/records.ts'
import { onLaptop } from './imitation.ts'

const ORDEAL = 'node harness/cli/ordeal.js'
const PYTHON = 'env PYTHONPATH=libs python3'
const JARS = ['org.apache.kafka:kafka-clients:4.3.1', 'org.slf4j:slf4j-api:1.7.36']
const PATIENCE_MS = 180_000

function installPythonClient(cwd) {
  execFileSync('python3', ['-m', 'pip', 'install', '--quiet', '--target', 'libs', 'confluent-kafka==2.16.1'], { cwd })
}

async function tour(start, clone) {
  const { exitCode: exit } = await start('npm start')
  const records = globSync(join(clone, 'runs/start/shard-*/*wall-jump/2*/record.json')).map((file) =>
    JSON.parse(readFileSync(file, 'utf8')),
  )
  const valid = records.filter(({ verdict }) => verdict === 'valid').map(({ scenario }) => scenario.system)
  return {
    figures: { exit, valid },
    met: exit === 0 && ['etcd', 'rabbitmq', 'kafka'].every((name) => valid.includes(name)),
  }
}

/** The run must end with the given verdict, and `lost-reply` must have been in force. */
async function run(start, options, expected) {
  const { stdout, stderr } = await start(`${ORDEAL} run ${options} --seed 1 --json`)
  if (!stdout.startsWith('{')) throw new Error(stderr)
  const record = JSON.parse(stdout)
  const inForce = [...new Set(faultsIn(record, 'verified').map(({ type }) => type))]
  const figures = { verdict: record.verdict, anomalies: anomalyNames(record), ...record.counts.all, inForce }
  return { figures, met: expected.test(`${record.verdict} ${figures.anomalies}`) && inForce.includes('lost-reply') }
}

const producers = (options, expected) => (start, clone) => {
  const [, program] = /```py\n(.*?)```/s.exec(readFileSync(join(clone, 'docs/guide/test-a-producer.md'), 'utf8'))
  writeFileSync(join(clone, 'producer.py'), program)
  installPythonClient(clone)
  return run(start, `--system kafka ${options.replaceAll('python3', PYTHON)}`, expected)
}

const example = (system, expected) => async (start, clone) => {
  const text = readFileSync(join(clone, `docs/examples/own-code/${system}.test.js`), 'utf8')
  writeFileSync(join(clone, 'example.js'), text.replace("'vitest'", "'node:test'"))
  const { exitCode: exit, stdout } = await start('node --conditions=ordeal-source example.js')
  const anomaly = /Broken: .*by an? ([\w-]+)/.exec(stdout)?.[1]
  return { figures: { exit, anomaly }, met: exit === 1 && anomaly === expected }
}

/** Returns a function that types lines into the program, and resolves with the first match in what it then prints. */
function dialogue({ stdin, stdout }) {
  const lines = createInterface({ input: stdout })[Symbol.asyncIterator]()
  return async (typed, pattern) => {
    stdin.write(typed)
    for (;;) {
      const { done, value } = await within(PATIENCE_MS, lines.next(), { done: true })
      if (done) throw new Error(`the program printed no line like ${pattern}`)
      if (pattern.test(value)) return pattern.exec(value)[0]
    }
  }
}

/** Unlike a laptop, this machine may have a route to the containers. So the case looks where the clients have connected. */
function peersOf({ pid }) {
  const sockets = execFileSync('ss', ['-tnp'], { encoding: 'utf8' }).split('\n')
  return sockets.filter((line) => line.includes(`pid=${pid},`)).map((line) => line.match(/[\d.]{7,}(?=]?:)/g)[1])
}

async function clientsOfUp(start, clone) {
  installPythonClient(clone)
  for (const jar of JARS)
    execFileSync('mvn', ['-B', 'dependency:copy', `-Dartifact=${jar}`, '-DoutputDirectory=libs'], { cwd: clone })
  const [up, clients] = [start(`${ORDEAL} up kafka`), []]
  try {
    const [type, brokers] = [dialogue(up), []]
    while (brokers.length < 3) brokers.push(await type('', /127\.0\.0\.1:\d+/))
    for (const command of [
      `${PYTHON} test/acceptance/laptop/client.py`,
      "java -cp 'libs/*' test/acceptance/laptop/Client.java",
    ])
      clients.push(start(`${command} ${brokers}`))
    const dialogues = clients.map(dialogue)
    const round = () => Promise.all(dialogues.map((ask) => ask('\n', /^\d+$/).then(Number)))
    const before = await round()
    await type('kill { leaderOf: orders }\nstatus\n', /^> status/)
    const after = await round()
    const peers = [...new Set(clients.flatMap(peersOf))]
    return { figures: { before, after, peers }, met: `${after} ${peers}` === '200,200 127.0.0.1' }
  } finally {
    for (const client of clients) client.kill()
    up.stdin.end()
    await up
  }
}

export const CASES = {
  'laptop-tour': onLaptop(tour),
  'laptop-producer': onLaptop(
    producers("--client 'python3 producer.py' --set duplicates=forbidden", /^invalid duplicate[\w-]*$/),
  ),
  'laptop-producers': onLaptop(
    producers(
      "--producer 'python3 producer.py acks=0' --producer 'python3 producer.py enable.idempotence=true'",
      /^invalid lost[\w-]*$/,
    ),
  ),
  'laptop-example-kafka': onLaptop(example('kafka', 'lost-message')),
  'laptop-example-rabbitmq': onLaptop(example('rabbitmq', 'lost-message')),
  'laptop-example-etcd': onLaptop(example('etcd', 'stale-read')),
  'laptop-all-faults': onLaptop((start) => run(start, '--system etcd --nemesis all', /^valid/)),
  'laptop-up-kafka': onLaptop(clientsOfUp),
}
