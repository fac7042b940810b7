/** Draws counts that grow over a run, with its faults shaded. The plot is for `stretchedFigure`. */
import type { FaultView } from '../fault-view.ts'
import { count } from '../format.ts'
import { px, ticks } from './axis.ts'
import type { BandColour } from './lanes.ts'
import { type Content, html } from './markup.ts'
import { path, svgText } from './svg.ts'

/** The chart is 100 units high. There is room for labels above TOP, and the marks lie below BASE. */
const [WIDTH, TOP, BASE] = [1000, 14, 88]

type Counts = {
  readonly label: string
  readonly durationNs: number
  readonly most: number
  /** The curves by their CSS classes, from back to front. One of the class `line` is not filled. */
  readonly curves: { readonly [classes: string]: readonly (readonly [timeNs: number, count: number])[] }
  readonly marksNs: readonly number[]
}

export function countChart(counts: Counts, faults: readonly FaultView[], colour: BandColour): Content {
  const { label, durationNs, most, curves, marksNs } = counts
  // The last step stays a little before the edge, or it would have no width.
  const x = (timeNs: number) => Math.min(WIDTH - 5, Math.round((WIDTH * timeNs) / durationNs))
  const y = (number: number) => px(BASE - ((BASE - TOP) * number) / most)
  const layers = [
    faults.map(
      ({ summary, startNs, endNs = 0 }) =>
        startNs !== undefined &&
        path(`band-${colour(summary.type)}`, `M${x(startNs)} 0H${x(endNs) + 1}V${BASE}H${x(startNs)}Z`),
    ),
    Object.entries(curves).map(([classes, points]) => {
      const columns = [...new Map(points.map(([timeNs, number]) => [x(timeNs), number]))]
      const stairs = `M0 ${BASE}${columns.map(([at, number]) => `H${at}V${y(number)}`).join('')}H${WIDTH}`
      return path(classes, classes.startsWith('line') ? stairs : `${stairs}V${BASE}Z`)
    }),
    path('found', [...new Set(marksNs.map(x))].map((at) => `M${at} ${BASE + 3}h5V100h-5Z`).join('')),
  ]
  return [
    html`<svg viewBox="0 0 ${WIDTH} 100" preserveAspectRatio="none" role="img" aria-label="${label}">${layers}</svg>`,
    ticks(0, most, Math.min(3, most)).at.map((number) =>
      svgText('faint', { anchor: 'end', x: -6, y: `${Number(y(number)) + 3}%` }, count(number)),
    ),
  ]
}
