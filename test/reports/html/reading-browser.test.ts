/** Tests the page as people use it: browsing operations by key, on a phone, through a link, and in print. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { htmlReport } from '../../../reports/html/page.ts'
import { launchBrowser, NO_BROWSER } from '../../support/chromium.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { figure8Run } from '../../support/sample-inside.ts'
import { lostMessageRun, lostRecordRun } from '../../support/sample-lives.ts'
import { invalidRun, type SampleRun, validRun } from '../../support/sample-run.ts'
import { cycleRun } from '../../support/sample-transactions.ts'

const WAIT = { timeout: 20_000 }

describe.skipIf(NO_BROWSER !== undefined)('a reader of the HTML report', () => {
  let browser: Browser
  /** The tests share one tab, because a new tab costs more than a test. */
  let tab: Page
  beforeAll(async () => {
    browser = await launchBrowser()
    tab = await browser.newPage()
  }, 60_000)
  afterAll(() => browser.close())

  async function open({ record, history }: SampleRun, width = 1280, hash = '') {
    const file = join(temporaryFolder(), 'report.html')
    writeFileSync(file, htmlReport(record, history))
    await tab.mouse.move(0, 0) // Otherwise the pointer of an earlier test would hover over the new page.
    await tab.setViewportSize({ width, height: 800 })
    await tab.goto(`${pathToFileURL(file)}${hash}`)
    return tab
  }

  it.each([5, 6, 8])('sees a whole cycle of %i transactions on the first screen, clockwise', async (length) => {
    const page = await open(cycleRun(length))
    const cycle = await page.locator('.banner .cycle').boundingBox()
    expect(Number(cycle?.y) + Number(cycle?.height)).toBeLessThan(800)
    const boxes = await Promise.all((await page.locator('.banner .transaction').all()).map((box) => box.boundingBox()))
    expect(boxes).toHaveLength(length)
    expect(boxes.at(-1)?.x).toBeCloseTo(Number(boxes[0]?.x), 0)
  })

  it('sees the closing arrow of a cycle start at the last transaction, however long its label is', async () => {
    const page = await open(cycleRun(2))
    const arrow = page.locator('.banner .back')
    await arrow.evaluate((label) => label.append(' and more words'.repeat(5)))
    const boxes = [await arrow.boundingBox(), await page.locator('.banner .transaction').last().boundingBox()]
    const [start, edge] = boxes.map((box) => Number(box?.x) + Number(box?.width))
    expect(start).toBeLessThan(Number(edge))
  })

  it('can page through all operations on a key, and filter them by process, node and outcome', async () => {
    const run = validRun()
    const page = await open(run)
    expect(await page.locator('#key-name option').count()).toBe(run.history.columns.keys.length)
    const key = await page.locator('#key-name option').nth(1).getAttribute('data-key')
    const all = [...run.history.operations()].map(({ invocation, outcome }) => ({
      ...run.history.op(invocation),
      outcome,
    })) as readonly Record<string, unknown>[]
    let wanted = all.filter((operation) => operation['key'] === key)
    const count = () => page.locator('#key-count').textContent()
    await expect.poll(count, WAIT).not.toBe('')
    await page.selectOption('#key-name', '1')
    await expect.poll(count, WAIT).toBe(`1 to 15 of ${wanted.length}`)
    await page.click('#key-later')
    expect(await count()).toBe(`16 to 30 of ${wanted.length}`)
    const failed = wanted.find(({ outcome }) => outcome === 'fail') ?? wanted[0] ?? {}
    for (const name of ['node', 'process', 'outcome']) {
      await page.selectOption(`#key-${name}`, String(failed[name]))
      wanted = wanted.filter((operation) => operation[name] === failed[name])
      expect(await count()).toMatch(new RegExp(` of ${wanted.length}$`))
    }
  })

  it.each(['hover', 'focus'] as const)(
    'sees on %s of a row the state before that operation, and why it is in the witness',
    async (act) => {
      const page = await open(figure8Run())
      expect(await page.locator('#key-detail').count()).toBe(1)
      await page.locator('#key-rows .of-witness').last()[act]()
      expect(await page.locator('#key-detail').textContent()).toMatch(
        /^State before: write 2 → \[3, 2\].*\nThis operation: read → \[2, 1\]\.\nWhy it is in a witness: ./,
      )
    },
  )

  it.each([invalidRun, lostMessageRun, lostRecordRun])(
    'sees the witness as a list instead of a timeline on a phone: %o',
    async (run) => {
      const page = await open(run(), 390)
      expect(await page.locator('.banner svg.lanes:visible').count()).toBe(0)
      expect(await page.locator('.banner .steps li:visible').count()).toBeGreaterThan(1)
    },
  )

  it('lands at the section that a link points to, even after the script has added rows above it', async () => {
    const page = await open(invalidRun(), 1280, '#checks')
    await expect.poll(() => page.locator('#key-rows tr').count(), WAIT).toBeGreaterThan(0)
    expect(Math.abs((await page.locator('#checks').boundingBox())?.y ?? 99)).toBeLessThan(2)
  })

  it('can print a report on at most four pages', async () => {
    const pdf = await (await open(figure8Run())).pdf({ format: 'A4' })
    expect(pdf.toString('latin1').match(/\/Type \/Page\b/g)?.length).toBeLessThanOrEqual(4)
  })
})
