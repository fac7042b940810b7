/** Each checker has its own name for a loss or a duplicate. In `expect` and `known`, the name of a group stands for all of them. */
import type { Fact } from '../fact.ts'
import type { Anomaly } from '../verdict.ts'
import { followsFromLoss, lossesIn } from './lead-anomaly.ts'
import type { ScriptRecord } from './script-record.ts'
import { PROOFS } from './totals.ts'

const [ANY_LOSS, ANY_DUPLICATE] = ['any-loss', 'any-duplicate']

/** `lost-update` is no loss in this sense: the system kept both writes, and one overwrote the other without seeing it. */
export const ANOMALY_GROUPS: ReadonlyMap<string, readonly string[]> = new Map([
  [ANY_LOSS, [...PROOFS.lost, 'committed-entry-lost', 'missing-event', 'never-processed']],
  [ANY_DUPLICATE, [...PROOFS.duplicated, 'processed-twice', 'duplicate-event']],
])

/** Maps the damage that a plugin declares for its anomaly, or the symptom of a refuted fact, to its group. */
const GROUP_OF_DAMAGE: ReadonlyMap<string | undefined, string> = new Map([
  ['lost', ANY_LOSS],
  ['old-value', ANY_LOSS],
  ['missing', ANY_LOSS],
  ['duplicated', ANY_DUPLICATE],
  ['doubled', ANY_DUPLICATE],
])

/** Returns true if `name` is the anomaly's own name, or that of its group. */
export function standsFor(name: string, anomaly: string): boolean {
  return name === anomaly || ANOMALY_GROUPS.get(name)?.includes(anomaly) === true
}

export type Checked = Pick<ScriptRecord, 'results'> & Partial<Pick<ScriptRecord, 'facts' | 'totals'>>
export type Grouped<Broken> = Broken & { readonly group?: string }

/**
 * Returns a function that marks an anomaly or a refuted fact with the group to which it belongs in this run, whatever its name.
 * For example, a stale read belongs to `any-loss` if the run lost a write of that key.
 */
export function groupingIn({ results, facts = [], totals }: Checked) {
  const found = lossesIn(results)
  // A directed scenario may prove the loss of its write by a fact or from the nodes' logs, and then no anomaly has its key.
  const isLost = Boolean(totals?.lost?.count) || facts.some(({ symptom }) => GROUP_OF_DAMAGE.get(symptom) === ANY_LOSS)
  const losses = found.length === 0 && isLost ? [{}] : found
  return <Broken extends Anomaly | Fact>(broken: Broken): Grouped<Broken> => {
    const { damage, symptom }: Partial<Pick<Anomaly, 'damage'> & Pick<Fact, 'symptom'>> = broken
    const group = followsFromLoss(broken, losses) ? ANY_LOSS : GROUP_OF_DAMAGE.get(damage ?? symptom)
    return group === undefined ? broken : { ...broken, group }
  }
}
