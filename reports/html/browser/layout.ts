/** Computes the position of each chart panel and chooses the bins to draw. All panels share one time axis. */
import type { Run, RunLevel } from './decode.ts'
import type { CanvasContext } from './dom.ts'
import type { Zoom } from './moves.ts'

export type Panel = {
  readonly name: 'faults' | 'leaders' | 'lanes' | 'rate' | 'share' | 'latency' | 'clocks'
  /** The text above the panel. */
  readonly title: string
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
  countBefore<Item>(items: readonly Item[], isBefore: (item: Item) => boolean): number
  fitted(context: CanvasContext, text: string, width: number): string
}

/** Everything that is needed to draw a panel. */
export type Pen = {
  readonly context: CanvasContext
  readonly run: Run
  readonly view: Zoom
  readonly layout: Layout
  readonly level: RunLevel
  readonly tools: Tools
  x(timeNs: number): number
  /** Returns one of the page's colours by the name of its CSS variable. */
  colour(name: string): string
}

export type Scale = (pen: Pen, panel: Panel, marks: readonly { readonly y: number; readonly label: string }[]) => void

/** Lays out the timeline: faults, leaders and `lanes` rows of operations. Without `lanes`, charts take the place of those rows. */
export function layoutOf(run: Run, width: number, lanes?: number): Layout {
  const pitch = Math.max(
    Math.min(2, 2000 / (lanes || 1)),
    Math.min(26, Math.floor(340 / (lanes || 1))),
    (lanes ?? 0) <= 32 ? 19 : 0,
  )
  const heights: readonly (readonly [Panel['name'], string, number])[] =
    lanes === undefined
      ? [
          ['rate', 'Operations per second', 64],
          ['share', 'Share that ended ok', 30],
          ['latency', 'Latency', 20 * (run.decades[1] - run.decades[0] + 1)],
          ['clocks', 'Offsets of the clocks', run.clocks.length === 0 ? 0 : 110],
        ]
      : [
          ['faults', 'Faults', run.faultRows.length * 18],
          ['leaders', 'Leaders', run.leaders.length * 17],
          [
            'lanes',
            run.file?.hasProcesses === false ? 'Operations' : 'Operations by process',
            Math.max(1, lanes) * pitch,
          ],
        ]
  const panels: Panel[] = []
  // The lanes leave room at the top for the visible range and the names of the phases.
  let top = lanes === undefined ? 0 : run.phases.length === 0 ? 12 : 26
  for (const [name, title, height] of heights) {
    if (height === 0) continue
    const above = lanes === undefined ? 24 : 20
    panels.push({ name, title, top: top + above, height })
    top += above + height + 8
  }
  const left = run.hasCallers ? Math.min(160, Math.round(width / 4)) : width < 620 ? 62 : 92
  return { left, right: width - 12, width, panels, bottom: top - 4, height: top + 18 }
}

/** Shortens a text with an ellipsis until it fits. */
export function fitted(context: CanvasContext, text: string, width: number): string {
  let shown = text
  for (
    let length = Math.min(text.length - 1, Math.floor(width / 4));
    length >= 0 && context.measureText(shown).width > width;
    length--
  )
    shown = length === 0 ? '' : `${text.slice(0, length)}…`
  return shown
}

/** Returns the finest level whose bins are at least 2.5 pixels wide, or the coarsest level if no level qualifies. */
export function levelFor(run: Run, { fromNs, toNs }: Zoom, pixels: number): RunLevel {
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
