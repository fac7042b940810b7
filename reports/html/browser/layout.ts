/** Computes the position of each chart panel and chooses the bins to draw. All panels share one time axis. */
import type { Run, RunLevel } from './decode.ts'
import type { Context } from './dom.ts'
import type { View } from './moves.ts'

export type Panel = {
  readonly name: 'faults' | 'rate' | 'share' | 'latency' | 'leaders' | 'clocks'
  readonly top: number
  readonly height: number
}

export type Layout = {
  /** The left edge of the plots. All lengths of a layout are in CSS pixels. */
  readonly left: number
  readonly right: number
  readonly width: number
  readonly height: number
  readonly bottom: number
  readonly panels: readonly Panel[]
}

/** The functions for scales and number formats, which the script shares with the rest of the page. */
export type Tools = {
  ticks(from: number, to: number, most: number): { readonly at: readonly number[]; readonly decimals: number }
  scaleTop(values: readonly number[]): number
  duration(lengthNs: number): string
  count(number: number): string
}

/** Everything that is needed to draw a panel. */
export type Pen = {
  readonly context: Context
  readonly run: Run
  readonly view: View
  readonly layout: Layout
  readonly level: RunLevel
  readonly tools: Tools
  x(timeNs: number): number
  /** Returns one of the page's colours by the name of its CSS variable. */
  colour(name: string): string
}

/** Draws a panel's title and its scale. */
export type Scale = (
  pen: Pen,
  panel: Panel,
  title: string,
  marks: readonly { readonly y: number; readonly label: string }[],
) => void

export function layoutOf(run: Run, width: number): Layout {
  const heights: readonly (readonly [Panel['name'], number])[] = [
    ['faults', 18 + run.kinds.length * 16],
    ['rate', 120],
    ['share', 56],
    ['latency', 190],
    ['leaders', run.leaders.length === 0 ? 0 : (run.leaders.length + 1) * 15],
    ['clocks', run.clocks.length === 0 ? 0 : 90],
  ]
  const panels: Panel[] = []
  let top = 0
  for (const [name, height] of heights) {
    if (height === 0) continue
    panels.push({ name, top, height })
    top += height + 20
  }
  const left = width < 620 ? 94 : 112
  return { left, right: width - 12, width, panels, bottom: top - 8, height: top + 16 }
}

/** Returns the finest level whose bins are at least 2.5 pixels wide, or the coarsest level if no level qualifies. */
export function levelFor(run: Run, { fromNs, toNs }: View, pixels: number): RunLevel {
  let chosen = run.levels[0] as RunLevel
  for (const level of run.levels) if (((toNs - fromNs) / level.binNs) * 2.5 <= pixels) chosen = level
  return chosen
}

/** Returns the index of the first point at or after `timeNs`. */
export function firstAt(times: Float64Array, timeNs: number): number {
  let low = 0
  let high = times.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((times[middle] as number) < timeNs) low = middle + 1
    else high = middle
  }
  return low
}
