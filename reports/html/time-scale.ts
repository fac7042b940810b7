/**
 * A time axis that shows the relevant moments in full and folds the rest. A witness may consist of a write at 3 s and a
 * read at 55 s that each take a few milliseconds. A gap between the given instants that is far longer than the other
 * gaps is therefore drawn as a break of fixed width.
 */
import { type Piece, positionIn } from './axis.ts'

export type TimePiece = Piece & { readonly folded: boolean }
export type TimeScale = { readonly pieces: readonly TimePiece[]; x(timeNs: number): number }

export const FOLD_WIDTH = 64
/** A gap is folded only if it is at least this many times as long as the longest gap that stays unfolded. */
const FOLD_RATIO = 6
/** The margin before and after each cluster of instants, as a fraction of the longest cluster. */
const MARGIN = 0.12
const LEAST_MARGIN_NS = 1000
/** The default limit on breaks in the axis. More breaks would make the picture hard to read. */
const MOST_FOLDS = 6

/**
 * Builds a scale over the pixels `start` to `end` that covers all `instants` with a small margin. `instants` must not
 * be empty.
 */
export function timeScale(
  instants: readonly number[],
  start: number,
  end: number,
  mostFolds: number = MOST_FOLDS,
): TimeScale {
  const clusters = clustersOf(
    [...new Set(instants)].sort((a, b) => a - b),
    mostFolds,
  )
  const margin = marginOf(clusters)
  const shown = clusters.map(({ from, to }) => ({ from: Math.max(0, from - margin), to: to + margin }))
  const shownNs = shown.reduce((sum, { from, to }) => sum + (to - from), 0)
  const pxPerNs = (end - start - FOLD_WIDTH * (shown.length - 1)) / shownNs
  const pieces: TimePiece[] = []
  let x = start
  shown.forEach(({ from, to }, i) => {
    const before = shown[i - 1]
    if (before !== undefined) {
      pieces.push({ from: before.to, to: from, start: x, end: x + FOLD_WIDTH, folded: true })
      x += FOLD_WIDTH
    }
    const width = (to - from) * pxPerNs
    pieces.push({ from, to, start: x, end: x + width, folded: false })
    x += width
  })
  return { pieces, x: (timeNs) => positionAt(pieces, timeNs) }
}

type Cluster = { readonly from: number; readonly to: number }

/**
 * Returns the margin around the clusters. It is a fraction of the longest cluster, but never so large that two clusters
 * touch.
 */
function marginOf(clusters: readonly Cluster[]): number {
  const longest = Math.max(...clusters.map(({ from, to }) => to - from))
  const folds = clusters.slice(1).map(({ from }, i) => from - (clusters[i] as Cluster).to)
  return Math.min(Math.max(LEAST_MARGIN_NS, MARGIN * longest), Math.min(...folds) / 4)
}

function positionAt(pieces: readonly TimePiece[], timeNs: number): number {
  const first = pieces[0] as TimePiece
  const last = pieces[pieces.length - 1] as TimePiece
  if (timeNs <= first.from) return first.start
  return positionIn(pieces.find(({ to }) => timeNs <= to) ?? { ...last, to: last.from, start: last.end }, timeNs)
}

/** Groups the instants into clusters that are drawn without a break. The gaps between the clusters are folded. */
function clustersOf(sorted: readonly number[], mostFolds: number): readonly Cluster[] {
  const least = foldLength(sorted, mostFolds)
  const clusters: { from: number; to: number }[] = []
  for (const at of sorted) {
    const last = clusters[clusters.length - 1]
    if (last !== undefined && at - last.to < least) last.to = at
    else clusters.push({ from: at, to: at })
  }
  return clusters
}

/**
 * Returns the length from which gaps are folded. The gaps are sorted from long to short and split at the first large
 * drop in length. The result is infinite if folding would save less than half of the axis.
 */
function foldLength(sorted: readonly number[], mostFolds: number): number {
  const descending = sorted
    .slice(1)
    .map((at, i) => at - (sorted[i] as number))
    .sort((a, b) => b - a)
  const jump = descending.findIndex((length, i) => {
    const next = descending[i + 1]
    return i < mostFolds && next !== undefined && length >= FOLD_RATIO * next
  })
  const folded = descending.slice(0, jump + 1).reduce((sum, length) => sum + length, 0)
  const all = descending.reduce((sum, length) => sum + length, 0)
  return jump !== -1 && folded * 2 >= all ? (descending[jump] as number) : Number.POSITIVE_INFINITY
}
