/** Each checker has its own name for a loss or a duplicate. In `expect` and `known`, the name of a group stands for all of them. */

import { CRASH, isCrashName } from '../crash.ts'
import { type Fact, LOSS_SYMPTOMS } from '../fact.ts'
import type { Anomaly, CheckResult } from '../verdict.ts'
import { showsLoss } from './lead-anomaly.ts'
import { PROOFS } from './totals.ts'

export const ANY_LOSS = 'any-loss'
const ANY_DUPLICATE = 'any-duplicate'

/** `lost-update` is no loss in this sense: the system kept both writes, and one overwrote the other without seeing it. */
export const ANOMALY_GROUPS: ReadonlyMap<string, readonly string[]> = new Map([
  [ANY_LOSS, [...PROOFS.lost, 'committed-entry-lost', 'missing-event', 'never-processed']],
  [ANY_DUPLICATE, [...PROOFS.duplicated, 'processed-twice', 'duplicate-event']],
])

/** Returns true if `name` is the anomaly's own name, or that of its group. */
export function standsFor(name: string, anomaly: string): boolean {
  // Release 0.6 had one code for both findings, and a suite that accepts a dead system also accepts one that serves less.
  if (name === 'not-recovered' && anomaly === 'degraded') return true
  if (name === CRASH && isCrashName(anomaly)) return true
  return name === anomaly || ANOMALY_GROUPS.get(name)?.includes(anomaly) === true
}

/** Some anomalies and facts belong to a group by what they showed in this run, whatever their name. */
export type Grouped<Broken> = Broken & { readonly group?: string }

/** A plugin's anomaly belongs to the group of the damage that it declares. */
export function groupedAnomaly(anomaly: Anomaly, result: CheckResult): Grouped<Anomaly> {
  const isLost = anomaly.damage === 'lost' || anomaly.replicas?.damage === 'lost'
  if (isLost || showsLoss(anomaly, result)) return { ...anomaly, group: ANY_LOSS }
  return anomaly.damage === 'duplicated' ? { ...anomaly, group: ANY_DUPLICATE } : anomaly
}

export function groupedFact(fact: Fact): Grouped<Fact> {
  if (LOSS_SYMPTOMS.includes(fact.symptom)) return { ...fact, group: ANY_LOSS }
  return fact.symptom === 'doubled' ? { ...fact, group: ANY_DUPLICATE } : fact
}
