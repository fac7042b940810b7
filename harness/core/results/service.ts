/** What a run stores about the test of a service. See docs/guide/test-a-service.md. */

/** Outputs carry the service's results. Commits give its inputs up, as a commit of offsets or an acknowledgement does. */
export type HeldRequests = 'outputs' | 'commits'

/** Something that the service's own requests have shown, and that can explain a loss. */
export type Habit =
  /** It lets the broker forget each input at the moment of its delivery. */
  | 'auto-ack'
  /** It commits at a fixed interval, and not after each piece of work. */
  | 'timed-commits'
  /** It writes results without asking the broker to confirm them. */
  | 'no-confirms'
  /** It is content when only the leader has a result. */
  | 'leader-acks'
  /** Its queues or its results are not durable. */
  | 'transient'
  /** It has handed inputs back to the broker, or has told the broker to drop them. */
  | 'rejects'
