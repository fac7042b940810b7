/** An anomaly found in a log, before it is turned into a full sentence for the report. */
export type Oddity = {
  readonly name: OddityName
  /** The part of the report's sentence that follows the name of the log. */
  readonly description: string
  /** The operations that prove the anomaly, given by the indexes of their invocations. */
  readonly invocations: readonly number[]
}

/**
 * The names of the anomalies follow Jepsen's kafka workload. `garbage-read` is a read of a value that nobody had sent.
 */
export const ODDITY_NAMES = [
  'lost-write',
  'inconsistent-offsets',
  'duplicate',
  'aborted-read',
  'garbage-read',
  'poll-skip',
  'nonmonotonic-poll',
  'nonmonotonic-send',
] as const

export type OddityName = (typeof ODDITY_NAMES)[number]
