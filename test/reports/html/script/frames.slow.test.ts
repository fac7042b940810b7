import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { HistoryBuilder } from '../../../../harness/core/history/history-builder.ts'
import { historySteps } from '../../../../reports/html/script/history-steps.ts'
import { scriptReport } from '../../../../reports/html/script/page.ts'
import { BROWSER, launchBrowser } from '../../../support/chromium.ts'
import { figuresOf, unsupported } from '../../../support/frame-evidence.ts'
import { needs } from '../../../support/prerequisites.ts'
import { outsideScript } from '../../../support/sample-script.ts'
import { pageOfForms, simulatedForms } from '../../../support/simulated-forms.ts'

const [BROKEN] = simulatedForms(['leader-crash-after-commit:full'], 'vote-without-log-check')
const FORMS = [
  ...simulatedForms([]),
  ...simulatedForms(['minority-write-committed-later:packets', 'uncommitted-write-rolled-back:leader-alone']),
  ...simulatedForms(['old-term-entry-overwritten'], 'commit-old-term-by-count'),
  BROKEN,
].filter(({ record }) => record.sequence !== undefined)
const named = (name) => FORMS.find((form) => form.name === name)
const ROLLBACK = named('minority-write-rolled-back:server-answers')
const PACKETS = named('minority-write-committed-later:packets')
const OUTSIDE = named('uncommitted-write-rolled-back:leader-alone')
const pageOf = ({ record, history }) => scriptReport(record, history)
const framesOf = (form, changes = {}) => figuresOf(pageOf({ ...form, record: { ...form.record, ...changes } }))
const counts = (frames, part) => frames.map((frame) => frame.split(part).length - 1)

describe('the frames of an attempt', () => {
  it.each(FORMS.map((form) => [form.name, form.record.verdict, form]))(
    'agree with the evidence of %s, which is %s',
    (_name, _verdict, form) => expect(unsupported(pageOf(form), form)).toEqual([]),
  )

  it.each([
    ['another term', ROLLBACK, '<small>term 1', '<small>term 9'],
    ['a commit', ROLLBACK, '<small>term 1', '<small>term 1 ✓'],
    ['another role', ROLLBACK, '>leader</text>', '>crashed</text>'],
    ['a delivery of a blocked entry', ROLLBACK, 'flight is-blocked', 'flight is-entry'],
    ['a vote that was refused', ROLLBACK, 'flight is-refusal', 'flight is-vote'],
    ['an acknowledgement', ROLLBACK, 'request is-info', 'request is-ok'],
    ['an open link', PACKETS, 'link-cut" data', 'link-open" data'],
    ['a measurement', OUTSIDE, '<small>deduced', '<small>not found in its files'],
  ])('would not agree with it if they showed %s', (_, form, drawn, forged) => {
    expect(unsupported(pageOf(form).replace(drawn, forged), form)).not.toEqual([])
  })

  it('show the entry on its way, the election, and the entry that replaces it', () => {
    const frames = framesOf(ROLLBACK)
    expect(counts(frames, 'request is-sent')).toEqual([0, 1, 0, 0, 0, 0, 0])
    expect(counts(frames, 'is-blocked')).toEqual([0, 3, 0, 0, 0, 0, 0])
    expect(counts(frames, 'is-vote')).toEqual([0, 0, 0, 0, 2, 0, 0])
    expect(counts(frames, 'is-entry')).toEqual([0, 1, 0, 0, 2, 2, 0])
    expect(counts(frames, ' gone')).toEqual([0, 0, 0, 0, 0, 2, 2])
    expect(counts(framesOf(ROLLBACK, { messages: [] }), 'data-message')).toEqual(Array(7).fill(0))
  })

  it('show the answer to the write before any request that came after it', () => {
    const [form] = simulatedForms(['uncommitted-write-rolled-back:leader-returns'])
    const frames = framesOf(form)
    expect(counts(frames, '★ Write')).toEqual([0, 0, 0, 1, 0])
    expect(counts(frames, '★ Earlier')).toEqual([0, 0, 0, 0, 1])
    expect(unsupported(pageOf(form), form)).toEqual([])
  })

  it('show a cut only while it lasted, and only if a measurement confirmed it', () => {
    expect(counts(framesOf(PACKETS), 'link-cut')).toEqual([9, 6, 9, 6, 3, 3, 0])
    const builder = new HistoryBuilder()
    for (const op of PACKETS.history.ops())
      builder.add(op.value?.phase === 'verified' ? { ...op, value: { ...op.value, phase: 'impugned' } } : op)
    expect(framesOf({ ...PACKETS, history: builder.finish() }).join()).not.toContain('link-cut')
  })

  it('show no leader that only an unproved step expects', () => {
    const { sequence } = ROLLBACK.record
    const steps = sequence.steps.with(4, { ...sequence.steps[4], status: 'unknown', doubt: 'no file shows it' })
    expect(counts(framesOf(ROLLBACK), '>leader</text>')).toEqual([1, 1, 1, 0, 1, 1, 0])
    expect(counts(framesOf(ROLLBACK, { sequence: { ...sequence, steps } }), '>leader</text>')).toEqual([
      1, 1, 1, 0, 0, 0, 0,
    ])
  })

  it('mark where the guarantee broke, with the vote that broke it', () => {
    const frames = framesOf(BROKEN)
    expect(counts(frames, 'The violation shows here')).toEqual([0, 0, 0, 0, 1, 0, 0])
    expect(frames[4]).toMatch(/flight is-vote[^"]* is-witness/)
  })

  it('mark the answer that a checker objects to, or say that no step shows the violation', () => {
    const { op } = ROLLBACK.record.sequence.steps[4].answers[0]
    const found = (ops) => ({
      verdict: 'invalid',
      results: [
        { checker: 'c', verdict: 'invalid', anomalies: [{ name: 'stale-read', sentence: 'It is stale.', ops }] },
      ],
    })
    expect(counts(framesOf(ROLLBACK, found([1, op + 1])), 'Found: It is stale.')).toEqual([0, 0, 0, 0, 1, 0, 0])
    expect(pageOf({ ...ROLLBACK, record: { ...ROLLBACK.record, ...found([]) } })).toContain(
      'belongs to none of these steps',
    )
  })

  it('mark the read that misses a write, although an earlier step has already shown a violation', () => {
    const [early] = simulatedForms(['minority-write-rolled-back:packets'], 'ack-on-leader-write')
    const frames = framesOf(early)
    expect(counts(frames, 'The violation shows here')).toEqual([0, 0, 1, 0, 0, 0, 0])
    expect(frames.slice(3).find((frame) => frame.includes('✗ Violated'))).toMatch(/is-witness.*returned 1/s)
  })

  it('claim nothing about logs that are not known', () => {
    const [kept] = simulatedForms(['minority-write-rolled-back:packets'], 'no-conflict-truncation')
    expect(framesOf(kept)[5]).toContain('The ★ entry is in none of the 3 logs that are known.')
  })

  it('name the log line at which a thread was held', () => {
    const held = { node: 'n1', line: 'election won term=3', thread: { id: 1, name: 'a' }, pattern: 'won', sinceNs: 0 }
    const builder = new HistoryBuilder()
    for (const [index, phase] of ['applied', 'verified', 'healed'].entries()) {
      const value = { fault: 0, phase, target: 'plan', nodes: ['n1'], detail: phase === 'applied' ? { held } : null }
      builder.add({ index, time: 0, process: 'nemesis', type: 'info', f: 'hold', value })
    }
    expect(historySteps(ROLLBACK.record, builder.finish()).map(({ sentence }) => sentence)).toEqual([
      'At 0.000 s, ordeal held a thread of n1 at the log line "election won".',
      'At 0.000 s, ordeal released the thread of n1.',
    ])
  })

  it('end with the violation if there are too many steps before it', () => {
    const { sequence } = BROKEN.record
    const frames = framesOf(BROKEN, {
      sequence: { ...sequence, steps: [...Array(50).fill(sequence.steps[0]), ...sequence.steps] },
    })
    expect(counts(frames, 'The violation shows here')).toEqual([...Array(39).fill(0), 1])
  })

  it('come from the history if the scenario tells no steps', () => {
    const { L } = BROKEN.record.story.roles
    const frames = framesOf(BROKEN, { sequence: undefined })
    const killed = frames.findIndex((frame) => frame.includes(`ordeal killed ${L}.`))
    const restarted = frames.findIndex((frame) => frame.includes(`ordeal restarted ${L}`))
    expect(frames[killed - 1]).toContain(`Write 2 on k at ${L} returned 2 at revision 3.`)
    expect(counts(frames, `${L} (crashed)`)).toEqual(frames.map((_, i) => Number(i >= killed && i < restarted)))
    expect(frames.find((frame) => frame.includes('The violation shows here'))).toMatch(/is-witness.*returned 1 at/s)
    expect(frames.join()).not.toMatch(/leader<|class="slot/)
  })
})

describe('the picture in a browser', needs(BROWSER), () => {
  let browser: Browser
  beforeAll(async () => {
    browser = await launchBrowser()
  })
  afterAll(() => browser.close())

  async function open(text, options = {}) {
    const page = await browser.newPage(options)
    await page.setContent(text)
    const shown = async () =>
      (await page.locator('.count:visible').allTextContents()).map((each) => Number(each.split(' ')[1]))
    return { page, shown, press: (name) => page.getByRole('button', { name }).first().press('Enter') }
  }

  it('plays from the start to the end, pauses, steps by keyboard, and keeps the step in the address', async () => {
    const { page, shown, press } = await open(pageOf(ROLLBACK))
    await page.clock.install()
    await page.clock.pauseAt(Date.now() + 3_600_000)
    expect(await shown()).toEqual([6])
    await press('Play')
    expect(await shown()).toEqual([1])
    await page.clock.runFor(5_000)
    await press('Pause')
    await page.clock.runFor(60_000)
    expect(await shown()).toEqual([2])
    for (const name of ['Next', 'Next', 'Back']) await press(name)
    await page.keyboard.press('ArrowRight')
    expect([await shown(), await page.evaluate('location.hash')]).toEqual([[4], '#steps.4'])
    await press('Play')
    await page.clock.runFor(60_000)
    await press('Next')
    expect([await shown(), await page.getByRole('button', { name: 'Play' }).count()]).toEqual([[7], 1])
    await page.evaluate("location.hash = '#steps.2'")
    await expect.poll(shown).toEqual([2])
  })

  it('moves only the picture whose button was pressed', async () => {
    const { shown, press } = await open(pageOfForms([BROKEN.reported, ROLLBACK.reported]))
    await press('Back')
    expect(await shown()).toEqual([4, 6])
  })

  it.each([
    ['no-preference', true],
    ['reduce', false],
  ])('with the preference %s for motion, is animated: %s', async (reducedMotion, isAnimated) => {
    const { page, press } = await open(pageOf(ROLLBACK), { reducedMotion })
    await press('Back')
    const names = await page
      .locator('figure:visible .track')
      .evaluateAll((all) => all.map((each) => getComputedStyle(each).animationName))
    expect(names.includes('draw')).toBe(isAnimated)
  })

  it('fits 390 px with nine nodes, and keeps its drawing in place from step to step', async () => {
    for (const form of [BROKEN, outsideScript('markers', 9)]) {
      const { page } = await open(pageOf(form), { viewport: { width: 390, height: 844 } })
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390)
      const tops = await page.locator('.ring').evaluateAll((all) => all.map((each) => each.getBoundingClientRect().top))
      expect(new Set(tops).size).toBe(1)
    }
  })

  it('without JavaScript has no buttons, moves with the arrow keys, and prints all frames', async () => {
    const { page, shown } = await open(pageOf(ROLLBACK), { javaScriptEnabled: false })
    expect(await page.getByRole('button').count()).toBe(0)
    await page.locator('.step :checked').press('ArrowLeft')
    expect(await shown()).toEqual([5])
    await page.emulateMedia({ media: 'print' })
    const boxes = await Promise.all((await page.locator('.ring:visible').all()).map((each) => each.boundingBox()))
    expect(new Set(boxes.map(({ y }) => y)).size).toBe(7)
  })
})
