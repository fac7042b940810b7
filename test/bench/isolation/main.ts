/**
 * Measures the CPU time and memory of the built isolation-ts on valid histories. Each figure is the median of three new
 * processes, so it includes JIT compilation and garbage collection. The time includes reading the transactions and
 * replaying the witness. The memory is the peak of the process, including Node and the history. `timesJson` compares
 * the time with a JSON round trip of the same history, and `warmSeconds` is the time of a repeated check in the same
 * process.
 * Usage: npm run bench:isolation -- [CASE...]
 */

import { execFileSync } from 'node:child_process'
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { simulatedHistory } from '../../checkers/isolation-ts/simulated-history.ts'
import { median, rounded } from '../numbers.ts'

const BLIND = { transactions: 16_000, sessions: 24, keys: 10_000, ops: 8, object: 'register', blind: true }
const LONG = { transactions: 100_000, sessions: 50, keys: 10_000, ops: 20, object: 'register' }
const LISTS = { transactions: 1_000_000, sessions: 10, keys: 10, ops: 3, object: 'list', times: true }
const WEAK = ['read-uncommitted', 'read-committed', 'monotonic-read-committed', 'read-atomic', 'causal']

/**
 * `bar` holds the upper limits of a case. Its `growth` limits the ratio of the times for ten times as many
 * transactions.
 */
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
if (args.every((name) => name in CASES)) {
  execFileSync('npm', ['run', '--silent', 'build'])
  const rows = []
  for (const name of args.length > 0 ? args : Object.keys(CASES)) rows.push(row(name))
  console.log(JSON.stringify({ rows }))
} else {
  console.error(`unknown case. Valid values: ${Object.keys(CASES).join(', ')}`)
  process.exitCode = 2
}

function row(name) {
  const { shape, bar } = CASES[name]
  const whole = measure(name, shape.transactions)
  // Measure growth against a history of a tenth of the length. The short `blind` histories use ten times the length
  // instead, because a tenth of them would measure only the JIT compiler.
  const other = measure(name, shape.blind ? shape.transactions * 10 : shape.transactions / 10)
  const growth = shape.blind ? other.seconds / whole.seconds : whole.seconds / other.seconds
  const figures = { name, ...whole, growth: rounded(growth, 2) }
  console.error(JSON.stringify(figures))
  return { ...figures, missed: Object.keys(bar).filter((figure) => figures[figure] > bar[figure]) }
}

function measure(name, transactions) {
  const lines = simulatedHistory({ ...CASES[name].shape, transactions }).map((each) => `${JSON.stringify(each)}\n`)
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-bench-'))
  try {
    const file = join(folder, 'history.jsonl')
    for (let at = 0; at < lines.length; at += LINES_PER_WRITE)
      appendFileSync(file, lines.slice(at, at + LINES_PER_WRITE).join(''))
    const { shape, level } = CASES[name]
    const options = { level, sessionOrder: true, realTime: shape.times === true }
    const repeats = WEAK.includes(level) && transactions === shape.transactions ? REPEATS : 0
    const runs = [1, 2, 3].map(() => {
      const command = [join(import.meta.dirname, 'measured-process.js'), file, JSON.stringify(options), `${repeats}`]
      const { warm, ...figures } = JSON.parse(execFileSync(process.execPath, command))
      return repeats === 0 ? figures : { ...figures, warmSeconds: median(warm) }
    })
    const medianOf = (figure) => rounded(median(runs.map((run) => run[figure])), 3)
    return Object.fromEntries(Object.keys(runs[0]).map((figure) => [figure, medianOf(figure)]))
  } finally {
    rmSync(folder, { recursive: true })
  }
}
