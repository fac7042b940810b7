/**
 * Bins the whole run at several resolutions, so that each zoom level has exact counts and quantiles. The quantiles of a
 * wide bin cannot be derived from those of narrow bins.
 */
import type { History } from '../../../harness/core/history/history.ts'
import { type Bins, binsOf } from '../bins.ts'
import { base64, latencyCode } from './encoding.ts'

/**
 * The maximum number of bins at each level. A finer level is built only if its bins hold several operations on average.
 */
const WIDTHS = [400, 1600, 6000] as const
const LEAST_PER_BIN = 6

export type Level = {
  readonly binNs: number
  readonly length: number
  /** The number of operations that ended in each bin, by outcome, as Uint32 arrays in base64. */
  readonly ok: string
  readonly fail: string
  readonly info: string
  /** The latency codes of each bin, as Uint16 arrays in base64. The code is 0 if no operation in the bin ended ok. */
  readonly p50: string
  readonly p95: string
  readonly max: string
}

/** Returns the levels in order from the widest bins to the narrowest. */
export function levelsOf(history: History, endNs: number): readonly Level[] {
  const operations = history.length / 2
  return WIDTHS.filter((most, i) => i === 0 || operations >= LEAST_PER_BIN * most).map((most) =>
    levelOf(binsOf(history, endNs, most)),
  )
}

function levelOf({ binNs, ok, fail, info, latency }: Bins): Level {
  const codes = (name: 'p50' | 'p95' | 'max') =>
    base64(Uint16Array.from(latency, (lengths) => latencyCode(lengths?.[name])))
  return {
    binNs,
    length: ok.length,
    ok: base64(Uint32Array.from(ok)),
    fail: base64(Uint32Array.from(fail)),
    info: base64(Uint32Array.from(info)),
    p50: codes('p50'),
    p95: codes('p95'),
    max: codes('max'),
  }
}
