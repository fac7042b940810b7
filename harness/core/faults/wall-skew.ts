/**
 * Describes and computes wall clock skew for both runtimes, after Jepsen's clock faults bump and strobe. The offsets of
 * several faults at one node add up.
 *
 *     jump    offsetUs ____‾‾‾‾‾‾‾‾     drift   ratePpm ____/‾ gains time     strobe   periodUs ____‾_‾_‾_‾_
 */

/** Every simulation begins at the true time 2026-01-01T00:00:00Z. */
export const EPOCH_US = 1_767_225_600_000_000

export type WallSkew = {
  /** The whole microseconds that are added to the true time. A negative offset puts the clock behind. */
  readonly offsetUs: number
  /** The microseconds that the clock gains in each true second, in addition to the offset. */
  readonly ratePpm: number
  /** The offset alternates between on and off, for this many microseconds each. Zero means that it is always on. */
  readonly periodUs: number
}

/** A clock skew together with the true time at which it began, in microseconds on the runtime's own clock. */
export type SkewSince = WallSkew & { readonly sinceUs: number }

/**
 * `set` skews the wall clocks of the nodes, and is idempotent for one fault. `reset` ends this fault's skew on all
 * nodes. A clock stays skewed when its process restarts.
 */
export type WallClockStep =
  | {
      readonly port: 'wall-clock'
      readonly do: 'set'
      readonly fault: number
      readonly nodes: readonly string[]
      readonly skew: WallSkew
    }
  | { readonly port: 'wall-clock'; readonly do: 'reset'; readonly fault: number }

/**
 * A check that the nodes' clocks are skewed as this fault requested, in addition to the skew of other active faults.
 */
export type WallClockCheck = {
  readonly port: 'wall-clock'
  readonly fault: number
  readonly nodes: readonly string[]
  readonly skew: WallSkew
}

const MILLION = 1_000_000

export const NO_SKEW: WallSkew = { offsetUs: 0, ratePpm: 0, periodUs: 0 }

/** Returns the total clock offset that these skews cause at the true time `nowUs`, in whole microseconds. */
export function offsetAt(skews: Iterable<SkewSince>, nowUs: number): number {
  let offsetUs = 0
  for (const skew of skews) {
    const elapsedUs = nowUs - skew.sinceUs
    if (isShowing(skew, elapsedUs)) offsetUs += skew.offsetUs
    offsetUs += gainedUs(elapsedUs, skew.ratePpm)
  }
  return offsetUs
}

/** Returns the total drift of these skews, in microseconds gained per true second. */
export function rateOf(skews: Iterable<SkewSince>): number {
  let ratePpm = 0
  for (const skew of skews) ratePpm += skew.ratePpm
  return ratePpm
}

export function isSameSkew(a: WallSkew, b: WallSkew): boolean {
  return a.offsetUs === b.offsetUs && a.ratePpm === b.ratePpm && a.periodUs === b.periodUs
}

/**
 * Computes the accumulated drift. Whole seconds are multiplied separately, so that the result stays exact in long runs.
 */
function gainedUs(elapsedUs: number, ratePpm: number): number {
  const rest = elapsedUs % MILLION
  return ((elapsedUs - rest) / MILLION) * ratePpm + Math.floor((rest * ratePpm) / MILLION)
}

function isShowing({ periodUs }: WallSkew, elapsedUs: number): boolean {
  return periodUs === 0 || Math.floor(elapsedUs / periodUs) % 2 === 0
}
