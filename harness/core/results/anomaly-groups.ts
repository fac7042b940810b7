/** Each checker has its own name for a loss or a duplicate. In `expect` and `known`, the name of a group stands for all of them. */
import { PROOFS } from './totals.ts'

/** `lost-update` is no loss in this sense: the system kept both writes, and one overwrote the other without seeing it. */
export const ANOMALY_GROUPS: ReadonlyMap<string, readonly string[]> = new Map([
  ['any-loss', [...PROOFS.lost, 'committed-entry-lost', 'missing-event']],
  ['any-duplicate', [...PROOFS.duplicated, 'processed-twice', 'duplicate-event']],
])

/** Returns true if `name` is the anomaly's own name, or that of its group. */
export function standsFor(name: string, anomaly: string): boolean {
  return name === anomaly || ANOMALY_GROUPS.get(name)?.includes(anomaly) === true
}
