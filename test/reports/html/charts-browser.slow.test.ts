/**
 * Tests the page's charts in a real browser: keyboard, wheel, dragging, buttons, witness links and the copy button. The
 * page is opened from a file under its own content security policy, as a user would open it. The tests are skipped if
 * no browser is installed.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { htmlReport } from '../../../reports/html/page.ts'
import { BROWSER, launchBrowser } from '../../support/chromium.ts'
import { needs } from '../../support/prerequisites.ts'
import { invalidRun } from '../../support/sample-run.ts'

const LIVES = "document.getElementById('charts-canvas').width > 300"
const READING = "['timeline-time', 'charts-reading'].map((id) => document.getElementById(id).textContent).join('\\n')"
const PIXELS = "document.getElementById('charts-canvas').toDataURL()"

describe('the charts in a browser', needs(BROWSER), () => {
  let browser: Browser
  let folder = ''
  /** The tests share one tab, because a new tab costs more than a test. */
  let page: Page
  let visits = 0
  const messages: string[] = []
  beforeAll(async () => {
    browser = await launchBrowser()
    folder = mkdtempSync(join(tmpdir(), 'ordeal-charts-'))
    const { record, history } = invalidRun()
    writeFileSync(join(folder, 'report.html'), htmlReport(record, history))
    const permissions = ['clipboard-read', 'clipboard-write']
    page = await browser.newPage({ viewport: { width: 1200, height: 900 }, permissions })
    page.on('console', (message) => messages.push(message.text()))
    page.on('pageerror', (error) => messages.push(String(error)))
  })
  afterAll(async () => {
    await browser.close()
    rmSync(folder, { recursive: true })
  })
  beforeEach(async () => {
    await page.mouse.move(0, 0) // Otherwise the pointer of an earlier test would hover over the new page.
    await load()
    await until(LIVES)
  })
  afterEach(() => {
    expect(messages.splice(0)).toEqual([])
  })

  /** Loads the report under a new address, so that the browser does not restore the previous scroll position. */
  const load = () => page.goto(`${pathToFileURL(join(folder, 'report.html'))}?${visits++}#timeline`)

  /**
   * Polls a condition from outside the page, because the content security policy would block a waiting function
   * inside it.
   */
  const until = (holds: string) => expect.poll(() => page.evaluate(holds), { timeout: 20_000 }).toBe(true)

  /**
   * Performs an action, waits until the text beside the charts changes, and returns that text with its time range in
   * seconds.
   */
  async function reading(after: () => Promise<unknown>) {
    const before = await page.evaluate(READING)
    await after()
    await until(`${READING} !== ${JSON.stringify(before)}`)
    const text = (await page.evaluate(READING)) as string
    const [, from, to] = /^([\d.]+) to ([\d.]+) s: /m.exec(text) ?? []
    return { text, from: Number(from), to: Number(to) }
  }

  /** Performs an action and waits until the pixels of the canvas change. */
  async function redrawn(by: () => Promise<unknown>) {
    const before = await page.evaluate(PIXELS)
    await by()
    await until(`${PIXELS} !== ${JSON.stringify(before)}`)
  }

  it('move the cursor with the arrow keys, zoom in with + and reset the zoom with 0', async () => {
    await page.locator('#charts').focus()
    const start = await reading(() => page.keyboard.press('Home'))
    expect(start.from).toBe(0)
    expect(start.text).toMatch(/\nNo fault\.\n.* ok, \d+ fail, \d+ unknown \(.* a second, \d+ % ok\); median .*\.$/)
    const next = await reading(() => page.keyboard.press('ArrowRight'))
    expect(next.from).toBe(start.to)
    const later = await reading(() => page.keyboard.press('Shift+ArrowRight'))
    expect(later.from).toBeCloseTo(next.from + 10 * (next.to - next.from), 6)
    await redrawn(async () => {
      for (let i = 0; i < 5; i++) await page.keyboard.press('+')
    })
    const whole = (await page.evaluate(READING)) as string
    const near = await reading(() => page.keyboard.press('ArrowRight'))
    expect(near.to - near.from).toBeLessThan(1.01 * (start.to - start.from))
    expect(near.text).not.toBe(whole)
    await redrawn(() => page.keyboard.press('0'))
    const end = await reading(() => page.keyboard.press('End'))
    expect(end.to).toBeGreaterThanOrEqual(66)
  })

  it('zoom to a dragged range, pan on Shift and drag, and show the whole run on a double click', async () => {
    await page.locator('#charts').scrollIntoViewIfNeeded()
    const box = await page.locator('#charts').boundingBox()
    const [x, y] = [(box?.x ?? 0) + 400, (box?.y ?? 0) + 80]
    const drag = async () => {
      await page.mouse.move(x, y)
      await page.mouse.down()
      await page.mouse.move(x + 150, y, { steps: 4 })
      await page.mouse.up()
    }
    const pointed = await reading(() => page.mouse.move(x, y))
    await redrawn(drag)
    const zoomed = await reading(() => page.mouse.move(x + 10, y))
    await page.keyboard.down('Shift')
    await redrawn(drag)
    await page.keyboard.up('Shift')
    const moved = await reading(() => page.mouse.move(x + 11, y))
    expect(moved.from).toBeLessThan(zoomed.from)
    await redrawn(() => page.mouse.dblclick(x, y))
    expect((await reading(() => page.mouse.move(x, y))).from).toBe(pointed.from)
  })

  it('let the wheel scroll the page until they have the focus, and then zoom instead', async () => {
    await page.evaluate("document.documentElement.style.scrollBehavior = 'auto'")
    const pointAtCharts = async () => {
      const box = await page.locator('#charts').boundingBox()
      await page.mouse.move((box?.x ?? 0) + 500, (box?.y ?? 0) + 200)
    }
    await page.locator('#charts').scrollIntoViewIfNeeded()
    await pointAtCharts()
    const top = await page.evaluate('scrollY')
    await page.mouse.wheel(0, -100)
    await until(`scrollY < ${top}`)
    await page.locator('#charts').focus()
    await pointAtCharts()
    const still = await page.evaluate('scrollY')
    await redrawn(() => page.mouse.wheel(0, -200))
    expect(await page.evaluate('scrollY')).toBe(still)
  })

  it('zoom and pan with buttons, and jump to a witness when its link is clicked', async () => {
    await redrawn(() => page.getByRole('button', { name: 'Zoom in' }).click())
    await redrawn(() => page.getByRole('button', { name: 'Later' }).click())
    await redrawn(() => page.getByRole('button', { name: 'Show the whole run' }).click())
    await reading(() => page.locator('#charts').press('Home'))
    await page.getByRole('link', { name: 'Summary' }).click()
    const at = await reading(() => page.getByRole('link', { name: 'show on the timeline' }).first().click())
    // The first witness is the lost write, which ends at a final read.
    expect(at.text).toContain('At 62.61')
    await until("document.activeElement.id === 'lanes'")
    expect(await page.inputValue('#timeline-key')).toBe('r9')
  })

  it('replace the static charts except in print, and the Copy button copies the replay command', async () => {
    expect(await page.locator('.still').isVisible()).toBe(false)
    await page.emulateMedia({ media: 'print' })
    expect(await page.locator('.still').isVisible()).toBe(true)
    expect(await page.locator('#charts').isVisible()).toBe(false)
    await page.emulateMedia({ media: 'screen' })
    await page.getByRole('link', { name: 'Summary' }).click()
    await page.getByRole('button', { name: 'Copy' }).click()
    await page.getByRole('button', { name: 'Copied' }).waitFor()
    expect(await page.evaluate('navigator.clipboard.readText()')).toBe(invalidRun().record.replay)
  })

  it('are replaced by static charts when scripts are disabled', async () => {
    const session = await page.context().newCDPSession(page)
    const disableScripts = (value: boolean) => session.send('Emulation.setScriptExecutionDisabled', { value })
    await disableScripts(true)
    onTestFinished(async () => void (await disableScripts(false)))
    await load()
    expect(await page.locator('.still').isVisible()).toBe(true)
    expect(await page.locator('#charts').isVisible()).toBe(false)
    expect(await page.locator('.view:not(:visible)').count()).toBe(0)
  })
})
