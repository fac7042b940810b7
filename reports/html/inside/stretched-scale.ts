/**
 * A time axis that gives every event room. The distance between two events grows only with the logarithm of the time
 * between them, so five elections in four seconds and three steps in four milliseconds are both visible. The axis keeps
 * the order but not the proportions, so each event is labelled with its time.
 */
import { positionIn } from '../axis.ts'
import type { TimePiece } from '../time-scale.ts'

/** The margin before the first event and after the last, in pixels. */
const MARGIN = 40
/** The smallest meaningful difference of times, because the simulator counts whole microseconds. */
const LEAST_NS = 1000

export type StretchedScale = {
  readonly fromNs: number
  readonly toNs: number
  /** Returns the pixel position of a time. Times outside the scale are clamped to its ends. */
  x(timeNs: number): number
}

/**
 * Builds a scale over the pixels `start` to `end`. `moments` must not be empty, and may be in any order. The margin
 * after the last moment does not extend beyond `endNs`.
 */
export function stretchedScale(moments: readonly number[], start: number, end: number, endNs: number): StretchedScale {
  const at = [...new Set(moments)].sort((a, b) => a - b)
  const first = at[0] as number
  const last = at[at.length - 1] as number
  const spanNs = Math.max(LEAST_NS, last - first)
  const fromNs = Math.max(0, first - spanNs / 10)
  const toNs = Math.max(last, Math.min(endNs, last + spanNs / 10))
  const weights = at.slice(1).map((timeNs, i) => weightOf(timeNs - (at[i] as number)))
  const whole = weights.reduce((sum, weight) => sum + weight, 0)
  const room = end - start - 2 * MARGIN
  const pieces: TimePiece[] = []
  const add = (from: number, to: number, width: number) => {
    const begin = pieces.at(-1)?.end ?? start
    pieces.push({ from, to, start: begin, end: begin + width, folded: false })
  }
  add(fromNs, first, MARGIN)
  weights.forEach((weight, i) => {
    add(at[i] as number, at[i + 1] as number, (weight / whole) * room)
  })
  add(last, toNs, weights.length === 0 ? room + MARGIN : MARGIN)
  return { fromNs, toNs, x: (timeNs) => positionAt(pieces, timeNs) }
}

/** Returns the relative width of a gap between events: 1 for a microsecond, 4 for a millisecond and 7 for a second. */
function weightOf(lengthNs: number): number {
  return 1 + Math.max(0, Math.log10(lengthNs / LEAST_NS))
}

function positionAt(pieces: readonly TimePiece[], timeNs: number): number {
  const first = pieces[0] as TimePiece
  const last = pieces[pieces.length - 1] as TimePiece
  if (timeNs <= first.from) return first.start
  const piece = pieces.find(({ from, to }) => from <= timeNs && timeNs <= to && to > from)
  return piece === undefined ? last.end : positionIn(piece, timeNs)
}
