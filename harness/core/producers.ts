/** Names the operations of a run in which the user's programs send, and ordeal's own client reads. */

/** A producer gets `send` for a log, and `publish` for a queue. */
export const PRODUCER_SENDS: readonly string[] = ['send', 'publish']
/** Ordeal's own client sends these messages to the producer's topic or queue. If they suffer too, the producer is not the cause. */
export const CONTROL = 'control'
/** This operation returns the answers that a producer gave after their deadline, as a list of [offset or null, message]. */
export const LATE_ACKS = 'read-late-acks'
