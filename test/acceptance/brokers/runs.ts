/**
 * What the suites of brokers (kafka, rabbitmq) have in common. Their lines have the same fields, so that one table can be made
 * of both (brokers-table.js):
 *
 *   shows: 'safe'       { settings, workload, verdict, acknowledged, leaderChanges, found: { NAME: count } } of one run
 *   shows: 'harmless'     the same, of one that does what a control does, but for what harms
 *   shows: 'control'    { settings, what, caught, of, anomalies: { NAME: runs } } of many runs that must be invalid
 *   shows: 'survives'   { repeats, reached, held }                               (brokers-repeats.js)
 *   shows: 'start'      { starts, medianSeconds, maxSeconds }  until all nodes are ready   (brokers-repeats.js)
 *   shows: 'recovery'   { kills, medianSeconds, maxSeconds, until }  from the kill of the leader until `until`
 *   shows: 'wall-clock' { verdict, offsetsMs, loggedOffsetsMs, servedLeast, longestGapSeconds }   (brokers-clocks.js)
 *   shows: 'bindings'   { verdict, acknowledged, perhapsNotRouted, planted: { event, found } }
 *   shows: 'all'        { version, workload, verdict, families, notInForce: [NAME] }  of --nemesis all
 */

import { join } from 'node:path'
import { median, rounded } from '../../bench/numbers.ts'
import { ordeal } from '../support/ordeal.ts'
import { anomalyNames, faultsIn, operationCount, readJsonLines, recorded } from '../support/records.ts'

/** The file of a fault family that only these suites use. */
export function family(name) {
  return join(import.meta.dirname, 'nemeses', `${name}.ts`)
}

/** Many runs that must be invalid by one of these anomalies, seeds from 1. Seeds that were not caught are named. */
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

/** One run that must be valid, under faults. `figures`: of its record, `acknowledged`, `found`, and more. */
export function safe({ args, settings, workload, acknowledgedLeast, figures: figuresOf }) {
  return (out) => {
    const run = recorded(`run ${args}`, out)
    const figures = { shows: 'safe', settings, workload, ...ofRun(run, figuresOf) }
    const { verdict, acknowledged, leaderChanges } = figures
    return { figures, met: verdict === 'valid' && acknowledged >= acknowledgedLeast && leaderChanges > 0 }
  }
}

/** One run in which nothing is found. `verdicts`: what else than valid it may be, where too little is known. */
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

/** Leaders killed one after another in one run: from each kill until everything of `f` was served again. */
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
 * For each kill in force, the seconds until an operation of `f` that began after it had been answered ok on every key that was
 * ever served. Kills after which that did not come before the next one are left out.
 */
export function recoveries(ops, f) {
  const invoked = new Map()
  const served = [] // [key, began, ended] of operations that were ok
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
