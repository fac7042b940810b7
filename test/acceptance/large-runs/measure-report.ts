/**
 * Measures the HTML report of a large synthetic run with a thousand faults and a witness: the time to build it, its
 * size, its first paint in Chromium, the time to open the timeline, and the time of a redraw while zooming. Prints one line of JSON, which includes
 * the machine's load because load affects these times.
 * Usage: node --conditions=ordeal-source measure-report.ts [OPERATIONS]
 */

import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { loadavg, tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { htmlReport } from '../../../reports/html/page.ts'
import { median, rounded } from '../../bench/numbers.ts'
import { BROWSER, launchBrowser } from '../../support/chromium.ts'
import { largeRun } from '../../support/sample-run.ts'

const LOADS = 9
const REDRAWS = 120

async function measure(operations) {
  if (BROWSER !== undefined) throw new Error(BROWSER)
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-report-'))
  const browser = await launchBrowser()
  try {
    const { record, history } = largeRun(operations)
    const begun = performance.now()
    const text = htmlReport(record, history)
    const madeMs = performance.now() - begun
    const file = join(folder, 'report.html')
    writeFileSync(file, text)
    const paints = []
    const opened = []
    for (let i = 0; i < LOADS; i++) {
      const { ms, cpuMs } = await firstPaint(browser, file)
      paints.push(ms)
      opened.push(cpuMs)
    }
    const { redraws, cpuMs, timelineMs } = await redrawsOf(browser, file)
    return {
      operations,
      bytes: statSync(file).size,
      madeMs: Math.round(madeMs),
      firstPaintMs: { least: Math.round(at(paints, 0)), median: Math.round(median(paints)) },
      // This is the CPU time of the page's main thread while it loads, which hardly depends on other load.
      openCpuMs: Math.round(median(opened)),
      timelineMs: Math.round(timelineMs),
      redrawMs: {
        least: rounded(at(redraws, 0), 1),
        median: rounded(median(redraws), 1),
        p95: rounded(at(redraws, 0.95), 1),
      },
      // This is the CPU time of the page's main thread for one redraw, including the handling of the event.
      redrawCpuMs: rounded(cpuMs, 1),
      load: Math.round(loadavg()[0] * 10) / 10,
    }
  } finally {
    await browser.close()
    rmSync(folder, { recursive: true })
  }
}

/** Measures the time from the start of navigation to the first contentful paint, as the browser reports it. */
async function firstPaint(browser, file) {
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } })
  const session = await page.context().newCDPSession(page)
  await session.send('Performance.enable', { timeDomain: 'threadTicks' })
  await page.goto(pathToFileURL(file).href)
  const ms = await page.evaluate(
    () =>
      new Promise((resolve) => {
        const first = (list) =>
          list.find(({ name }) => name === 'first-contentful-paint') && resolve(list.at(-1).startTime)
        new PerformanceObserver((seen) => first(seen.getEntries())).observe({ type: 'paint', buffered: true })
      }),
  )
  const cpuMs = await busyMs(session)
  await page.close()
  return { ms, cpuMs }
}

/** Zooms in and out with the mouse wheel, and times the frame that follows each step. */
async function redrawsOf(browser, file) {
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } })
  await page.addInitScript(() => {
    const frame = window.requestAnimationFrame.bind(window)
    window.redraws = []
    window.requestAnimationFrame = (draw) =>
      frame((time) => {
        const begun = performance.now()
        draw(time)
        // Reading a pixel forces the browser to finish the pending drawing.
        for (const canvas of document.querySelectorAll('canvas')) canvas.getContext('2d').getImageData(0, 0, 1, 1)
        window.drawnAt ??= document.getElementById('lanes-canvas').width > 300 ? performance.now() : undefined
        window.redraws.push(performance.now() - begun)
      })
  })
  await page.goto(pathToFileURL(file).href)
  const askedAt = await page.evaluate(() => {
    location.hash = 'timeline'
    return performance.now()
  })
  await page.waitForFunction(() => window.drawnAt)
  const timelineMs = (await page.evaluate(() => window.drawnAt)) - askedAt
  const box = await page.locator('#lanes').boundingBox()
  await page.locator('#lanes').focus()
  await page.mouse.move(box.x + box.width * 0.6, box.y + 60)
  const session = await page.context().newCDPSession(page)
  await session.send('Performance.enable', { timeDomain: 'threadTicks' })
  await page.evaluate(() => window.redraws.splice(0))
  const before = await busyMs(session)
  for (let i = 0; i < REDRAWS; i++) {
    await page.mouse.wheel(0, i % 40 < 20 ? -60 : 60)
    await page.waitForFunction((drawn) => window.redraws.length > drawn, i, { timeout: 5000, polling: 20 })
  }
  const cpuMs = (await busyMs(session)) - before
  const redraws = await page.evaluate(() => window.redraws)
  await page.close()
  return { redraws, cpuMs: cpuMs / redraws.length, timelineMs }
}

/** Returns how many milliseconds the page's main thread has been busy so far. */
async function busyMs(session) {
  const { metrics } = await session.send('Performance.getMetrics')
  return metrics.find(({ name }) => name === 'TaskDuration').value * 1000
}

/** Returns the percentile `share` (0 to 1) of the numbers, by the nearest-rank method. */
function at(numbers, share) {
  const sorted = [...numbers].sort((a, b) => a - b)
  return sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)]
}

const [operations = '100000'] = process.argv.slice(2)
console.log(JSON.stringify(await measure(Number(operations))))
