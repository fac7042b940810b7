/** A time axis on which a long wait takes little room, so that the short steps around it stay visible. */
import type { FaultView } from '../fault-view.ts'
import { type Piece, positionIn } from './axis.ts'

/** No time without a mark gets more room than this. */
const LONGEST_NS = 20e9

export type SqueezedTime = {
  /** Maps a time of the run to its place on the axis, and back. */
  shown(timeNs: number): number
  real(placeNs: number): number
  /** The stretches of the axis that stand for a longer time. */
  readonly squeezed: readonly Piece[]
}

export const LINEAR: SqueezedTime = { shown: (timeNs) => timeNs, real: (placeNs) => placeNs, squeezed: [] }

export function onScale(faults: readonly FaultView[], { shown }: SqueezedTime): readonly FaultView[] {
  return faults.map((fault) =>
    fault.startNs === undefined ? fault : { ...fault, startNs: shown(fault.startNs), endNs: shown(fault.endNs ?? 0) },
  )
}

export function squeezedTime(marksNs: readonly number[], durationNs: number): SqueezedTime {
  const ends = [...new Set([...marksNs.filter((ns) => ns > 0 && ns < durationNs), durationNs])].sort((a, b) => a - b)
  const pieces: Piece[] = []
  for (const to of ends) {
    const { to: from = 0, end: start = 0 } = pieces.at(-1) ?? {}
    pieces.push({ from, to, start, end: start + Math.min(LONGEST_NS, to - from) })
  }
  const mapped = (all: readonly Piece[], at: number) =>
    positionIn(all.find(({ to }) => at <= to) ?? (all.at(-1) as Piece), at)
  const inverse = pieces.map(({ from, to, start, end }) => ({ from: start, to: end, start: from, end: to }))
  return {
    shown: (timeNs) => mapped(pieces, timeNs),
    real: (placeNs) => mapped(inverse, placeNs),
    squeezed: pieces.filter(({ from, to }) => to - from > LONGEST_NS),
  }
}
