/** Draws the operations in one lane for each process, with the witness and the order that the checker found. */
import type { Panel, Pen } from './layout.ts'
import type { PageOp, PageOrder, Shown, Witness } from './operations.ts'

/** What the reader has selected. `chosen` is the operation under the pointer, or else the one that was clicked. */
export type Selection = {
  readonly shown: Shown
  readonly witness: Witness | undefined
  readonly chosen: PageOp | undefined
  readonly atNs: number
}

type Row = { readonly top: number; readonly height: number }
type Badge = { readonly text: string; readonly at: number; readonly startNs: number }

export function drawLanes(pen: Pen, panel: Panel, selection: Selection): void {
  const { context, view, layout, tools, colour } = pen
  const { shown, witness, chosen } = selection
  const pitch = panel.height / Math.max(1, shown.lanes.length)
  const height = Math.max(1, Math.min(16, pitch - 2, Math.round(pitch * 0.7)))
  const rowOf = (lane: number): Row => ({ top: Math.round(panel.top + lane * pitch + (pitch - height) / 2), height })
  const visible = shown.lanes.map((lane) =>
    lane.slice(
      tools.countBefore(lane, ({ endNs }) => endNs < view.fromNs),
      tools.countBefore(lane, ({ startNs }) => startNs <= view.toNs),
    ),
  )
  drawLaneNames(pen, selection, rowOf, pitch)
  context.beginPath()
  // The last operations of a run lie at the very end of the axis, so their marks need a margin.
  context.rect(layout.left - 3, panel.top, layout.width, panel.height + 3)
  context.clip()
  const total = visible.reduce((sum, lane) => sum + lane.length, 0)
  const marked = new Set(witness?.operations)
  for (const [i, lane] of visible.entries()) {
    if (total > 1500) drawCrowd(pen, lane, rowOf(i))
    else for (const operation of lane) drawBar(pen, operation, rowOf(i), marked.has(operation))
  }
  const order = chosen?.order ?? shown.order
  if (order !== undefined) drawOrder(pen, order, rowOf)
  for (const [i, lane] of visible.entries()) {
    const badges = badgesOf(pen, witness, i)
    if (total <= 500 && height >= 13) drawLabels(pen, lane, rowOf(i), marked, badges, total <= 200)
    drawWitnessNumbers(pen, badges, rowOf(i), pitch)
  }
  if (chosen === undefined || chosen.lane === -1) return
  const [left, width] = extentOf(pen, chosen)
  context.strokeStyle = colour('--text')
  context.lineWidth = 1.5
  context.strokeRect(left - 2, rowOf(chosen.lane).top - 2, width + 4, height + 4)
}

/** A lane that several processes share has the name of the one that runs at the cursor. */
export function drawLaneNames(
  { context, view, layout, tools, colour }: Pen,
  { shown, atNs }: Selection,
  rowOf: (lane: number) => Row,
  pitch: number,
): void {
  const now = Math.min(view.toNs, Math.max(view.fromNs, atNs))
  let free = 0
  for (const [i, lane] of shown.lanes.entries()) {
    const middle = rowOf(i).top + rowOf(i).height / 2
    context.fillStyle = colour('--grid')
    if (pitch >= 6) context.fillRect(layout.left, Math.floor(middle), layout.right - layout.left, 1)
    const { process, node, caller } = lane[
      Math.max(0, tools.countBefore(lane, ({ startNs }) => startNs <= now) - 1)
    ] as PageOp
    context.fillStyle = colour('--soft')
    const name = layout.left > 80 && /^\d{1,4}$/.test(String(process)) ? `process ${process}` : String(process)
    // If the lanes are too thin to label each, only the first lane of each node or caller gets a label.
    const above = shown.lanes[i - 1]?.[0]
    const isFirst = (caller ? caller !== above?.caller : node !== '' && node !== above?.node) && middle >= free
    if (pitch < 13 && !isFirst) continue
    const label = node === '' ? name : pitch < 13 || process === '' ? node : `${node} · ${process}`
    context.fillText(tools.fitted(context, label, layout.left - 6), 0, middle + 4)
    free = middle + 13
  }
}

/** Returns the left edge and the width of a bar. Far outside the plot it is cut, where coordinates lose precision. */
export function extentOf({ layout, x }: Pen, { startNs, endNs }: PageOp): readonly [number, number] {
  const left = Math.max(layout.left - 20, x(startNs))
  return [left, Math.max(0, Math.min(layout.right + 20, Math.max(x(startNs) + 3, x(endNs))) - left)]
}

export function outcomeColour({ colour }: Pen, outcome: string): string {
  return colour(outcome === 'unknown' ? '--info' : `--${outcome}`)
}

export function damageSuffix({ damages }: PageOp): string {
  return damages.map((damage) => ` ✗ ${damage}`).join('')
}

/** Draws operations that are too many to tell apart. Those that touch become one rectangle, which is much quicker. */
export function drawCrowd(pen: Pen, lane: readonly PageOp[], { top, height }: Row): void {
  const { context, view, layout } = pen
  const perNs = (layout.right - layout.left) / (view.toNs - view.fromNs)
  const zero = layout.left - view.fromNs * perNs
  /** For each outcome, the left and the right edge of each of its rectangles. The damage comes last, so that nothing covers it. */
  const edges = new Map(['ok', 'fail', 'unknown', 'duplicated', 'stale', 'lost'].map((outcome) => [outcome, [0, 0]]))
  for (const { outcome, damages, startNs, endNs } of lane) {
    const own = edges.get(damages[0] ?? outcome) as number[]
    const left = Math.max(0, Math.floor(zero + startNs * perNs))
    const right = Math.max(
      left + (damages.length > 0 ? 2 : 1),
      Math.round(Math.min(layout.width, zero + endNs * perNs)),
    )
    const last = own[own.length - 1] as number
    if (left > last) own.push(left, right)
    else if (right > last) own[own.length - 1] = right
  }
  for (const [outcome, own] of edges) {
    context.fillStyle = outcomeColour(pen, outcome)
    context.globalAlpha = outcome === 'ok' ? 0.55 : outcome === 'fail' || outcome === 'unknown' ? 0.8 : 1
    for (let i = 0; i < own.length; i += 2)
      context.fillRect(own[i] as number, top, (own[i + 1] as number) - (own[i] as number), height)
  }
  context.globalAlpha = 1
}

export function drawBar(pen: Pen, operation: PageOp, { top, height }: Row, isMarked: boolean): void {
  const { context, colour } = pen
  const [left, width] = extentOf(pen, operation)
  const [damage] = operation.damages
  const tone = isMarked && !damage ? colour('--witness') : outcomeColour(pen, damage ?? operation.outcome)
  context.fillStyle = colour('--card')
  context.fillRect(left, top, width, height)
  context.fillStyle = tone
  context.globalAlpha = width < 6 ? (isMarked || damage ? 1 : 0.7) : damage ? 0.35 : 0.2
  context.fillRect(left, top, width, height)
  context.globalAlpha = 1
  if (width < 6) return
  context.strokeStyle = tone
  context.lineWidth = 1
  context.setLineDash(operation.outcome === 'unknown' ? [4, 3] : [])
  context.strokeRect(Math.round(left) + 0.5, top + 0.5, Math.round(width) - 1, height - 1)
  context.setLineDash([])
}

/** Writes each operation into its bar, or else behind it if the lanes are sparse and there is room. */
export function drawLabels(
  pen: Pen,
  lane: readonly PageOp[],
  { top, height }: Row,
  marked: ReadonlySet<PageOp>,
  badges: readonly Badge[],
  isSparse: boolean,
): void {
  const { context, layout, tools, x, colour } = pen
  context.font = '11px system-ui, sans-serif'
  for (const [i, operation] of lane.entries()) {
    const next = lane[i + 1]
    const nextBadge = badges.find(({ startNs }) => startNs > operation.startNs)?.at ?? Infinity
    const limit = Math.min(nextBadge - 13, next === undefined ? layout.width - 1 : x(next.startNs) - 8)
    const left = Math.max(layout.left + (marked.has(operation) ? 18 : 0), x(operation.startNs)) + 5
    const right = Math.min(layout.right, x(operation.endNs))
    const behind = Math.max(left, right + 5) + (marked.has(operation) ? 2 : 0)
    if (limit - left < 30) continue
    const answered = `${operation.asked} → ${operation.result}`
    const whole = answered + damageSuffix(operation)
    const short = [answered.replace(/ \([^(]*\)$/, ''), operation.asked].map((text) => text + damageSuffix(operation))
    const name = operation.asked.replace(/ .*/, '')
    const fitting = (texts: readonly string[], room: number) =>
      texts.find((text) => text.length * 3 < room && context.measureText(text).width <= room)
    const room = Math.min(right - 3, limit + 5) - left
    const inside =
      fitting([whole, ...short], room) ?? (room > 110 ? tools.fitted(context, whole, room) : fitting([name], room))
    const isMarked = marked.has(operation)
    const text =
      inside ??
      (isSparse || isMarked ? fitting([...(isMarked ? [whole] : []), ...short, name], limit - behind) : undefined)
    if (text === undefined) continue
    context.fillStyle = colour(isMarked ? '--invalid' : inside === undefined ? '--soft' : '--text')
    context.strokeStyle = colour('--card')
    context.lineWidth = 4
    if (inside === undefined) context.strokeText(text, behind, top + height / 2 + 4)
    context.fillText(text, inside === undefined ? behind : left, top + height / 2 + 4)
  }
}

/** Joins the linearization points in their order. A red line leads on to the operation that no order explains. */
export function drawOrder(pen: Pen, { operations, failed }: PageOrder, rowOf: (lane: number) => Row): void {
  const { context, view, tools, x, colour } = pen
  const first = tools.countBefore(operations, ({ atNs }) => atNs < view.fromNs)
  const end = tools.countBefore(operations, ({ atNs }) => atNs <= view.toNs)
  const y = ({ lane }: PageOp) => rowOf(lane).top + rowOf(lane).height
  const near =
    end - first > 600 ? [] : operations.slice(Math.max(0, first - 1), end + 1).filter(({ lane }) => lane !== -1)
  context.strokeStyle = colour('--text')
  context.fillStyle = colour('--text')
  context.lineWidth = 1
  context.globalAlpha = near.length > 40 ? 0.18 : 0.4
  context.beginPath()
  for (const operation of near) context.lineTo(x(operation.atNs), y(operation))
  context.stroke()
  context.globalAlpha = 1
  for (const operation of near) {
    context.beginPath()
    context.arc(x(operation.atNs), y(operation), near.length > 40 ? 1.75 : 2.75, 0, 7)
    context.fill()
  }
  if (failed === undefined || failed.lane === -1) return
  const [at, last] = [x(failed.atNs), operations.at(-1)]
  context.strokeStyle = colour('--witness')
  context.lineWidth = 1.5
  context.setLineDash([5, 3])
  context.beginPath()
  // The line to the failing operation runs along the edge of a lane, where it crosses no label.
  if (last !== undefined && last.lane !== -1)
    for (const corner of [x(last.atNs), at]) context.lineTo(Math.max(-1e4, Math.min(1e4, corner)), y(last) + 1)
  context.lineTo(Math.max(-1e4, Math.min(1e4, at)), y(failed))
  context.stroke()
  context.setLineDash([])
  context.lineWidth = 2
  context.beginPath()
  for (const side of [-4, 4]) {
    context.moveTo(at - 4, y(failed) - side)
    context.lineTo(at + 4, y(failed) + side)
  }
  context.stroke()
}

/**
 * Places the numbers of a lane's operations that prove an anomaly. If bars are close together, only the last has a
 * label, so its number stays beside it and earlier ones move left. A number that has no room nearby is left out.
 */
export function badgesOf({ view, layout, x }: Pen, witness: Witness | undefined, lane: number): readonly Badge[] {
  const badges: Badge[] = []
  for (const [i, { lane: own, startNs, endNs }] of [...(witness?.operations ?? []).entries()].reverse()) {
    if (own !== lane || startNs > view.toNs || endNs < view.fromNs) continue
    const beside = Math.max(layout.left + 9, x(startNs) - 11)
    const at = Math.min(beside, (badges[0]?.at ?? Infinity) - 17)
    if (at >= Math.max(layout.left + 9, beside - 35)) badges.unshift({ text: String(i + 1), at, startNs })
  }
  return badges
}

export function drawWitnessNumbers(
  { context, colour }: Pen,
  badges: readonly Badge[],
  { top, height }: Row,
  pitch: number,
): void {
  context.font = 'bold 10px system-ui, sans-serif'
  context.textAlign = 'center'
  for (const { text, at } of badges) {
    context.fillStyle = colour('--witness')
    context.beginPath()
    context.arc(at, top + height / 2, pitch >= 13 ? 8 : 3, 0, 7)
    context.fill()
    context.fillStyle = colour('--on-badge')
    if (pitch >= 13) context.fillText(text, at, top + height / 2 + 3.5)
  }
  context.textAlign = 'left'
}
