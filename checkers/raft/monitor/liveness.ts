/**
 * Checks liveness. Once a core of nodes with a quorum has been healed and is left alone, it must elect a leader, serve
 * every client a write and a linearizable read, and reach equal logs, all within bounds (liveness-bounds.ts). The
 * caller heals the core and records what it observes. The result is separate from those of the safety monitors, because
 * a missing event says nothing about the events that did happen.
 */

import { because } from '../../../harness/core/doubts/doubt.ts'
import type { AnomalyName, KnownAnomaly } from '../../../harness/core/results/anomaly-kinds.ts'
import { type CheckResult, concluded } from '../../../harness/core/verdict.ts'
import { timeText } from './findings.ts'
import type { LivenessBounds } from './liveness-bounds.ts'

/**
 * The times at which the healed nodes got a leader, served each client and reached equal logs, in simulated
 * microseconds. A time is absent if that had not happened by `endedAtUs`.
 */
export type LivenessRecord = {
  readonly healedAtUs: number
  /** The time at which the observation ended. */
  readonly endedAtUs: number
  readonly core: readonly string[]
  /**
   * The time at which a healed node became leader and then stayed leader. It equals the time of the healing if one
   * already led.
   */
  readonly leaderAtUs?: number
  /** The clients that were started after the healing. */
  readonly clients: readonly {
    /** The name by which anomaly sentences refer to the client. */
    readonly client: string
    readonly writeOkAtUs?: number
    readonly readOkAtUs?: number
  }[]
  /** The time at which all healed nodes had the same log. */
  readonly logsEqualAtUs?: number
}

/**
 * The verdict is invalid if a condition was not met within its bound, with one anomaly for each such condition. It is
 * unknown if a condition was not met but the observation ended before its bound.
 */
export function judgeLiveness(record: LivenessRecord, bounds: LivenessBounds): CheckResult {
  const { healedAtUs, endedAtUs, core, clients } = record
  const anomalies: KnownAnomaly[] = []
  let isUndecided = false
  const isLate = (atUs: number | undefined, withinUs: number): boolean => {
    if (atUs !== undefined) return atUs > healedAtUs + withinUs
    if (endedAtUs < healedAtUs + withinUs) isUndecided = true
    return endedAtUs >= healedAtUs + withinUs
  }
  const lateClients = (at: (client: (typeof clients)[number]) => number | undefined): readonly string[] =>
    clients.filter((client) => isLate(at(client), bounds.servedUs)).map(({ client }) => client)
  const note = (name: AnomalyName, what: string, withinUs: number): void => {
    const healed = `${core.join(', ')} were healed at ${timeText(healedAtUs)}`
    anomalies.push({ name, sentence: `${healed}: ${what} within ${timeText(withinUs)}`, ops: [], whiteBox: true })
  }
  if (isLate(record.leaderAtUs, bounds.leaderUs)) note('no-leader', 'none of them led', bounds.leaderUs)
  const writers = lateClients(({ writeOkAtUs }) => writeOkAtUs)
  if (writers.length > 0) note('no-write-served', `no write of ${writers.join(', ')} succeeded`, bounds.servedUs)
  const readers = lateClients(({ readOkAtUs }) => readOkAtUs)
  if (readers.length > 0) note('no-read-served', `no read of ${readers.join(', ')} succeeded`, bounds.servedUs)
  if (isLate(record.logsEqualAtUs, bounds.equalLogsUs))
    note('logs-stay-different', 'their logs did not become equal', bounds.equalLogsUs)
  return resultOf(record, bounds, anomalies, isUndecided)
}

function resultOf(
  { healedAtUs, leaderAtUs, logsEqualAtUs, clients }: LivenessRecord,
  { leaderUs, splitVote, rounds }: LivenessBounds,
  anomalies: readonly KnownAnomaly[],
  isUndecided: boolean,
): CheckResult {
  const since = (atUs: number | undefined) => (atUs === undefined ? null : atUs - healedAtUs)
  const stats = {
    clients: clients.length,
    leaderAfterUs: since(leaderAtUs),
    logsEqualAfterUs: since(logsEqualAtUs),
    leaderWithinUs: leaderUs,
    splitVote,
    rounds,
  }
  const checker = 'liveness'
  if (anomalies.length > 0) return { checker, verdict: 'invalid', anomalies, stats }
  if (isUndecided)
    return {
      checker,
      ...concluded([], because('missing-evidence', 'the healed core was not watched for long enough')),
      anomalies,
      stats,
    }
  return { checker, verdict: 'valid', anomalies, stats }
}
