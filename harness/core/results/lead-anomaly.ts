/**
 * Chooses the anomaly that gives a run its name, and the one that its report explains first. The code that records the nodes' logs
 * and messages for the report focuses on the same anomaly, so that all parts of the report agree.
 */

import type { Anomaly, CheckResult } from '../verdict.ts'
import { severityOf } from './anomaly-kinds.ts'
import { ASSERTIONS } from './assertion.ts'
import { isLoss, WRITE_DAMAGES } from './missed-write.ts'
import { PROOFS } from './totals.ts'

type Ranked = Pick<Anomaly, 'name' | 'wasHidden' | 'replicas'>

/**
 * Orders anomalies, the worst first. Every run looks for a hidden loss, but only some look for other hidden anomalies. Those come
 * last, or else a run would have another name in a suite than on its own.
 */
export function byRank(a: Ranked, b: Ranked): number {
  const isExtra = (each: Ranked) =>
    Number(each.wasHidden === true && each.name !== 'lost-write' && each.replicas?.damage !== 'lost')
  // An anomaly whose damage is not known ranks with the stale ones, unless its name says that it is a loss.
  const damageOf = (each: Ranked) => WRITE_DAMAGES.indexOf(each.replicas?.damage ?? (isLoss(each) ? 'lost' : 'stale'))
  return (
    isExtra(a) - isExtra(b) ||
    severityOf(a.name) - severityOf(b.name) ||
    damageOf(a) - damageOf(b) ||
    Number(a.replicas?.wasOnlyRead === true) - Number(b.replicas?.wasOnlyRead === true) ||
    Number(a.wasHidden === true) - Number(b.wasHidden === true)
  )
}

/** Returns the anomaly that names a run in the terminal, on its page, in its JUnit file and in a suite. */
export function namingAnomaly(results: readonly CheckResult[]): Anomaly | undefined {
  return headlineResults(results)
    .flatMap(({ anomalies }) => anomalies)
    .sort(byRank)[0]
}

/**
 * Returns the worst anomaly that client operations show, since a reader can follow it without knowing the nodes'
 * internals. If there is no such anomaly, returns the worst of all.
 */
export function leadAnomaly(anomalies: readonly Anomaly[]): Anomaly | undefined {
  const worstFirst = anomalies.toSorted(byRank)
  return worstFirst.find(({ ops }) => ops.length > 0) ?? worstFirst[0]
}

/** Drops the results of the simulator's internal invariant checks if another check found an anomaly: what clients saw comes first. */
export function leadingResults(results: readonly CheckResult[]): readonly CheckResult[] {
  const others = results.filter(({ isMonitor }) => !isMonitor)
  return others.some(({ checker, anomalies }) => checker !== ASSERTIONS && anomalies.length > 0) ? others : results
}

/** With each of these anomalies, the named checks fail as a matter of course. For example, a node that lags ends in another state. */
const CONSEQUENCES = new Map([
  ['node-crashed', ['liveness', 'state-hash']],
  ['logs-stay-different', ['state-hash']],
])

export function checksFailingWith(anomalies: readonly string[]): readonly string[] {
  return anomalies.flatMap((name) => CONSEQUENCES.get(name) ?? [])
}

/** Returns the results for a report's one-line summary, without checks that fail only because of another anomaly and would mislead. */
export function headlineResults(results: readonly CheckResult[]): readonly CheckResult[] {
  const following = checksFailingWith(results.flatMap(({ anomalies }) => anomalies.map(({ name }) => name)))
  return leadingResults(results.filter(({ checker }) => !following.includes(checker)))
}

/** A log that loses its end gives the offsets to other records, and a register that loses a write shows an old value. */
const AFTER_LOSS = [
  'inconsistent-offsets',
  'nonmonotonic-send',
  'nonmonotonic-poll',
  'poll-skip',
  'unseen',
  'stale-read',
  'nonlinearizable',
]
/** The nodes' logs show the same loss under these names. */
const LOSS_INSIDE = ['committed-entry-lost', 'acknowledged-entry-lost', 'states-differ', 'received-but-gone']

/** Records that consumers saw before they were lost show only as inconsistent offsets, and their checker counts them as lost. */
export function namesLoss(name: string, hasCountedLosses: boolean): boolean {
  return PROOFS.lost.includes(name) || (hasCountedLosses && name === 'inconsistent-offsets')
}

export function showsLoss({ name }: Anomaly, { lostAtMs }: CheckResult): boolean {
  return namesLoss(name, lostAtMs !== undefined)
}

/** Returns the anomalies that come with the loss that this run found. Reports do not present them as further findings. */
export function consequencesOfLoss(results: readonly CheckResult[]): readonly string[] {
  const losses = results.flatMap((result) => result.anomalies.filter((anomaly) => showsLoss(anomaly, result)))
  if (losses.length === 0) return []
  const onSameKeys = results
    .flatMap(({ anomalies }) => anomalies)
    .filter(({ name, key }) => AFTER_LOSS.includes(name) && losses.some((loss) => (loss.key ?? key) === key))
  const ofMonitors = results.flatMap(({ isMonitor, anomalies }) => (isMonitor ? anomalies : []))
  return [...PROOFS.lost, ...LOSS_INSIDE, ...[...onSameKeys, ...ofMonitors].map(({ name }) => name)]
}
