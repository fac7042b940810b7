/**
 * Times Porcupine (Go) and porcupine-ts alternately on the same histories, and prints the best time of each with their
 * ratio. Exits with 1 if a verdict of porcupine-ts is wrong. It needs Go, and Go's module proxy on the first run.
 * Usage: npm run bench:porcupine -- [--runs N] [--large] [--only etcd|kv|generated] [--json]
 */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { arch, cpus, tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { generated, porcupineFolder, testData } from './histories.ts'
import { ourSide, Side } from './side.ts'
import { wrongOf } from './sums.ts'
import { tables } from './tables.ts'

const HERE = dirname(fileURLToPath(import.meta.url))
const TIMER = join(HERE, 'timer')
/** Each checker gives up on a history after this many seconds. */
const GIVE_UP_SECONDS = 20
/**
 * Each checker is warmed up for this long before it is timed, because the timed runs of a small history are too short
 * for the JIT compiler.
 */
const WARM_MS = 200
/**
 * Each timed check is preceded by untimed checks for this long, so that the other checker's use of the CPU caches does
 * not affect it. Histories that take longer than REHEARSED_NS are not rehearsed.
 */
const REHEARSE_MS = 3
const REHEARSED_NS = 20e6
/** A check that takes longer than this is timed only RUNS_IF_SLOW times. */
const SLOW_NS = 200e6
const RUNS_IF_SLOW = 3

const { values: options } = parseArgs({
  options: {
    runs: { type: 'string', default: '50' },
    only: { type: 'string' },
    large: { type: 'boolean', default: false },
    json: { type: 'boolean', default: false },
  },
})

function sides(binary) {
  return { go: new Side(binary, []), ours: ourSide() }
}

/** Runs warm-up checks, at least one, and returns the time of the fastest in nanoseconds. */
async function warm(side) {
  const end = performance.now() + WARM_MS
  let best = Number.POSITIVE_INFINITY
  do best = Math.min(best, (await side.ask({ run: GIVE_UP_SECONDS })).ns)
  while (performance.now() < end)
  return best
}

/** Times both checkers alternately on one history. */
async function measure(history, pair) {
  const { path: load, model, name, group, expected } = history
  for (const side of Object.values(pair)) await side.ask({ load, model })
  const row = { name, group, expected }
  for (const side of ['go', 'ours']) row[side] = { ns: Number.POSITIVE_INFINITY, verdicts: [] }
  const slowest = Math.max(await warm(pair.go), await warm(pair.ours))
  const asked = { run: GIVE_UP_SECONDS, rehearse: slowest <= REHEARSED_NS ? REHEARSE_MS : 0 }
  let runs = Number(options.runs)
  for (let run = 0; run < runs; run++) {
    for (const [side, process] of Object.entries(pair)) {
      const { ns, verdict, bytes } = await process.ask(asked)
      const figures = row[side]
      figures.ns = Math.min(figures.ns, ns)
      if (bytes !== undefined) figures.bytes = bytes
      if (!figures.verdicts.includes(verdict)) figures.verdicts.push(verdict)
      if (ns > SLOW_NS) runs = Math.min(runs, RUNS_IF_SLOW)
      if (verdict === 'Unknown') runs = 0
    }
  }
  for (const [side, process] of Object.entries(pair))
    if (!row[side].verdicts.includes('Unknown')) row[side].steps = (await process.ask({ steps: GIVE_UP_SECONDS })).steps
  return row
}

function generatedHistories(out) {
  const crashed = [1, 2, 3].map((seed) => ({ operations: 150, clients: 5, crashes: 14, lies: 3, seed }))
  const small = [
    { operations: 1_000, clients: 5 },
    { operations: 10_000, clients: 5 },
    { operations: 10_000, clients: 10 },
    { operations: 30_000, clients: 5 },
  ]
  const large = [
    { operations: 100_000, clients: 5 },
    { operations: 10_000, clients: 20 },
  ]
  return [...crashed, ...small, ...(options.large ? large : [])].map((shape) => generated(out, shape))
}

async function main() {
  const out = mkdtempSync(join(tmpdir(), 'bench-porcupine-'))
  try {
    const binary = join(out, 'timer')
    const folder = porcupineFolder(TIMER)
    execFileSync('go', ['build', '-o', binary, '.'], { cwd: TIMER, stdio: 'inherit' })
    const wanted = ({ group }) => options.only === undefined || options.only === group
    const rows = []
    // Each model gets new processes, as it would in real use.
    for (const group of ['etcd', 'kv'].filter((each) => wanted({ group: each }))) {
      const pair = sides(binary)
      for (const history of testData(folder, out).filter((each) => each.group === group))
        rows.push(await measure(history, pair))
      for (const side of Object.values(pair)) side.end()
    }
    if (wanted({ group: 'generated' }))
      for (const history of generatedHistories(out)) {
        // Each history gets new processes, so that the peak memory belongs to that history alone.
        const pair = sides(binary)
        const row = await measure(history, pair)
        for (const [side, process] of Object.entries(pair)) {
          row[side].kilobytes = (await process.ask({ peak: true })).kilobytes
          process.end()
        }
        rows.push(row)
      }
    report(rows)
  } finally {
    rmSync(out, { recursive: true, force: true })
  }
}

function report(rows) {
  const line = (command, args) => execFileSync(command, args, { cwd: HERE, encoding: 'utf8' }).trim()
  const about = {
    machine: `${cpus().length} x ${cpus()[0]?.model.trim()}, ${arch()}`,
    node: process.version,
    go: line('go', ['version']).split(' ')[2],
    porcupine: line('go', ['-C', TIMER, 'list', '-m', '-f', '{{.Version}}', 'github.com/anishathalye/porcupine']),
    commit: line('git', ['rev-parse', '--short', 'HEAD']),
    runs: Number(options.runs),
  }
  console.log(options.json ? JSON.stringify({ ...about, rows }) : tables(about, rows))
  const wrong = wrongOf(rows)
  for (const { name, expected, ours } of wrong)
    console.error(`wrong: ${name} is ${expected}, and porcupine-ts output ${ours.verdicts.join()}`)
  if (wrong.length > 0) process.exitCode = 1
}

await main()
