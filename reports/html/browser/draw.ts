/** Draws one frame of all charts. */
import type { Run } from './decode.ts'
import type { Canvas } from './dom.ts'
import type { Sheet } from './latency.ts'
import type { Layout, Pen, Tools } from './layout.ts'
import type { Zoom } from './moves.ts'
import type { Selection } from './process-lanes.ts'

/**
 * The functions of the other files. They are passed as an argument, because code that is copied into the page cannot
 * import them.
 */
export type DrawParts = Tools &
  typeof import('./frame.ts') &
  typeof import('./panels.ts') &
  typeof import('./latency.ts') &
  typeof import('./process-lanes.ts') &
  typeof import('./layout.ts')

type Scene = {
  readonly sheet: Sheet
  readonly run: Run
  readonly view: Zoom
  readonly layout: Layout
  readonly selection: Selection
  /** The number of device pixels in a CSS pixel. */
  readonly ratio: number
  colour(name: string): string
}

/** Sizes the canvas to `layout` in device pixels, and draws all panels. */
export function drawCharts(
  canvas: Canvas,
  { sheet, run, view, layout, selection, ratio, colour }: Scene,
  parts: DrawParts,
): void {
  const [width, height] = [Math.round(layout.width * ratio), Math.round(layout.height * ratio)]
  if (canvas.width !== width || canvas.height !== height) {
    canvas.width = width
    canvas.height = height
    canvas.style.width = `${layout.width}px`
    canvas.style.height = `${layout.height}px`
  }
  const context = canvas.getContext('2d')
  const perNs = (layout.right - layout.left) / (view.toNs - view.fromNs)
  const pen: Pen = {
    context,
    run,
    view,
    layout,
    level: parts.levelFor(run, view, layout.right - layout.left),
    tools: parts,
    x: (timeNs) => layout.left + (timeNs - view.fromNs) * perNs,
    colour,
  }
  context.setTransform(ratio, 0, 0, ratio, 0, 0)
  context.clearRect(0, 0, layout.width, layout.height)
  context.font = '12px system-ui, sans-serif'
  context.lineJoin = 'round'
  parts.drawTints(pen)
  parts.drawPhases(pen)
  for (const panel of layout.panels) {
    context.save()
    parts.drawTitle(pen, panel)
    if (panel.name === 'faults') parts.drawFaults(pen, panel)
    else if (panel.name === 'leaders') parts.drawLeaders(pen, panel)
    else if (panel.name === 'lanes') parts.drawLanes(pen, panel, selection)
    else if (panel.name === 'rate') parts.drawRate(pen, panel, parts.drawScale)
    else if (panel.name === 'share') parts.drawShare(pen, panel, parts.drawScale)
    else if (panel.name === 'latency') parts.drawLatency(pen, panel, sheet, ratio, parts.drawScale, parts.firstAt)
    else parts.drawClocks(pen, panel, parts.drawScale)
    context.restore()
  }
  if (layout.panels.at(-1)?.name === 'lanes') parts.drawWholeRun(pen)
  parts.drawTimeAxis(pen)
}
