/**
 * Cases for the cost of large runs: reading a history of a million operations, and showing the report of 100 000
 * operations in Chromium.
 */
import { scriptCase } from '../support/script-case.ts'

const BYTES = 4_000_000
const FIRST_PAINT_MS = 500
const REDRAW_MS = 16

/** The targets apply to medians, because other work may disturb a single page load or redraw. */
const isMet = ({ operations, bytes, firstPaintMs, redrawMs }) =>
  operations === 100_000 && bytes <= BYTES && firstPaintMs.median <= FIRST_PAINT_MS && redrawMs.median <= REDRAW_MS

export const CASES = {
  'large-history': scriptCase(
    'large-runs/measure-history.ts',
    [],
    ({ ops, seconds, peakMb }) => ops === 2_000_000 && seconds <= 3 && peakMb <= 700,
  ),
  'report-page': scriptCase('large-runs/measure-report.ts', [], isMet),
}
