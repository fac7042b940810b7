/**
 * Kills servers that log two lines in a row at the first of them. They run beside etcd in a compose project, which gives the
 * run its workload. The cases need compose, a C compiler, Go and javac.
 */
import { execFileSync } from 'node:child_process'
import { chmodSync, cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { NODE_IMAGE } from '../../../harness/runtime/docker/images/runner-image.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { JRE } from '../../../systems/java/runtime.ts'
import { patroni } from '../../../systems/patroni/system.ts'
import { withCompose } from '../../support/compose-program.ts'
import { faultsIn, recorded } from '../support/records.ts'

const KILLS = 20
const ETCD =
  'etcd --data-dir /srv/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379'

const SERVERS = {
  go: { recipe: LINKS_IMAGE, build: 'go build -o go two-lines.go', command: '/servers/go' },
  c: { recipe: LINKS_IMAGE, build: 'cc -O2 -static -o c two-lines.c', command: '/servers/c' },
  java: { recipe: JRE, build: 'javac --release 17 TwoLines.java', command: 'java -cp /servers TwoLines' },
  node: { recipe: NODE_IMAGE, command: 'node /servers/two-lines.mjs' },
  python: { recipe: patroni.image(patroni.versions[0]), command: 'python3 -u /servers/two-lines.py' },
}

async function servicesOf(languages, folder) {
  const { docker } = await connectEngine()
  const services = { etcd: { image: await buildImage(docker, etcd.image(etcd.versions[0])), command: ETCD } }
  cpSync(join(import.meta.dirname, 'servers'), folder, { recursive: true })
  for (const language of languages) {
    const { recipe, build, command } = SERVERS[language]
    const env = { ...process.env, CGO_ENABLED: '0', GOTOOLCHAIN: 'local' }
    if (build !== undefined) execFileSync('sh', ['-c', build], { cwd: folder, env })
    const image = await buildImage(docker, recipe)
    services[language] = { image, entrypoint: command, user: '65534', volumes: [`${folder}:/servers:ro`] }
  }
  return services
}

/** A pair is known by its number. `pairs` counts those that were logged whole, which shows that the log has second lines at all. */
function figuresOf(language, record, out) {
  const log = readFileSync(globSync(join(out, `runs/*/*/nodes/${language}/server.log`))[0], 'utf8')
  const seconds = new Set(log.match(/(?<=second )\d+/g))
  const confirmed = faultsIn(record, 'verified').map(({ fault }) => fault)
  const killedAt = record.steps
    .filter(({ held, fault }) => held?.node === language && confirmed.includes(fault))
    .map(({ held }) => held.line.split(' ').at(-1))
  return { kills: killedAt.length, secondLines: killedAt.filter((id) => seconds.has(id)).length, pairs: seconds.size }
}

/** With `isSkewed`, the servers' wall clocks are an hour ahead throughout. */
export async function exactKills(out, { languages, isSkewed = false, host }) {
  // The user of a rootless engine cannot read the folder of the case.
  const folder = mkdtempSync(join(tmpdir(), 'two-lines-'))
  try {
    chmodSync(folder, 0o755)
    writeFileSync(join(out, 'compose.json'), JSON.stringify({ services: await servicesOf(languages, folder) }))
    const kills = languages.map((node) => ({
      when: { log: '/first \\d+$/', node },
      exact: true,
      kill: 'it',
      for: '100ms',
    }))
    const parallel = kills.map((kill) => ({ at: '2s', times: KILLS, ...kill }))
    if (isSkewed) parallel.push({ skew: languages, by: '+60m' })
    writeFileSync(join(out, 'kills.json'), JSON.stringify({ tolerance: '30s', parallel }))
    const args = 'run --system etcd --compose compose.json --nemesis ./kills.json --rate 20 --seed 1'
    const { record } = recorded(args, out, { ...withCompose(), ...(host && { DOCKER_HOST: host }) })
    const servers = Object.fromEntries(languages.map((language) => [language, figuresOf(language, record, out)]))
    const isExact = ({ kills: count, secondLines, pairs }) => count === KILLS && secondLines === 0 && pairs > 0
    return {
      figures: { engine: record.versions.engine, verdict: record.verdict, reasons: record.reasons, servers },
      met: record.verdict === 'valid' && Object.values(servers).every(isExact),
    }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
