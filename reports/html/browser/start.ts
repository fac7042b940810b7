/**
 * Makes the page interactive. It sets up the views, the copy buttons and the timeline, whose lanes, charts and log lines
 * share one visible range and one cursor. Without this script the page shows static charts.
 */
import type { ChartData } from '../charts/chart-data.ts'
import type { Run } from './decode.ts'
import type { Browser, Canvas, Page, Part } from './dom.ts'
import type { DrawParts } from './draw.ts'
import type { Layout } from './layout.ts'
import type { Zoom } from './moves.ts'
import type { Operations, PageOp, Shown, Witness } from './operations.ts'

export type BrowserParts = DrawParts &
  typeof import('./address.ts') &
  typeof import('./choosing.ts') &
  typeof import('./commands.ts') &
  typeof import('./decode.ts') &
  typeof import('./draw.ts') &
  typeof import('./inspector.ts') &
  typeof import('./moves.ts') &
  typeof import('./navigation.ts') &
  typeof import('./operations.ts') &
  typeof import('./pointing.ts') &
  typeof import('./reading.ts')

/** The current state of the timeline, with the functions that change it at the next animation frame. */
export type Charts = {
  readonly run: Run
  readonly operations: Operations
  shown: Shown
  /** The counterexample whose operations are highlighted in the timeline. */
  witness: Witness | undefined
  view: Zoom
  /** The layout of the lanes. The charts below them have the same left and right edges. */
  layout: Layout
  /** The time under the cursor. It returns to `pinnedNs` when the pointer leaves. */
  atNs: number
  pinnedNs: number
  chosen: PageOp | undefined
  pointed: PageOp | undefined
  show(view: Zoom, atNs: number, pointed?: PageOp): void
  pin(view: Zoom, atNs: number, chosen?: PageOp): void
  /** Pins the cursor to an operation, and pans to it if necessary. */
  choose(operation: PageOp | undefined): void
  refilter(): void
}

export function start(page: Page, browser: Browser, parts: BrowserParts): void {
  page.documentElement.classList.add('scripted')
  parts.startCommands(page, browser)
  // The operations are unpacked only when the timeline is first shown, so that the verdict does not wait for them.
  let started: Promise<Charts> | undefined
  const timeline = () => {
    started ??= startTimeline(page, browser, parts)
    return started
  }
  const options = [...page.querySelectorAll('[data-witness]')]
  for (const link of page.querySelectorAll('[data-show-witness]')) {
    const option = options.find(({ dataset }) => dataset['witness'] === link.dataset['showWitness'])
    link.hidden = option === undefined
    link.addEventListener('click', async () => {
      const charts = await timeline()
      ;(page.getElementById('timeline-witness') as Part).value = option?.value ?? ''
      parts.showWitness(page, charts, parts)
      browser.requestAnimationFrame(() => page.getElementById('lanes')?.focus({ preventScroll: true }))
    })
  }
  parts.startNavigation(page, browser, () => {
    const { hash } = browser.location
    if (page.getElementById('lanes')?.closest('[hidden]') !== null) return
    void timeline().then((charts) =>
      hash.startsWith('#timeline?')
        ? parts.showAddress(page, charts, hash, parts)
        : charts.show(charts.view, charts.atNs),
    )
  })
  browser.requestAnimationFrame(() =>
    browser.requestAnimationFrame(() => page.documentElement.classList.add('painted')),
  )
}

export async function startTimeline(page: Page, browser: Browser, parts: BrowserParts): Promise<Charts> {
  const data = JSON.parse((page.getElementById('chart-data') as Part).textContent) as ChartData
  const packed = parts.bytesOf(page.getElementById('timeline-data')?.dataset['packed'] ?? '')
  const operations = await parts.unpackOperations(packed, data.endNs)
  const run = { ...parts.decodeRun(data), events: operations.events }
  const [witness] = operations.witnesses
  const atNs = parts.firstMoment(operations)
  let isWaiting = false
  const redraw = () => {
    if (isWaiting) return
    isWaiting = true
    browser.requestAnimationFrame(() => {
      isWaiting = false
      draw()
      keepAddress()
    })
  }
  const charts: Charts = {
    ...{ run, operations, witness, atNs, pinnedNs: atNs, chosen: undefined, pointed: undefined },
    shown: parts.shownBy(operations.all, parts.filterOf(page)),
    view: { fromNs: 0, toNs: run.endNs },
    layout: parts.layoutOf(run, 800, 1),
    show: (view, at, pointed) => {
      Object.assign(charts, { view, atNs: at, pointed })
      redraw()
    },
    pin: (view, at, chosen) => {
      Object.assign(charts, { pinnedNs: at, chosen })
      charts.show(view, at)
    },
    choose: (operation) =>
      operation && charts.pin(parts.following(charts.view, operation.atNs, run.endNs), operation.atNs, operation),
    refilter: () => {
      charts.shown = parts.shownBy(operations.all, parts.filterOf(page))
      charts.pin(charts.view, charts.pinnedNs, charts.chosen?.lane === -1 ? undefined : charts.chosen)
    },
  }
  const draw = painter(page, browser, charts, parts)
  const keepAddress = parts.addressKeeper(page, browser, charts, parts)
  parts.onChoices(page, charts, parts)
  parts.onGestures(page, charts, parts)
  browser.addEventListener('resize', redraw)
  browser.matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw)
  return charts
}

/** Returns the function that draws one frame of the lanes, the charts and the panel beside them. */
export function painter(page: Page, browser: Browser, charts: Charts, parts: BrowserParts): () => void {
  const sheet = { canvas: page.createElement('canvas'), pixels: undefined }
  const styles = browser.getComputedStyle(page.documentElement)
  const inspect = parts.startInspector(page, charts, parts)
  return () => {
    const { run, view, shown, witness, atNs } = charts
    const width = (page.getElementById('lanes') as Part).clientWidth
    if (width === 0) return
    const colours = new Map<string, string>()
    const colour = (name: string) => {
      const known = colours.get(name) ?? styles.getPropertyValue(name).trim()
      colours.set(name, known)
      return known
    }
    const selection = { shown, witness, atNs, chosen: charts.pointed ?? charts.chosen }
    charts.layout = parts.layoutOf(run, width, shown.lanes.length)
    const { left, right } = charts.layout
    const x = left + ((atNs - view.fromNs) / (view.toNs - view.fromNs)) * (right - left)
    for (const [id, layout] of Object.entries({ lanes: charts.layout, charts: parts.layoutOf(run, width) })) {
      const [canvas, cursor] = [page.getElementById(`${id}-canvas`) as Canvas, page.getElementById(`${id}-cursor`)]
      if (cursor === null) continue
      parts.drawCharts(canvas, { sheet, run, view, layout, selection, ratio: browser.devicePixelRatio, colour }, parts)
      cursor.hidden = atNs === 0 || x < left - 1 || x > right + 1
      cursor.style.transform = `translateX(${Math.round(x)}px)`
      cursor.style.height = `${layout.bottom}px`
    }
    const reading = run.hasTimes ? parts.readingAt(run, parts.levelFor(run, view, right - left), atNs, parts) : ''
    parts.setText(page.getElementById('charts-reading') as Part, reading)
    inspect()
  }
}
