/**
 * Draws what surrounds the chart panels: the rows and bands of the faults, the phases, the witness marks and the time
 * axis.
 */
import type { Panel, Pen } from './layout.ts'

export function drawTints({ context, run, layout, x, colour }: Pen): void {
  const top = layout.panels[0]?.top ?? 0
  for (const { kind, sure, fromNs, toNs } of run.tints) {
    const [from, to] = [Math.max(layout.left, x(fromNs)), Math.min(layout.right, x(toNs))]
    if (to < layout.left || from > layout.right) continue
    // With many kinds of fault, all get the same tint, because overlapping colours would be unreadable.
    context.fillStyle = colour(run.faultRows[0] === '' ? '--fail' : `--fault-${run.kinds[kind]?.colour ?? 0}`)
    context.globalAlpha = (sure ? 0.7 : 0.3) * Number(colour('--band'))
    context.fillRect(from, top, Math.max(1, to - from), layout.bottom - top)
  }
  context.globalAlpha = 1
}

/** Draws the faults in their rows. A bar is labelled if there is room in it. */
export function drawFaults({ context, run, layout, tools, x, colour }: Pen, { top }: Panel): void {
  context.fillStyle = colour('--soft')
  for (const [row, name] of run.faultRows.entries())
    context.fillText(tools.fitted(context, name, layout.left - 6), 0, top + 12 + row * 18)
  context.font = '11px system-ui, sans-serif'
  const bars = run.bands
    .map((band) => ({ ...band, from: Math.max(layout.left, x(band.fromNs)), to: Math.min(layout.right, x(band.toNs)) }))
    .filter(({ from, to }) => to >= layout.left && from <= layout.right)
  for (const { kind, row, sure, from, to } of bars) {
    context.fillStyle = colour(`--fault-${run.kinds[kind]?.colour ?? 0}`)
    context.globalAlpha = sure ? 1 : 0.3
    context.fillRect(from, top + row * 18, Math.max(2, to - from - 1), 15)
  }
  context.globalAlpha = 1
  const free = new Map<number, number>()
  for (const { kind, row, sure, label, damage, from, to } of bars) {
    if (from < (free.get(row) ?? 0) || to - from < 20) continue
    // If the row is already labelled with the kind of fault, a short bar shows only the nodes.
    const short = run.faultRows[row] === '' ? run.kinds[kind]?.name : /\((.*)\)$/.exec(label)?.[1]
    const names = [label, short ?? label]
    const texts = damage === undefined ? names : [...names.map((name) => `${name}: ${damage}`), damage, ...names]
    const text = texts.find((each) => context.measureText(each).width + 10 < to - from)
    if (text === undefined) continue
    free.set(row, to)
    context.fillStyle = colour(sure ? '--card' : '--text')
    context.fillText(text, from + 5, top + 11.5 + row * 18)
  }
}

/** Marks the start of each phase of the run. The names fit only above the lanes of operations, and not on the charts. */
export function drawPhases({ context, run, layout, x, colour }: Pen): void {
  const isNamed = layout.panels.at(-1)?.name === 'lanes'
  context.strokeStyle = colour('--context')
  context.fillStyle = colour('--soft')
  context.setLineDash([4, 3])
  context.lineWidth = 1
  let free = 0
  for (const { name, atNs } of run.phases) {
    const at = x(atNs)
    if (at < layout.left - 1 || at > layout.right + 1) continue
    context.beginPath()
    // If the previous phase's label reaches this far, start the vertical line lower so that it does not cross the label.
    context.moveTo(at, at < free ? 30 : isNamed ? 16 : 24)
    context.lineTo(at, layout.bottom)
    context.stroke()
    const width = context.measureText(name).width
    const place = at + 4 + width > layout.right ? at - 4 - width : at + 4
    if (place < free || !isNamed) continue
    context.fillText(name, place, 25)
    free = place + width + 6
  }
  context.setLineDash([])
}

/** Draws a scrollbar-like track that shows which part of the run is visible, and a marker where each anomaly's operations end. */
export function drawWholeRun({ context, run, view, layout, x, colour }: Pen): void {
  const { left, right, panels } = layout
  const along = (timeNs: number) => left + (timeNs / run.endNs) * (right - left)
  context.fillStyle = colour('--grid')
  context.fillRect(left, 2, right - left, 4)
  context.fillStyle = colour('--soft')
  if (view.toNs - view.fromNs < run.endNs)
    context.fillRect(Math.min(right - 4, along(view.fromNs)), 2, Math.max(4, along(view.toNs) - along(view.fromNs)), 4)
  context.fillStyle = colour('--witness')
  const top = panels.at(-1)?.top ?? 0
  let free = 0
  for (const { atNs, label } of run.witnesses) {
    const at = x(atNs)
    if (at < left - 1 || at > right + 1) continue
    context.beginPath()
    context.moveTo(at - 4, top - 4)
    context.lineTo(at + 4, top - 4)
    context.lineTo(at, top + 3)
    context.fill()
    if (label === undefined) continue
    context.fillRect(at - 0.75, 8, 1.5, layout.bottom - 8)
    const { width } = context.measureText(label)
    const place = Math.max(0, at + 7 + width > right ? at - 7 - width : at + 7)
    if (place < free) continue
    context.fillText(label, place, top - 7)
    free = place + width + 6
  }
}

export function drawTitle({ context, colour }: Pen, { name, title, top }: Panel): void {
  context.font = '600 12px system-ui, sans-serif'
  context.fillStyle = colour('--text')
  context.fillText(title, 0, top - (['faults', 'leaders', 'lanes'].includes(name) ? 7 : 11))
  context.font = '12px system-ui, sans-serif'
}

export function drawTimeAxis({ context, run, view, layout, tools, x, colour }: Pen): void {
  const unitNs = run.hasTimes ? 1e9 : 1000
  const [from, to] = [view.fromNs / unitNs, view.toNs / unitNs]
  const most = Math.max(3, Math.floor((layout.right - layout.left) / 90))
  const { at, decimals } = tools.ticks(from, to, run.hasTimes ? most : Math.min(most, to - from))
  context.strokeStyle = colour('--line')
  context.fillStyle = colour('--soft')
  context.lineWidth = 1
  context.beginPath()
  context.moveTo(layout.left, layout.bottom)
  context.lineTo(layout.right, layout.bottom)
  for (const tick of at) {
    context.moveTo(x(tick * unitNs), layout.bottom)
    context.lineTo(x(tick * unitNs), layout.bottom + 5)
  }
  context.stroke()
  let free = 0
  for (const tick of at) {
    const line = run.events?.[Math.round(tick)]
    if (run.events !== undefined && !line) continue
    const event = line ? `line ${line}` : `event ${tools.count(Math.round(tick))}`
    const text = run.hasTimes ? `${tick.toFixed(decimals)} s` : event
    const { width } = context.measureText(text)
    const place = Math.min(layout.right - width, x(tick * unitNs) - width / 2)
    if (place < free) continue
    context.fillText(text, place, layout.bottom + 18)
    free = place + width + 8
  }
}

/** Draws a panel's labelled grid lines. Later drawing is clipped to its plot until the caller restores the context. */
export function drawScale(
  { context, layout, colour }: Pen,
  panel: Panel,
  marks: readonly { readonly y: number; readonly label: string }[],
): void {
  context.font = '11px system-ui, sans-serif'
  context.fillStyle = colour('--soft')
  context.strokeStyle = colour('--grid')
  context.lineWidth = 1
  context.textAlign = 'right'
  context.beginPath()
  for (const { y, label } of marks) {
    context.moveTo(layout.left, Math.round(y) + 0.5)
    context.lineTo(layout.right, Math.round(y) + 0.5)
    context.fillText(label, layout.left - 6, y + 4)
  }
  context.stroke()
  context.textAlign = 'left'
  context.beginPath()
  context.rect(layout.left, panel.top - 2, layout.right - layout.left, panel.height + 4)
  context.clip()
}
