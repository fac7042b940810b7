/**
 * Kinds of cases that the suites kafka and rabbitmq share. The field `shows` of a result names its kind, so that
 * tables/brokers.ts can compare both brokers:
 *
 * - safe: one run with safe settings under faults
 * - control: many runs with an unsafe setting, which must be found invalid
 * - harmless: one run like a control, but without the harmful setting or fault
 * - recovery: the time from the kill of a leader until service resumes
 * - survives, real-bug, start: directed scenarios (directed.ts)
 * - wall-clock: a run with skewed clocks (wall-clocks.ts)
 * - bindings, all: runs of RabbitMQ with lagging bindings, and with `--nemesis all`
 */

import { join } from 'node:path'
import { median, rounded } from '../../bench/numbers.ts'
import { ordeal } from '../support/ordeal.ts'
import { anomalyNames, faultsIn, operationCount, readJsonLines, recorded } from '../support/records.ts'

/** Returns the path of a fault family in nemeses/, for use with `--nemesis`. */
export function family(name) {
  return join(import.meta.dirname, 'nemeses', `${name}.ts`)
}

/** Returns a case that runs seeds 1 to `of`. At least `least` runs must be invalid with one of the given anomalies. */
export function caught({ args, settings, what, anomalies, of = 10, least = 9 }) {
  return (out) => {
    const seen = {}
    const missed = []
    let operations = 0
    for (let seed = 1; seed <= of; seed++) {
      const { record, stderr } = ordeal(`run ${args} --seed ${seed} --json`, out)
      if (record === undefined) {
        missed.push(`${seed}: ${stderr.slice(-200)}`)
        continue
      }
      const names = anomalyNames(record)
      for (const name of names) seen[name] = (seen[name] ?? 0) + 1
      operations += record.counts.all.ok
      if (record.verdict !== 'invalid' || !names.some((name) => anomalies.includes(name)))
        missed.push(`${seed}: ${record.verdict} ${names.join(', ')}`)
    }
    const count = of - missed.length
    const figures = { shows: 'control', settings, what, caught: count, of, anomalies: seen, missed, operations }
    return { figures, met: count >= least }
  }
}

/**
 * Returns an acceptance case in which one run under faults must be valid, acknowledge at least `acknowledgedLeast`
 * writes, and change its leader. `figures` extracts the counts of acknowledged writes and of anomalies from the run's
 * record.
 */
export function safe({ args, settings, workload, acknowledgedLeast, figures: figuresOf }) {
  return (out) => {
    const run = recorded(`run ${args}`, out)
    const figures = { shows: 'safe', settings, workload, ...ofRun(run, figuresOf) }
    const { verdict, acknowledged, leaderChanges } = figures
    return { figures, met: verdict === 'valid' && acknowledged >= acknowledgedLeast && leaderChanges > 0 }
  }
}

/**
 * Returns a case in which one run must show no anomaly. `verdicts` lists the acceptable verdicts, which may include
 * unknown.
 */
export function harmless({ args, settings, figures: figuresOf, verdicts = ['valid'] }) {
  return (out) => {
    const run = recorded(`run ${args} --seed 1`, out)
    const figures = { shows: 'harmless', settings, ...ofRun(run, figuresOf) }
    return { figures, met: verdicts.includes(figures.verdict) && figures.operations > 0 }
  }
}

function ofRun({ status, record, seconds }, figuresOf) {
  const { verdict, reasons, leaderChanges } = record
  const operations = operationCount(record)
  const inForce = faultsIn(record, 'verified').length
  return { exit: status, verdict, reasons, ...figuresOf(record), operations, inForce, leaderChanges, seconds }
}

/**
 * Returns a case that kills the leader repeatedly, and measures each time how long operations of function `f` take to
 * succeed again.
 */
export function recovery({ args, f, kills, until }) {
  return (out) => {
    const { verdict } = recorded(`run ${args}`, out).record
    const seconds = recoveries(readJsonLines(join(out, 'runs/latest/history.jsonl')), f).slice(0, kills)
    const maxSeconds = seconds.length === 0 ? undefined : Math.max(...seconds)
    const common = { shows: 'recovery', verdict, kills: seconds.length, until }
    const figures = { ...common, medianSeconds: rounded(median(seconds), 2), maxSeconds, seconds }
    return { figures, met: verdict === 'valid' && seconds.length === kills }
  }
}

/**
 * Returns, for each kill, the seconds until every key has served an operation of function `f` that began after the
 * kill. Keys that were never served do not count. A kill is left out if the next kill comes before that recovery.
 */
export function recoveries(ops, f) {
  const invoked = new Map()
  const served = [] // Each entry is [key, began, ended] of a successful operation.
  for (const { process, type, time, key, f: name } of ops) {
    if (process === 'nemesis' || name !== f) continue
    if (type === 'invoke') invoked.set(process, time)
    else if (type === 'ok') served.push([key, invoked.get(process), time])
  }
  const keys = [...new Set(served.map(([key]) => key))]
  const kills = ops.filter(
    ({ process, f: name, value }) => process === 'nemesis' && name === 'kill' && value.phase === 'applied',
  )
  return kills.flatMap(({ time: killed }, i) => {
    const next = kills[i + 1]?.time ?? Infinity
    const firsts = keys.map((key) => served.find(([each, began]) => each === key && began > killed)?.[2] ?? Infinity)
    const all = Math.max(...firsts)
    return all < next ? [rounded((all - killed) / 1e9, 2)] : []
  })
}
