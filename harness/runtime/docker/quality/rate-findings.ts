/**
 * Judges whether bandwidth limits are in force, from the kernel's counters at the senders and the arrivals at the
 * receivers.
 *
 * Probes are sent faster than the limit, so the traffic class must have held some back, and they must not arrive faster
 * than the limit. A busy receiver that reads late and all at once would make a link look fast, so time counts from the
 * sending of the first probe. Probes that another fault holds at the receiver never arrive, and do not count against
 * the limit.
 */
import type { Arrivals } from './link-probes.ts'
import type { LimitClass } from './rate-rules.ts'

/**
 * The factor by which the measured rate may exceed the limit. It covers the initial burst, which is a small part of all
 * probes.
 */
const TOLERANCE = 1.25

export type RatedLink = {
  readonly link: string
  /**
   * The rate and the held-back count that tc reports for the link at its sender, before the probes were sent (`after`
   * is the same afterwards). It is undefined if tc shows no matching limit.
   */
  readonly before: LimitClass | undefined
  readonly after: LimitClass | undefined
  /** The statistics of the probes that arrived, or undefined if none did. */
  readonly arrivals: Arrivals | undefined
}

export type RateFigures = { readonly link: string; readonly bitsPerSecond: number; readonly heldBack: number }

/** Computes a link's measured rate and held-back packets. `frameBits` is the size of one probe with its headers. */
export function rateFigures({ link, before, after, arrivals }: RatedLink, frameBits: number): RateFigures {
  const heldBack = Math.max(0, (after?.heldBack ?? 0) - (before?.heldBack ?? 0))
  return { link, bitsPerSecond: speed(arrivals, frameBits), heldBack }
}

/**
 * Returns the reasons to doubt that the link is limited to `limit` bits per second. A slower link is fine, since
 * another fault may set a lower limit.
 */
export function rateObjections({ link, bitsPerSecond, heldBack }: RateFigures, limit: number): readonly string[] {
  const wrong: string[] = []
  if (heldBack === 0) wrong.push(`${link} held nothing back`)
  if (bitsPerSecond > limit * TOLERANCE) wrong.push(`${link} carries ${bitsPerSecond} bit/s`)
  return wrong
}

/**
 * Estimates the throughput in bits per second. The time counts from the first arrival, extended by the spread between
 * the shortest and longest delay.
 */
function speed(arrivals: Arrivals | undefined, frameBits: number): number {
  if (arrivals === undefined || arrivals.received < 2) return 0
  const tookUs = Math.max(1, arrivals.spanUs + arrivals.maxUs - arrivals.minUs)
  return Math.round(((arrivals.received - 1) * frameBits * 1_000_000) / tookUs)
}
