/**
 * CPU time and memory of the built isolation-ts on valid histories. Each figure is the median of three new processes, so it includes the
 * work of the compiler and of the garbage collector. Time includes reading the transactions and replaying the witness. Memory is
 * the peak of the process, with Node and the history. The peer writes the same history as JSON and parses it again.
 * `warmSeconds` is the same check repeated in that process, after Node has compiled the code.
 * Usage: npm run bench:isolation -- [CASE...]
 */
import { execFileSync } from 'node:child_process'
import { appendFileSync, createReadStream, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { checkIsolation } from 'isolation-ts'

const BLIND = { transactions: 16_000, sessions: 24, keys: 10_000, ops: 8, object: 'register', blind: true }
const LONG = { transactions: 100_000, sessions: 50, keys: 10_000, ops: 20, object: 'register' }
const LISTS = { transactions: 1_000_000, sessions: 10, keys: 10, ops: 3, object: 'list', times: true }
const WEAK = ['read-uncommitted', 'read-committed', 'monotonic-read-committed', 'read-atomic', 'causal']

/** `bar`: the most seconds, megabytes, and times the seconds of a tenth of the transactions. */
const CASES = {
  serializable: { shape: BLIND, level: 'serializable', bar: { seconds: 1, megabytes: 150 } },
  'snapshot-isolation': { shape: BLIND, level: 'snapshot-isolation', bar: { seconds: 1, megabytes: 150 } },
  long: { shape: LONG, level: 'serializable', bar: { seconds: 30, megabytes: 1_500 } },
  lists: { shape: LISTS, level: 'serializable', bar: { seconds: 8, megabytes: 1_500, growth: 13 } },
  ...Object.fromEntries(
    WEAK.map((level) => [level, { shape: BLIND, level, bar: { seconds: 0.1, warmSeconds: 0.1, growth: 13 } }]),
  ),
  'reading-sessions': { shape: { ...BLIND, keys: 20, readers: 12 }, level: 'causal', bar: { growth: 13 } },
}

const LINES_PER_WRITE = 10_000
const REPEATS = 9

const args = process.argv.slice(2)
if (args[0] === '--once') console.log(JSON.stringify(await once(CASES[args[1]], args[2])))
else if (args.every((name) => name in CASES)) {
  execFileSync('npx', ['tsc', '-p', join(import.meta.dirname, '../../../checkers/isolation-ts/tsconfig.build.json')])
  const rows = []
  for (const name of args.length > 0 ? args : Object.keys(CASES)) rows.push(await row(name))
  console.log(JSON.stringify({ rows }))
} else {
  console.error(`unknown case. Valid values: ${Object.keys(CASES).join(', ')}`)
  process.exitCode = 2
}

async function row(name) {
  const { shape, bar } = CASES[name]
  const whole = await median(name, shape.transactions)
  // A tenth of the small history would measure only the compiler.
  const other = await median(name, shape.blind ? shape.transactions * 10 : shape.transactions / 10)
  const growth = shape.blind ? other.seconds / whole.seconds : whole.seconds / other.seconds
  const figures = { name, ...whole, growth: rounded(growth) }
  console.error(JSON.stringify(figures))
  return { ...figures, missed: Object.keys(bar).filter((figure) => figures[figure] > bar[figure]) }
}

async function median(name, transactions) {
  // Imported here, so that the measured processes do not load Node's reader of TypeScript.
  const { simulatedHistory } = await import('../../checkers/isolation-ts/simulated-history.ts')
  const lines = simulatedHistory({ ...CASES[name].shape, transactions }).map((each) => `${JSON.stringify(each)}\n`)
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-bench-'))
  try {
    const file = join(folder, 'history.jsonl')
    for (let at = 0; at < lines.length; at += LINES_PER_WRITE)
      appendFileSync(file, lines.slice(at, at + LINES_PER_WRITE).join(''))
    const runs = [1, 2, 3].map(() =>
      JSON.parse(execFileSync(process.execPath, [import.meta.filename, '--once', name, file])),
    )
    return Object.fromEntries(Object.keys(runs[0]).map((figure) => [figure, middle(runs.map((run) => run[figure]))]))
  } finally {
    rmSync(folder, { recursive: true })
  }
}

async function once({ shape, level }, file) {
  const history = []
  for await (const line of createInterface(createReadStream(file))) history.push(JSON.parse(line))
  const megabytesBefore = peakMegabytes()
  const check = () => {
    const { verdict } = checkIsolation(history, { level, sessionOrder: true, realTime: shape.times === true })
    if (verdict !== 'kept') throw new Error(`a valid history is ${verdict}`)
  }
  const seconds = cpuSeconds(check)
  const megabytes = peakMegabytes()
  const peer = cpuSeconds(() => {
    for (const transaction of history) JSON.parse(JSON.stringify(transaction))
  })
  const figures = { seconds: rounded(seconds), timesJson: rounded(seconds / peer), megabytes, megabytesBefore }
  if (!WEAK.includes(level) || history.length !== shape.transactions) return figures
  return { ...figures, warmSeconds: rounded(middle(Array.from({ length: REPEATS }, () => cpuSeconds(check)))) }
}

function middle(numbers) {
  return numbers.toSorted((a, b) => a - b)[numbers.length >> 1]
}

function cpuSeconds(work) {
  const before = process.cpuUsage()
  work()
  const { user, system } = process.cpuUsage(before)
  return (user + system) / 1e6
}

function peakMegabytes() {
  return Math.round(process.resourceUsage().maxRSS / 1024)
}

function rounded(number) {
  return Number(number.toPrecision(3))
}
