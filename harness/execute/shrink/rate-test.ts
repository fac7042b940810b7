/**
 * Decides from repeated tries whether a smaller plan shows the anomaly about as often as the original does. This is Wald's
 * sequential probability ratio test of "its rate is `rate`" against "its rate is only `worse(rate)`". After each try it
 * compares the likelihoods of the two, and it stops as soon as one is clearly ahead. A bad plan is therefore dropped
 * after few tries, and the lower the rate is, the more tries are made:
 *
 * | rate | worse | hits in a row that accept | misses in a row that reject |
 * |------|-------|---------------------------|-----------------------------|
 * | 0.95 | 0.60  | 5                         | 1                           |
 * | 0.80 | 0.43  | 4                         | 2                           |
 * | 0.50 | 0.17  | 3                         | 3                           |
 * | 0.20 | 0.05  | 3                         | 9                           |
 *
 * By Wald's bounds, the test accepts at most 1 in 8 plans with the worse rate, and rejects at most 2 in 9 with the full
 * rate. The first error is the costlier one, because it replaces a reliable plan, while the second only keeps a larger one.
 * The tries are assumed to be independent, which holds as far as each has a fresh cluster.
 */

import type { HitCount } from '../../core/results/shrunk-plan.ts'

export type RateDecision = 'accepted' | 'rejected' | 'open'

export const NO_TRIES: HitCount = { hits: 0, tries: 0 }

/** The highest reproduction rate that is ever required of a shrunk plan, whatever the original's rate is. */
export const RELIABLE = 0.95

const ACCEPT_FROM = Math.log(8)
const REJECT_FROM = Math.log(2 / 9)
/** A shrunk plan must reproduce the anomaly this many times. At low rates one or two would pass the test, but they could be luck. */
const HITS_MIN = 3

function worse(rate: number): number {
  return Math.max(rate / 4, (rate * rate) / 1.5)
}

export function decide({ hits, tries }: HitCount, rate: number): RateDecision {
  const low = worse(rate)
  const evidence = hits * Math.log(rate / low) + (tries - hits) * Math.log((1 - rate) / (1 - low))
  if (evidence <= REJECT_FROM) return 'rejected'
  return evidence >= ACCEPT_FROM && hits >= HITS_MIN ? 'accepted' : 'open'
}

/** Estimates the rate with Jeffreys' prior, which keeps a few tries from giving 0 or 1. */
export function rateOf({ hits, tries }: HitCount): number {
  return Math.min(RELIABLE, (hits + 0.5) / (tries + 1))
}

/** Sorts by reproduction rate, lowest first. A tally with too few reproductions to rule out luck ranks below all others. */
export function compareEvidence(a: HitCount, b: HitCount): number {
  return Math.min(a.hits, HITS_MIN) - Math.min(b.hits, HITS_MIN) || rateOf(a) - rateOf(b)
}

export function withTry({ hits, tries }: HitCount, isHit: boolean): HitCount {
  return { hits: hits + Number(isHit), tries: tries + 1 }
}
