/**
 * Measures how punctually plans act on three etcd nodes under load. A step is judged by when it began and by when it was
 * in force. The delay of a log trigger counts from the timestamp that etcd wrote into the line. A flap is shown by packet
 * counters that this case installs and reads itself. The figures mean something only on an idle machine.
 */
import { execFile, spawn } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as later } from 'node:timers/promises'
import { promisify } from 'node:util'
import { rounded } from '../bench/numbers.ts'
import { SHIM } from './support/ordeal.ts'
import { buildImages, operationCount } from './support/records.ts'

const run = promisify(execFile)

const [CUTS, PAUSES, KILLS, TRIGGERS] = [40, 40, 22, 20]
/** etcd logs this in its first moments after each restart, which is the hardest time to follow its log. */
const STARTING = 'starting an etcd server'
const KILLS_AT_MS = 1_000 + (CUTS + PAUSES) * 250

/** Every step has an absolute time, so a late step cannot hide behind the one before it. */
const TIMED = [
  ...series(CUTS, 1_000, 250, (i) => ({
    ...(i % 2 === 0 ? { cut: ['n1', 'n2'] } : { isolate: 'leader' }),
    for: '100ms',
  })),
  ...series(PAUSES, 1_000 + CUTS * 250, 250, (i) => ({ pause: i % 2 === 0 ? 'follower' : 'leader', for: '100ms' })),
  ...series(KILLS, KILLS_AT_MS, 1_500, () => ({ kill: 'follower', for: '300ms' })),
]
const TRIGGERED = { at: `${KILLS_AT_MS}ms`, when: { log: STARTING }, times: TRIGGERS, isolate: 'it', for: '100ms' }
const FLAP = { at: '4s', cut: ['n1', 'n2'], flap: '100ms', for: '5s' }
const CYCLES = 25
/** The names of the containers contain the seed, by which this case finds them. */
const SEED = process.pid

/** The limits in ms on the 95th percentile. A restart is a heal, but like a kill it needs the engine to finish. */
const LIMITS = {
  cuts: { began: 100, inForce: 100 },
  heals: { began: 100, inForce: 100 },
  pauses: { began: 100, inForce: 100 },
  kills: { began: 500, inForce: 500 },
  restarts: { began: 100, inForce: 500 },
  logTriggers: { began: 500, inForce: 500 },
}
const COUNTS = {
  cuts: CUTS,
  heals: CUTS + PAUSES + TRIGGERS,
  pauses: PAUSES,
  kills: KILLS,
  restarts: KILLS,
  logTriggers: TRIGGERS,
}

function series(count, firstMs, everyMs, stepOf) {
  return Array.from({ length: count }, (_, i) => ({ at: `${firstMs + i * everyMs}ms`, ...stepOf(i) }))
}

/** Runs a plan in a folder of its own, and resolves with the record and the run's folder. */
async function runPlan(name, plan, out) {
  writeFileSync(join(out, `${name}.json`), JSON.stringify(plan))
  const args = `run --system etcd --nodes 3 --nemesis ./${name}.json --seed ${SEED} --out ${name} --json`
  const options = { cwd: out, maxBuffer: 1 << 28 }
  const { stdout, stderr } = await run(process.execPath, [SHIM, ...args.split(' ')], options).catch((error) => error)
  if (!stdout.startsWith('{')) throw new Error(stderr.slice(-400))
  const file = readdirSync(join(out, name), { recursive: true }).find((path) => path.endsWith('record.json'))
  return { record: JSON.parse(stdout), folder: join(out, name, file, '..') }
}

/** Returns the times of a node's STARTING lines by etcd's own clock, in ns since the start of the run. */
function lineTimes(folder, node, zeroAt) {
  const file = readdirSync(folder, { recursive: true }).find((path) => path.endsWith(join(node, 'server.log')))
  const lines = readFileSync(join(folder, file), 'utf8').split('\n')
  return lines
    .filter((line) => line.includes(STARTING))
    .map((line) => (Date.parse(JSON.parse(line.slice(line.indexOf('{'))).ts) - Date.parse(zeroAt)) * 1e6)
    .filter((timeNs) => timeNs >= KILLS_AT_MS * 1e6)
}

/** Sorts the steps into the kinds of `LIMITS`. The nth triggered step on a node is due at that node's nth line. */
function stepsByKind({ steps, faults, zeroAt }, folder) {
  const typeOf = (step) => faults.find(({ fault }) => fault === step.fault).type
  const injected = steps.filter(({ did }) => did === 'inject')
  const healed = steps.filter(({ did }) => did === 'heal')
  const isTriggered = ({ text }) => text === 'isolate it'
  const lines = Object.fromEntries(['n1', 'n2', 'n3'].map((node) => [node, lineTimes(folder, node, zeroAt)]))
  return {
    cuts: injected.filter((step) => ['cut', 'partition'].includes(typeOf(step)) && !isTriggered(step)),
    heals: healed.filter((step) => typeOf(step) !== 'kill'),
    pauses: injected.filter((step) => typeOf(step) === 'pause'),
    kills: injected.filter((step) => typeOf(step) === 'kill'),
    restarts: healed.filter((step) => typeOf(step) === 'kill'),
    logTriggers: injected.filter(isTriggered).map((step) => ({ ...step, plannedNs: lines[step.nodes[0]].shift() })),
  }
}

function delaysMs(steps, moment) {
  const sorted = steps.map((step) => (step[moment] - step.plannedNs) / 1e6).sort((a, b) => a - b)
  const at = (share) => rounded(sorted[Math.ceil(sorted.length * share) - 1], 1)
  return { min: rounded(sorted[0], 1), median: at(0.5), p95: at(0.95), max: at(1) }
}

async function punctuality(out) {
  const { record, folder } = await runPlan('timed', { parallel: [TIMED, TRIGGERED] }, out)
  const kinds = Object.entries(stepsByKind(record, folder)).map(([kind, steps]) => {
    const [began, inForce] = [delaysMs(steps, 'beganNs'), delaysMs(steps, 'doneNs')]
    // A step well before its cause was paired with the wrong line. `zeroAt` relates the two clocks to within some ms.
    const isSound = steps.length === COUNTS[kind] && began.min >= -20 && steps.every(({ plannedNs }) => plannedNs > 0)
    const met = isSound && began.p95 <= LIMITS[kind].began && inForce.p95 <= LIMITS[kind].inForce
    return [kind, { count: steps.length, beganMs: began, inForceMs: inForce, met }]
  })
  const { verdict, reasons } = record
  const met = verdict === 'valid' && kinds.every(([, kind]) => kind.met)
  return { verdict, reasons, operations: operationCount(record), ...Object.fromEntries(kinds), met }
}

/** These rules count datagrams to port 7 before any rule of ordeal sees them, and again after all of them. */
const WITNESS = [
  'add table ip witness',
  'add chain ip witness sent { type filter hook prerouting priority -400; }',
  'add chain ip witness passed { type filter hook input priority 100; }',
  'add rule ip witness sent udp dport 7 counter',
  'add rule ip witness passed udp dport 7 counter drop',
].join('; ')
const SEND = `use IO::Socket::INET; my $to = IO::Socket::INET->new(Proto => 'udp', PeerAddr => 'n1:7');
while (1) { $to->send('x'); select(undef, undef, undef, 0.005) }`

/** Sends a datagram from n2 to n1 every 5 ms, and reads n1's counters every 10 ms, until the run has ended. */
async function sampleCounters(running) {
  let isOver = false
  const ended = running.catch(() => {}).then(() => (isOver = true))
  const helperOf = async (node) => {
    for (; !isOver; await later(200)) {
      const { stdout } = await run('docker', ['ps', '--quiet', '--filter', `name=-${SEED}-.*-${node}-net$`])
      if (stdout !== '') return stdout.trim()
    }
    throw new Error(`the run ended before the helper of ${node} was found`)
  }
  const [receiver, sender] = [await helperOf('n1'), await helperOf('n2')]
  await run('docker', ['exec', receiver, 'nft', WITNESS])
  const sending = spawn('docker', ['exec', sender, 'perl', '-e', SEND], { stdio: 'ignore' })
  const nft = spawn('docker', ['exec', '--interactive', receiver, 'nft', '--json', '--interactive'])
  nft.stdin.on('error', () => {}) // The end of the run removes the helper while this still asks.
  const samples = []
  createInterface({ input: nft.stdout }).on('line', (line) => {
    const [sent, passed] = [...line.matchAll(/"packets": (\d+)/g)].map(([, packets]) => Number(packets))
    if (passed !== undefined) samples.push({ atMs: performance.now(), sent, passed })
  })
  const asking = setInterval(() => nft.stdin.write('list table ip witness\n'), 10)
  await ended
  clearInterval(asking)
  for (const child of [sending, nft]) child.kill()
  return samples
}

/** Returns the periods in which datagrams were lost and none passed. */
function cutPeriods(samples) {
  const periods = new Set()
  let [before, lostSoFar, period] = [samples[0], 0, undefined]
  for (const sample of samples) {
    const lost = sample.sent - sample.passed
    if (sample.passed > before.passed) period = undefined
    else if (lost > lostSoFar) {
      period ??= { from: before }
      period.to = sample
      periods.add(period)
    }
    ;[before, lostSoFar] = [sample, Math.max(lost, lostSoFar)]
  }
  return [...periods]
}

async function flap(out) {
  const running = runPlan('flap', [FLAP], out)
  const [{ record }, samples] = await Promise.all([running, sampleCounters(running)])
  const [injected, healed] = ['inject', 'heal'].map((what) => record.steps.find(({ did }) => did === what))
  const periods = cutPeriods(samples)
  if (periods.length === 0) throw new Error(`the counters show no cut in ${samples.length} samples`)
  const [first, last] = [periods[0].from, periods.at(-1).to]
  const [sent, passed] = [last.sent - first.sent, last.passed - first.passed]
  const lengthsMs = periods.map(({ from, to }) => rounded(to.atMs - from.atMs, 0))
  const counters = {
    cuts: periods.length,
    seconds: rounded((last.atMs - first.atMs) / 1e3, 2),
    shortestCutMs: Math.min(...lengthsMs),
    longestCutMs: Math.max(...lengthsMs),
    sent,
    dropped: sent - passed,
  }
  const seconds = rounded((healed.doneNs - injected.plannedNs) / 1e9, 2)
  const isShown = counters.cuts === CYCLES && counters.seconds <= 6 && Math.abs(counters.dropped / sent - 0.5) <= 0.1
  const isRecorded = seconds <= 6 && injected.flaps.count === CYCLES && injected.flaps.confirmed >= CYCLES * 0.95
  const { verdict } = record
  return { verdict, seconds, ...injected.flaps, counters, met: verdict === 'valid' && isShown && isRecorded }
}

export const CASES = {
  'plan-timing': async (out) => {
    buildImages(['etcd'], out)
    const loadBefore = rounded(loadavg()[0], 2)
    const figures = { loadBefore, steps: await punctuality(out), flap: await flap(out) }
    return { figures, met: figures.steps.met && figures.flap.met }
  },
}
