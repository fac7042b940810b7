/**
 * Divides a history into time bins of equal length. Each bin counts the operations that ended in it by outcome, and has
 * the latency of those that ended ok. The history is read once, and the quantiles are exact.
 */
import { type History, NEMESIS, NO_PAIR } from '../../harness/core/history/history.ts'
import { niceAtLeast } from './axis.ts'

/** The static chart of the whole run has at most this many bins. */
export const MOST_BINS = 300

export type Percentiles = { readonly p50: number; readonly p95: number; readonly max: number }

export type Bins = {
  readonly binNs: number
  /**
   * The number of operations in each bin, by outcome. An operation that never completed counts as unknown at the time
   * of its invocation.
   */
  readonly ok: Float64Array
  readonly fail: Float64Array
  readonly info: Float64Array
  /** The latency of each bin's ok operations, in nanoseconds. It is undefined for a bin without such operations. */
  readonly latency: readonly (Percentiles | undefined)[]
}

/**
 * This callback receives each operation in the order of completion. `lengthNs` is undefined if the operation never
 * completed.
 */
export type OnEnded = (atNs: number, outcome: 0 | 1 | 2, lengthNs: number | undefined) => void

/**
 * Calls `onEnded` for every client operation, with the outcome 0 (ok), 1 (fail) or 2 (info). An operation that never
 * completed is reported as info at the time of its invocation.
 */
export function forEachEnded({ length, columns }: History, onEnded: OnEnded): void {
  const { time, process, type, pair } = columns
  for (let index = 0; index < length; index++) {
    if (process[index] === NEMESIS) continue
    const at = time[index] as number
    const code = type[index] as number
    if (code !== 0) onEnded(at, (code - 1) as 0 | 1 | 2, at - (time[pair[index] as number] as number))
    else if (pair[index] === NO_PAIR) onEnded(at, 2, undefined)
  }
}

/**
 * Builds at most `most` bins for the time from 0 to `endNs`. `most` must be at least 2, and `endNs` must not be before
 * the last operation.
 */
export function binsOf(history: History, endNs: number, most = MOST_BINS): Bins {
  const binNs = Math.max(1, niceAtLeast(Math.max(1, endNs) / (most - 1)))
  const length = Math.floor(endNs / binNs) + 1
  const counts = [new Float64Array(length), new Float64Array(length), new Float64Array(length)] as const
  const latency = new Array<Percentiles | undefined>(length).fill(undefined)
  // The operations come in order of time, so only the latencies of one bin are held.
  const lengthsNs: number[] = []
  let current = 0
  forEachEnded(history, (atNs, outcome, lengthNs) => {
    const bin = Math.floor(atNs / binNs)
    counts[outcome][bin] = (counts[outcome][bin] ?? 0) + 1
    if (outcome !== 0 || lengthNs === undefined || bin >= length) return
    if (bin !== current) latency[current] = quantiles(lengthsNs.splice(0))
    current = bin
    lengthsNs.push(lengthNs)
  })
  latency[current] = quantiles(lengthsNs)
  return { binNs, ok: counts[0], fail: counts[1], info: counts[2], latency }
}

function quantiles(lengthsNs: readonly number[]): Percentiles | undefined {
  if (lengthsNs.length === 0) return undefined
  const sorted = Float64Array.from(lengthsNs).sort()
  // This is the nearest-rank quantile: the smallest latency that at least this share of the operations does not exceed.
  const rank = (share: number) => sorted[Math.ceil(share * sorted.length) - 1] as number
  return { p50: rank(0.5), p95: rank(0.95), max: rank(1) }
}
