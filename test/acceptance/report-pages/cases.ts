/**
 * Opens every page of pages.ts in Chromium, on a desktop and a phone and in both themes, and audits each of its views.
 * Then it measures the report of 100 000 operations. REPORT_PAGES keeps only the pages whose names contain its text,
 * and skips the measurement, so that such a trial does not meet the target.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { BROWSER, launchBrowser } from '../../support/chromium.ts'
import { axeProblems, keyboardProblems, layoutProblems, recordCanvasTexts } from '../../support/page-audit.ts'
import { runScript } from '../support/script-case.ts'
import { PAGES } from './pages.ts'

const FIRST_PAINT_MS = 1000
const REDRAW_MS = 50
const SETTINGS = [1280, 390].flatMap((width) => ['light', 'dark'].map((colorScheme) => ({ width, colorScheme })))

async function reportPages(folder) {
  if (BROWSER !== undefined) throw new Error(BROWSER)
  const only = process.env.REPORT_PAGES
  const pages = Object.entries(PAGES).filter(([name]) => name.includes(only ?? ''))
  const problems = []
  let screens = 0
  const browser = await launchBrowser()
  try {
    const tab = await browser.newPage()
    await recordCanvasTexts(tab)
    tab.on('pageerror', (error) => problems.push(`${tab.url()}: ${error}`))
    tab.on('console', (message) => problems.push(`${tab.url()}: ${message.text()}`))
    for (const [i, [name, make]] of pages.entries()) {
      const own = join(folder, String(i))
      mkdirSync(own)
      writeFileSync(join(own, 'page.html'), await make(own))
      for (const { width, colorScheme } of SETTINGS) {
        await tab.setViewportSize({ width, height: 800 })
        await tab.emulateMedia({ colorScheme })
        await tab.goto(pathToFileURL(join(own, 'page.html')).href)
        for await (const screen of screensOf(tab)) {
          screens++
          const found = [...(await layoutProblems(tab)), ...(await axeProblems(tab))]
          // The theme does not change the way through a page.
          if (colorScheme === 'light') found.push(...(await keyboardProblems(tab)))
          problems.push(...found.map((problem) => `${name}, ${screen}, ${width} px, ${colorScheme}: ${problem}`))
        }
      }
    }
  } finally {
    await browser.close()
  }
  const figures = { pages: pages.length, screens, problems, ...(only === undefined && speed()) }
  return {
    figures,
    met: problems.length === 0 && figures.firstPaintMs <= FIRST_PAINT_MS && figures.redrawMs <= REDRAW_MS,
  }
}

/** Shows each view of the page by keyboard, with everything unfolded, and the timeline also at its first witness. */
async function* screensOf(tab) {
  await tab.evaluate(() => {
    for (const details of document.querySelectorAll('details')) details.open = true
  })
  const settled = () =>
    tab.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))))
  await settled()
  const links = await tab.locator('.views a').all()
  if (links.length === 0) yield 'the page'
  // The last step of a sequence has the fullest picture.
  const lastSteps = await tab.locator('.step:last-of-type input').all()
  for (const step of lastSteps) await step.press('Space')
  if (lastSteps.length > 0) yield 'the last steps'
  for (const link of links) {
    await link.press('Enter')
    await link.and(tab.locator('[aria-current=page]')).waitFor()
    const hasLanes = await tab.locator('#lanes').isVisible()
    if (hasLanes) await tab.locator('#timeline-time', { hasText: /^At / }).waitFor()
    await settled()
    yield await link.textContent()
    if (!hasLanes || (await tab.locator('#timeline-witness').count()) === 0) continue
    await tab.locator('#timeline-witness').press('ArrowDown')
    await settled()
    yield 'the witness on the timeline'
  }
}

function speed() {
  const { firstPaintMs, timelineMs, redrawMs, load } = JSON.parse(runScript('large-runs/measure-report.ts', []).at(-1))
  return { firstPaintMs: firstPaintMs.median, timelineMs, redrawMs: redrawMs.p95, load }
}

export const CASES = { 'report-pages': reportPages }
