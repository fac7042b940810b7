import { describe, expect, it } from 'vitest'
import { runCheckers } from '../../checkers/compose.ts'
import { stats } from '../../checkers/stats.ts'
import { DEFAULT_BUDGET } from '../../harness/contracts/checker.ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import { HistoryBuilder } from '../../harness/core/history/history-builder.ts'
import { undecided } from '../../harness/core/verdict.ts'
import { circumstancesOf, judge } from '../../harness/run/judge/judge.ts'
import { withLaterFields } from '../../harness/run/store/earlier-records.ts'
import { failureOfRun } from '../../harness/suite/judged-run.ts'
import { scenarioText } from '../../harness/vitest/failure-text.ts'
import { remediesFor } from '../../reports/doubt-sentences.ts'
import { htmlReport } from '../../reports/html/page.ts'
import { indexRow } from '../../reports/index-row.ts'
import { junitReport } from '../../reports/junit.ts'
import { textReport } from '../../reports/text/run.ts'
import { emptyRun, invalidRun, validRun } from '../support/sample-run.ts'

const SENTENCE = 'n2 took no write in the 60 s after the last fault'
const FINDING = {
  ...because('not-recovered', SENTENCE),
  lastError: 'database space exceeded',
  log: { node: 'n2', lines: ['serving', 'panic: <img src=x> \u001b[2J quota'] },
}
const CONSEQUENCE = undecided('stats', because('fault-missing', 'the second fault never came'))
const SICK = [CONSEQUENCE, undecided('closing', FINDING)]

const VALID = { ...validRun(), history: emptyRun().history }

function judged(results, { record, history } = VALID, more = {}) {
  const seen = { ...circumstancesOf(record), liveness: { healedNs: 1, backNs: 2, steps: [] }, ...more }
  return [{ ...judge(record.scenario, history, [...record.results, ...results], seen), faults: record.faults }, history]
}

const REPORTS = {
  short: (record, history) => textReport(record, history, { colour: false }),
  verbose: (record, history) => textReport(record, history, { colour: false, verbose: true }),
  html: (record, history) => htmlReport(record, history),
  junit: (record) => junitReport(record),
  vitest: (record, history) => scenarioText(record, history, 'runs/1'),
}
const flat = (text) => text.replaceAll(/\s+/g, ' ')

describe.each(Object.entries(REPORTS))('the %s report', (name, report) => {
  it.each([VALID, invalidRun()])('shows a finding with its name, error, log and remedy (%#)', (run) => {
    const text = flat(report(...judged(SICK, run)))
    for (const part of [SENTENCE, 'not-recovered', FINDING.lastError, 'quota', '--recovery-time'])
      expect(text).toContain(part)
    expect(text).not.toContain('by itself')
    expect(text).not.toContain('\u001b')
    if (name === 'html' || name === 'junit') expect(text).not.toContain('<img')
  })

  it('puts a finding before its consequence, whose remedy it gives only without the finding', () => {
    const text = flat(report(...judged(SICK)))
    expect(text.indexOf(SENTENCE)).toBeLessThan(text.indexOf('never came'))
    expect(text).not.toContain('Use a longer --time')
    expect(flat(report(...judged([CONSEQUENCE])))).toContain('Use a longer --time')
  })

  it('says what a valid run did not check', () => {
    const run = judged([], VALID, { notChecked: ['No replica can say whether it caught up.'] })
    expect(flat(report(...run))).toMatch(/not checked:(<\/b>)? No replica can say/i)
  })

  it.each(['from-the-future', 'constructor'])('gives the sentence of a doubt with the unfamiliar code %s', (code) => {
    expect(flat(report(...judged([undecided('new', because(code, 'the moon was full'))])))).toContain(
      'the moon was full',
    )
  })
})

it.each(['short', 'verbose', 'html'])('the %s report says how to accept an exit, until it is known', (name) => {
  const results = [undecided('servers', because('unexpected-exit', 'n2 exited'))]
  const [record, history] = judged(results)
  expect(flat(REPORTS[name](record, history))).toContain('--known unexpected-exit=REASON')
  const scenario = { ...record.scenario, known: { 'unexpected-exit': 'The vendor has a ticket' } }
  const text = flat(REPORTS[name]({ ...record, scenario, expectationMet: true }, history))
  expect(text).toContain('You listed unexpected-exit as known: The vendor has a ticket.')
  expect(text).not.toContain('unexpected-exit=REASON')
})

it('the page sets the line to add as code, and does not claim that a server stopped after its crash', () => {
  const page = REPORTS.html(...judged([undecided('servers', because('crash', 'n2 logged a crash', 'Add `--known`'))]))
  expect(page).toContain('Add <code>--known</code>')
  expect(page).not.toContain('stopped working')
})

it('a finding is the headline of an unknown run, but not of an invalid one', () => {
  const [record, history] = judged(SICK)
  for (const report of [REPORTS.short, REPORTS.verbose, REPORTS.vitest])
    expect(report(record, history).split('\n')[0]).toBe(`? UNKNOWN  ${SENTENCE}`)
  expect(REPORTS.html(record, history)).toContain(`<h1 id="verdict">${SENTENCE}</h1>`)
  expect(indexRow(['1'], record).found).toBe(SENTENCE)
  expect(failureOfRun(record, history).cause).toMatch(
    /^not-recovered: n2 took no write.*space exceeded.*quota.*--recovery-time/,
  )
  expect(REPORTS.short(...judged(SICK, invalidRun())).split('\n')[0]).not.toContain(SENTENCE)
})

it('findings of one code share their name, error and remedy, and an exit comes before them', () => {
  const more = [{ ...FINDING, sentence: 'n2 served no read' }, because('unexpected-exit', 'n2 exited')]
  const text = flat(REPORTS.short(...judged([undecided('closing', FINDING, ...more)])))
  expect(text).toMatch(/^\? UNKNOWN n2 exited .*took no write.*served no read/)
  expect(text.match(/not-recovered|space exceeded|--recovery-time/g)).toHaveLength(3)
})

it('the record of an earlier release gets its finding, with the line that explains a stack trace', () => {
  const { record, history } = validRun()
  const stack = ['panic: bad page', 'goroutine 1', 'main()', 'run()', 'proc.go:250 +0x1']
  const reason = ['not live after the final heal: node n1 ended with exit code 2', ...stack].join('\n  ')
  const results = [{ checker: 'recovery', verdict: 'unknown', reason, anomalies: [], stats: {} }]
  const text = REPORTS.short(
    withLaterFields({ ...record, verdict: 'unknown', reasons: [`recovery: ${reason}`], results }),
    history,
  )
  expect(text).toMatch(/^\? UNKNOWN {2}the cluster did not recover .*exit code 2\n.*panic: bad page/s)
  expect(text).not.toContain('goroutine')
})

const FACTS = { schema: {}, requestedFaults: ['kill'], expectsFinalPhase: false }

it("a user's checker that gives only a reason gets the general code", () => {
  const result = { checker: 'mine', verdict: 'unknown', reason: 'it rained', anomalies: [], stats: {} }
  const mine = { name: 'mine', anomalies: {}, applies: () => true, check: () => result }
  const [record] = judged(runCheckers([mine], validRun().history, FACTS, DEFAULT_BUDGET))
  expect(record.doubts).toEqual([{ code: 'unspecified', sentence: 'it rained' }])
})

it.each([
  [1, [], /longer --time/],
  [3, [], /what was measured/],
  [0, ['kill'], /other faults in --nemesis/],
])('a fault that was tried %i times, with %j impossible, gets the remedy %s', (tries, impossibleFaults, remedy) => {
  const ops = [...validRun().history.ops()]
  const planned = ops.find(({ f, value }) => f === 'kill' && value.phase === 'planned')
  const builder = new HistoryBuilder()
  const kept = [...Array(tries).fill({ ...planned, time: 0 }), ...ops.filter(({ f }) => f !== 'kill')]
  for (const [index, op] of kept.entries()) builder.add({ ...op, index })
  const results = [stats.check(builder.finish(), { ...FACTS, impossibleFaults })]
  expect(remediesFor({ verdict: 'unknown', results })).toEqual([expect.stringMatching(remedy)])
})
