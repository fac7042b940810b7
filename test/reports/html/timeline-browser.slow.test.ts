/** Tests the timeline in a real browser, by mouse, touch and keyboard, and the audit that judges the layout of pages. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { htmlReport } from '../../../reports/html/page.ts'
import { BROWSER, launchBrowser } from '../../support/chromium.ts'
import { losingRun } from '../../support/losing-run.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { keyboardProblems, layoutProblems, recordCanvasTexts } from '../../support/page-audit.ts'
import { needs } from '../../support/prerequisites.ts'
import { invalidRun } from '../../support/sample-run.ts'
import { STALE_EVENTS, sampleLog, untimedRun } from '../../support/sample-timelines.ts'

const WAIT = { timeout: 20_000 }

describe('in a browser', needs(BROWSER), () => {
  let browser: Browser
  /** The tests share one tab, because a new tab costs more than a test. */
  let tab: Page
  beforeAll(async () => {
    browser = await launchBrowser()
    tab = await browser.newPage({ hasTouch: true, viewport: { width: 1280, height: 900 } })
    await recordCanvasTexts(tab)
  }, 60_000)
  afterAll(() => browser.close())

  async function open(html) {
    const file = join(temporaryFolder(), 'report.html')
    writeFileSync(file, html)
    await tab.mouse.move(0, 0)
    await tab.goto(`${pathToFileURL(file)}#timeline`)
  }
  async function openRun({ record, history }, runLog) {
    await open(htmlReport(record, history, [], undefined, false, runLog))
    await text('time').toMatch(/^At /)
  }
  const text = (name) => expect.poll(() => tab.locator(`#timeline-${name}`).textContent(), WAIT)
  const drawn = (id = 'lanes') => tab.locator(`#${id}-canvas`).evaluate(({ texts }) => texts)
  /** Returns the position in the window of a text on the canvas. */
  async function placeOf(wanted) {
    const { x, y } = await tab.locator('#lanes').boundingBox()
    const { left, bottom } = (await drawn()).find(({ text }) => text === wanted)
    return [x + left + 4, y + bottom - 4]
  }
  const axis = async (id) =>
    (await drawn(id)).map(({ text }) => text).filter((text) => /^(event \d+|[\d.]+ s)$/.test(text))

  describe('the timeline', () => {
    it('describes the operation under the mouse, and returns to the one that was clicked', async () => {
      await openRun(untimedRun(STALE_EVENTS))
      await tab.mouse.click(...(await placeOf('write 2 → ok')))
      await tab.mouse.move(...(await placeOf('read → 2')))
      await text('detail').toMatch(/^read → 2Process 2\. Invoked at event 6, completed at event 7\./)
      await tab.mouse.move(0, 0)
      await text('detail').toMatch(/^write 2 → ok.*has it after read → 1\. State afterwards: 2\./)
    })

    it('steps through the order by keyboard, up to the answer that breaks it', async () => {
      await openRun(untimedRun(STALE_EVENTS))
      await tab.locator('#lanes').press('Home')
      for (const next of ['write 1', 'read → 1', 'write 2', 'read → 2', 'read → 1.*No legal order.*in the state 2']) {
        await tab.keyboard.press('n')
        await text('detail').toMatch(new RegExp(`^${next}`))
      }
      await tab.keyboard.press('p')
      await text('detail').toMatch(/^read → 2/)
    })

    it('chooses by a tap, zooms by a pinch and pans by one finger', async () => {
      await openRun(untimedRun(STALE_EVENTS))
      const [x, y] = await placeOf('read → 2')
      await tab.touchscreen.tap(x, y)
      await text('detail').toMatch(/^read → 2/)
      const session = await tab.context().newCDPSession(tab)
      async function touch(...frames) {
        for (const [i, xs] of [...frames, []].entries()) {
          const type = i === 0 ? 'touchStart' : xs.length === 0 ? 'touchEnd' : 'touchMove'
          await session.send('Input.dispatchTouchEvent', {
            type,
            touchPoints: xs.map((dx, id) => ({ x: x + dx, y, id })),
          })
        }
      }
      await touch([-40, 40], [-80, 80], [-120, 120])
      await expect.poll(() => axis(), WAIT).toEqual(['event 5', 'event 6', 'event 7'])
      await touch([-300], [-200], [185])
      await expect.poll(() => axis(), WAIT).toEqual(['event 3', 'event 4', 'event 5'])
    })

    it('shares its range and cursor with the charts and the log lines, and filters by the chosen key', async () => {
      await openRun(invalidRun(), sampleLog(66))
      const beforeCursor = () => expect.poll(() => tab.locator('#timeline-log p:has(+ hr)').textContent(), WAIT)
      await beforeCursor().toContain('line 62 ')
      await tab.locator('#timeline-log p', { hasText: 'line 60 ' }).click()
      await text('time').toBe('At 60.000000\u00a0s')
      const cursors = await tab
        .locator('.charts-cursor')
        .evaluateAll((all) => all.map((each) => each.getBoundingClientRect().x))
      expect(cursors[1]).toBe(cursors[0])
      await tab.locator('#charts').press('Home')
      await beforeCursor().toContain('line 0 ')
      await tab.keyboard.press('+')
      await expect.poll(() => axis(), WAIT).toContain('5 s')
      expect(await axis('charts')).toContain('5 s')
      await tab.keyboard.press('n')
      await tab.keyboard.press('k')
      await text('count').toMatch(/ of 6/)
      await text('detail').toContain(`key ${await tab.inputValue('#timeline-key')}.`)
    })

    it('keeps its view in the address, which shows a new tab the same operation', async () => {
      await openRun(invalidRun())
      await tab.selectOption('#timeline-witness', '0')
      await tab.locator('#lanes').press('p')
      await tab.keyboard.press('+')
      await tab.fill('#timeline-text', '9')
      await expect
        .poll(() => tab.url(), WAIT)
        .toMatch(/#timeline\?witness=0&key=\w+&text=9&from=[\d.]+&to=[\d.]+&op=\d+$/)
      const seen = async () => [await tab.locator('.inspector').allInnerTexts(), await axis()]
      const address = tab.url()
      const before = await seen()
      await tab.goto('about:blank')
      await tab.goto(address)
      await expect.poll(seen, WAIT).toEqual(before)

      await tab.goto(address.replace(/\?.*/, '?witness=99&key=none&node=<b>&from=9&to=x&op=-1&at=1e99'))
      await expect.poll(() => tab.url(), WAIT).toMatch(/#timeline\?at=[\d.]+$/)
      await text('count').toMatch(/^Operations \([^o]+\)$/)
    })

    it('draws lost operations in their own colour, and shows only them after a click on their number', async () => {
      const { record, history } = losingRun()
      await openRun({ record, history })
      const hasColourOfLoss = () =>
        tab.locator('#lanes-canvas').evaluate((canvas) => {
          const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height)
          return new Uint32Array(data.buffer).includes(0xff2a1ad1)
        })
      expect(await hasColourOfLoss()).toBe(true)
      expect((await drawn()).map(({ text }) => text).join()).toContain('2 lost')
      await tab.getByRole('link', { name: '3 lost writes' }).click()
      await text('count').toMatch(/^Operations \(3 of /)
      await tab.locator('#timeline-near button').first().click()
      await text('detail').toMatch(/^append 2 → ok.*The checker counts it as lost/)
      await tab.selectOption('#timeline-outcome', 'fail')
      await expect.poll(hasColourOfLoss, WAIT).toBe(false)
    })

    it('has no text that overlaps or is cut off, at a witness', async () => {
      await openRun(invalidRun(), sampleLog(66))
      await tab.selectOption('#timeline-witness', '0')
      await text('detail').toContain('of the witness')
      expect(await layoutProblems(tab)).toEqual([])
    })
  })

  it('the audit of pages finds planted faults of layout and focus, and accepts a region that scrolls down', async () => {
    await open(`<p>one <span style="margin-left: -20px">two</span></p>
<p style="width: 20px; overflow: hidden">clipped</p><p style="width: 20px; overflow: auto">sideways</p>
<p style="height: 20px; overflow: auto">scrolls<br>down</p>
<svg width="60" height="20"><text x="40" y="15">outside</text></svg><canvas></canvas>
<button style="outline: none">a</button><button tabindex="-1">b</button>
<script>const c = document.querySelector('canvas').getContext('2d')
c.clearRect(0, 0, 1, 1); c.fillText('left', 0, 20); c.fillText('right', 5, 22)</script>`)
    expect((await layoutProblems(tab)).sort()).toEqual([
      "'clipped' is cut off",
      "'left' overlaps 'right'",
      "'one' overlaps 'two'",
      "'outside' is cut off",
      "'sideways' is cut off",
    ])
    expect(await keyboardProblems(tab)).toEqual([
      '<button style="outline: none">a</button> does not show its focus',
      'Tab does not reach <button tabindex="-1">b</button>',
    ])
  })
})
