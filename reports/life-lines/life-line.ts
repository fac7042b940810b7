/**
 * A life line lists what happened to one message or log record, in order of time. Life lines only explain an anomaly,
 * and never affect a verdict. life-lines.ts builds them, and html/life-lines/ and text/witness.ts show them.
 */

/**
 * Among the kinds of step, `beside` is the delivery of a neighbouring message, `end` is the end of a consumer,
 * `empty` is the state of the queue after the last drain, and `state` is what one replica has.
 */
export type LifeStepKind = 'sent' | 'bound' | 'delivery' | 'poll' | 'beside' | 'end' | 'empty' | 'state'

/**
 * A `bad` step is impossible if the system keeps its guarantee. A `doubtful` step has an unknown outcome or is
 * suspicious.
 */
export type Tone = 'good' | 'plain' | 'doubtful' | 'bad'

export type LifeStep = {
  readonly kind: LifeStepKind
  readonly tone: Tone
  /** The history index of the invocation of the operation that reported this step. */
  readonly operation: number
  /** The start and end of the step in nanoseconds since the run began. They are equal for an instant. */
  readonly fromNs: number
  readonly toNs: number
  /** A description of the step without its time, such as 'published by process 3 at n1, confirmed after 4.1 ms'. */
  readonly description: string
}

export type LifeLine = {
  /** The name of the message or record, such as 'message 417'. */
  readonly subject: string
  /** The queue or log that the message belongs to, such as 'queue k0'. */
  readonly place?: string
  /** The steps in order of time. There is always at least one. */
  readonly steps: readonly LifeStep[]
  /** A remark on the steps that were omitted for lack of room. */
  readonly left?: string
}

/** `more` counts the messages of the same anomaly that have no life line. */
export type LifeLines = { readonly lines: readonly LifeLine[]; readonly more: number }

export const MOST_LINES = 3
const MOST_STEPS = 8

/**
 * Splits the steps into the `most` important ones and the rest, both in order of time. A lower `rank` is more
 * important, and the earlier step wins a tie.
 */
export function fewest(
  steps: readonly LifeStep[],
  rank: (step: LifeStep) => number,
  most: number = MOST_STEPS,
): { readonly kept: readonly LifeStep[]; readonly left: readonly LifeStep[] } {
  const byTime = steps.toSorted(inTime)
  const kept = new Set(byTime.toSorted((a, b) => rank(a) - rank(b)).slice(0, most))
  return { kept: byTime.filter((step) => kept.has(step)), left: byTime.filter((step) => !kept.has(step)) }
}

function inTime(a: LifeStep, b: LifeStep): number {
  return a.fromNs - b.fromNs || a.toNs - b.toNs || a.operation - b.operation
}
