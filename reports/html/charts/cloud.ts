/**
 * Turns each operation into a point with its end time, latency and outcome. If a run has too many operations, the ok
 * operations and the others are each thinned at a fixed stride. No point is invented or moved.
 */
import type { History } from '../../../harness/core/history/history.ts'
import { forEachEnded } from '../bins.ts'
import { base64, latencyCode, timeCode } from './encoding.ts'

/** A point takes 7 bytes, and a third more in base64, so the points add at most 1.2 MB to the page. */
const MOST_POINTS = 120_000

export type Cloud = {
  /** `count` is the number of points drawn, and `of` is the number of operations that completed. */
  readonly count: number
  readonly of: number
  /** The points' times (Uint32), latencies (Uint16) and outcomes (Uint8) are base64 arrays in order of time. */
  readonly times: string
  readonly latencies: string
  /** An outcome is 0 for ok, 1 for fail and 2 for info. */
  readonly outcomes: string
}

export function cloudOf(history: History, endNs: number, most = MOST_POINTS): Cloud {
  const totals = [0, 0]
  forEachEnded(history, (_, outcome, lengthNs) => {
    if (lengthNs !== undefined) totals[outcome === 0 ? 0 : 1] = (totals[outcome === 0 ? 0 : 1] ?? 0) + 1
  })
  const [ok = 0, others = 0] = totals
  // Failed and unknown operations are rarer and more informative, so up to half of the points are reserved for them.
  const roomOthers = Math.min(others, Math.max(Math.floor(most / 2), most - ok))
  const every = [strideFor(ok, most - roomOthers), strideFor(others, roomOthers)]
  const times: number[] = []
  const latencies: number[] = []
  const outcomes: number[] = []
  const seen = [0, 0]
  forEachEnded(history, (atNs, outcome, lengthNs) => {
    if (lengthNs === undefined) return
    const group = outcome === 0 ? 0 : 1
    const number = seen[group] ?? 0
    seen[group] = number + 1
    if (number % (every[group] ?? 1) !== 0) return
    times.push(timeCode(atNs, endNs))
    latencies.push(latencyCode(lengthNs))
    outcomes.push(outcome)
  })
  return {
    count: times.length,
    of: ok + others,
    times: base64(Uint32Array.from(times)),
    latencies: base64(Uint16Array.from(latencies)),
    outcomes: base64(Uint8Array.from(outcomes)),
  }
}

function strideFor(total: number, room: number): number {
  return Math.max(1, Math.ceil(total / Math.max(1, room)))
}
