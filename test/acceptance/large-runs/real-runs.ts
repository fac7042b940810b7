/** Runs on real clusters that are large because of their length or their load. */
import { execFileSync } from 'node:child_process'
import { realpathSync, statSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { unpackCommit } from '../support/earlier-commit.ts'
import { measuredCommand } from './measured-command.ts'

/** The last release without `--in-flight`. */
const ONE_AT_A_TIME = '4d4da58b'
const SECONDS = 15
const TURNS = 2

export function longRun(system, minutes, out) {
  const figures = measureRun(`--system ${system}`, 60 * minutes, out)
  return { figures, met: figures.verdict !== 'unknown' }
}

/** Neither side is held back by its rate. */
export function sideBySide(system, target, out) {
  const earlier = join(unpackCommit(ONE_AT_A_TIME, out), 'harness/cli/ordeal.js')
  const options = `--system ${system} --nemesis none --rate 1000000`
  const turns = Array.from({ length: TURNS }, () => ({
    before: measureRun(options, SECONDS, out, earlier),
    now: measureRun(`${options} --in-flight 500`, SECONDS, out),
  }))
  const total = (side) => turns.reduce((sum, turn) => sum + turn[side].messages, 0)
  const times = Math.floor((10 * total('now')) / total('before')) / 10
  const isValid = turns.flatMap(Object.values).every(({ verdict }) => verdict === 'valid')
  return { figures: { times, turns }, met: isValid && times >= target }
}

export function underFaults(options, expected, out) {
  const figures = measureRun(`${options} --in-flight 500`, 2 * SECONDS, out)
  return { figures, met: figures.verdict === expected }
}

function measureRun(options, seconds, out, shim) {
  const args = `run ${options} --time ${seconds}s --seed 1 --json --out`.split(' ')
  const { stdout, usage } = measuredCommand([...args, join(out, 'runs')], shim)
  const { verdict, reasons, results, faults, zeroAt } = JSON.parse(stdout)
  const folder = realpathSync(join(out, 'runs/latest'))
  const { stats } = results.find(({ checker }) => checker === 'log' || checker === 'total-queue') ?? {}
  return {
    verdict,
    reason: reasons[0],
    seconds,
    messages: stats?.acknowledged ?? stats?.confirmed,
    faults: faults.length,
    ...usage,
    diskMb: Number.parseInt(execFileSync('du', ['-sm', folder], { encoding: 'utf8' }), 10),
    pageMb: Math.round(statSync(join(folder, 'report.html')).size / 1e5) / 10,
    secondsAfterMain: Math.round((Date.now() - Date.parse(zeroAt)) / 1000 - seconds),
    load: Math.round(loadavg()[0]),
  }
}
