/**
 * Handles the mouse, fingers, keys and buttons of the timeline. A drag zooms to the selected time range. With Shift or a
 * finger, it pans instead, and two fingers zoom. A click pins the cursor and chooses the operation under it.
 */
import type { Gesture, Page, Part } from './dom.ts'
import type { PageOp } from './operations.ts'
import type { BrowserParts, Charts } from './start.ts'

export function onGestures(page: Page, charts: Charts, parts: BrowserParts): void {
  for (const id of ['lanes', 'charts']) {
    const box = page.getElementById(id)
    if (box === null) continue
    onKeys(page, box, charts, parts)
    onWheel(page, box, charts, parts)
    onDrag(box, page.getElementById(`${id}-range`) as Part, charts, parts)
  }
  onButtons(page, charts, parts)
}

/** Converts a pointer's x coordinate to a time, given the time range `view` that the chart shows. */
export function timeAt(box: Part, { layout }: Charts, view: Charts['view'], clientX: number): number {
  const share = (clientX - box.getBoundingClientRect().left - layout.left) / (layout.right - layout.left)
  return view.fromNs + Math.min(1, Math.max(0, share)) * (view.toNs - view.fromNs)
}

/** Returns the operation that is nearest to the pointer in its lane, if it is within a few pixels. */
export function operationAt(box: Part, charts: Charts, gesture: Gesture, parts: BrowserParts): PageOp | undefined {
  const { layout, view, shown } = charts
  const panel = layout.panels.at(-1)
  if (box.id !== 'lanes' || panel === undefined) return undefined
  const y = gesture.clientY - box.getBoundingClientRect().top - panel.top
  const lane = shown.lanes[Math.floor((y / panel.height) * shown.lanes.length)] ?? []
  const atNs = timeAt(box, charts, view, gesture.clientX)
  const reachNs =
    ((gesture.pointerType === 'touch' ? 24 : 10) * (view.toNs - view.fromNs)) / (layout.right - layout.left)
  const distance = ({ startNs, endNs }: PageOp) => Math.max(0, startNs - atNs, atNs - endNs)
  const next = parts.countBefore(lane, ({ startNs }) => startNs <= atNs)
  const near = lane.slice(Math.max(0, next - 1), next + 1).filter((operation) => distance(operation) <= reachNs)
  return near.sort((a, b) => distance(a) - distance(b))[0]
}

export function onDrag(box: Part, range: Part, charts: Charts, parts: BrowserParts): void {
  /** For each pointer that is down, its position when the drag began and its position now. */
  const pointers = new Map<number, { from: number; to: number }>()
  let [view, moves, isClick] = [charts.view, false, false]
  const at = (clientX: number) => timeAt(box, charts, view, clientX)
  const begin = () => {
    view = charts.view
    for (const pointer of pointers.values()) pointer.from = pointer.to
  }
  box.addEventListener('pointerdown', (gesture) => {
    if (gesture.button !== 0) return
    box.setPointerCapture(gesture.pointerId)
    box.focus({ preventScroll: true })
    pointers.set(gesture.pointerId, { from: gesture.clientX, to: gesture.clientX })
    moves = gesture.shiftKey || gesture.pointerType === 'touch'
    isClick = pointers.size === 1
    begin()
  })
  box.addEventListener('pointermove', (gesture) => {
    const pointer = pointers.get(gesture.pointerId)
    if (pointer === undefined)
      return charts.show(
        charts.view,
        timeAt(box, charts, charts.view, gesture.clientX),
        operationAt(box, charts, gesture, parts),
      )
    pointer.to = gesture.clientX
    isClick &&= Math.abs(pointer.to - pointer.from) < 5
    if (isClick) return
    if (moves) charts.show(dragged(box, charts, view, [...pointers.values()], parts), charts.atNs)
    else showRange(box, range, charts, pointer.from, pointer.to)
  })
  const release = (gesture: Gesture) => {
    range.hidden = true
    pointers.delete(gesture.pointerId)
    begin()
  }
  box.addEventListener('pointerup', (gesture) => {
    const pointer = pointers.get(gesture.pointerId)
    if (pointer === undefined) return
    const [from, to] = [at(pointer.from), at(pointer.to)]
    if (isClick) charts.pin(view, to, operationAt(box, charts, gesture, parts))
    else if (!moves && from !== to)
      charts.pin(parts.held(Math.min(from, to), Math.max(from, to), charts.run.endNs), (from + to) / 2, charts.chosen)
    release(gesture)
  })
  box.addEventListener('pointercancel', release)
  box.addEventListener('pointerleave', () => charts.show(charts.view, charts.pinnedNs))
  box.addEventListener('dblclick', () => charts.show({ fromNs: 0, toNs: charts.run.endNs }, charts.atNs))
}

/** Pans and zooms `view` for a drag or pinch, so that each pointer stays over the point in time that it first touched. */
export function dragged(
  box: Part,
  charts: Charts,
  view: Charts['view'],
  [first, second = first]: readonly { readonly from: number; readonly to: number }[],
  parts: BrowserParts,
): Charts['view'] {
  if (first === undefined || second === undefined) return view
  const { layout, run } = charts
  const factor = Math.max(20, Math.abs(first.from - second.from)) / Math.max(20, Math.abs(first.to - second.to))
  const zoomed = parts.zoomed(view, timeAt(box, charts, view, (first.from + second.from) / 2), factor, run.endNs)
  const pixels = (first.from + second.from - first.to - second.to) / 2
  return parts.panned(zoomed, (pixels * (zoomed.toNs - zoomed.fromNs)) / (layout.right - layout.left), run.endNs)
}

export function showRange(box: Part, range: Part, { layout }: Charts, fromX: number, toX: number): void {
  const { left } = box.getBoundingClientRect()
  const inside = (x: number) => Math.min(layout.right, Math.max(layout.left, x - left))
  const [start, end] = [Math.min(inside(fromX), inside(toX)), Math.max(inside(fromX), inside(toX))]
  range.hidden = false
  range.style.transform = `translateX(${start}px)`
  range.style.width = `${end - start}px`
  range.style.height = '100%'
}

export function onKeys(page: Page, box: Part, charts: Charts, parts: BrowserParts): void {
  box.addEventListener('keydown', (gesture) => {
    if (gesture.ctrlKey || gesture.metaKey || gesture.altKey) return
    const { run, view, layout, atNs, chosen } = charts
    const binNs = run.hasTimes ? parts.levelFor(run, view, layout.right - layout.left).binNs : 1000
    const next = parts.pressed(
      gesture.key,
      gesture.shiftKey,
      view,
      atNs,
      Math.min(binNs, (view.toNs - view.fromNs) / 20),
      run.endNs,
    )
    if (next !== undefined) charts.pin(next.view, next.atNs, next.atNs === atNs ? chosen : undefined)
    else if (gesture.key === 'n' || gesture.key === 'p') parts.stepBy(charts, gesture.key === 'n' ? 1 : -1, parts)
    else if (gesture.key === 'k')
      parts.showKey(page, charts, parts.filterOf(page).key === '' ? (chosen?.keys[0] ?? '') : '')
    else return
    gesture.preventDefault()
  })
}

/** The wheel zooms or pans only if the box has the focus or Ctrl or Meta is held. Otherwise it scrolls the page. */
export function onWheel(page: Page, box: Part, charts: Charts, parts: BrowserParts): void {
  const turned = (gesture: Gesture) => {
    if (page.activeElement !== box && !gesture.ctrlKey && !gesture.metaKey) return
    gesture.preventDefault()
    const { run, view } = charts
    const at = timeAt(box, charts, view, gesture.clientX)
    const isSideways = Math.abs(gesture.deltaX) > Math.abs(gesture.deltaY)
    const byNs = (gesture.deltaX / (charts.layout.right - charts.layout.left)) * (view.toNs - view.fromNs)
    const factor = Math.exp(Math.max(-100, Math.min(100, gesture.deltaY)) / 250)
    charts.show(isSideways ? parts.panned(view, byNs, run.endNs) : parts.zoomed(view, at, factor, run.endNs), at)
  }
  box.addEventListener('wheel', turned, { passive: false })
}

/** A button names its action in `data-press`, usually as the equivalent key. It zooms around the cursor if that is in view. */
export function onButtons(page: Page, charts: Charts, parts: BrowserParts): void {
  const { endNs } = charts.run
  for (const button of page.querySelectorAll('[data-press]')) {
    button.addEventListener('click', () => {
      const { view, atNs } = charts
      const centre = view.fromNs < atNs && atNs < view.toNs ? atNs : (view.fromNs + view.toNs) / 2
      const action = button.dataset['press'] ?? ''
      const byNs = ((view.toNs - view.fromNs) / 3) * (action === 'left' ? -1 : 1)
      const next =
        action === 'left' || action === 'right'
          ? parts.panned(view, byNs, endNs)
          : parts.pressed(action, false, view, centre, 1, endNs)?.view
      charts.show(next ?? view, atNs)
    })
  }
}
