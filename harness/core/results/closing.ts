import type { Period } from '../outages/outage.ts'

/** The checker name under which a run reports that the system did not work again as it had at first. */
export const CLOSING_CHECKER = 'closing'

export type ClosingRecord = {
  /** The value of `--recovery-time`. */
  readonly patienceMs: number
  /** The time for which the workload resumed. It is absent unless that ended with a system that served. */
  readonly served?: Period
  /** The number of ops in history.jsonl and closing.jsonl. */
  readonly ops: number
  /** A sentence that says so if answers took far longer than at first. */
  readonly warning?: string
}
