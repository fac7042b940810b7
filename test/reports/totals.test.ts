import { describe, expect, it } from 'vitest'
import { compose, overallVerdict } from '../../checkers/compose.ts'
import { kindsOf } from '../../harness/core/results/expectation.ts'
import { addedTotals, totalsOf } from '../../harness/core/results/totals.ts'
import { errorClasses } from '../../harness/run/judge/availability.ts'
import { historyFrom } from '../../harness/vitest/given-ops.ts'
import { LOG_SCHEMA } from '../../harness/workloads/log-schema.ts'
import { diagnosisOf } from '../../reports/diagnosis/diagnosis.ts'
import { findingsOf } from '../../reports/findings.ts'
import { htmlReport } from '../../reports/html/page.ts'
import { junitReport } from '../../reports/junit.ts'
import { operationView } from '../../reports/operation-view.ts'
import { runFacts } from '../../reports/run-sentences.ts'
import { textReport } from '../../reports/text/run.ts'
import { totalsText } from '../../reports/total-sentences.ts'
import { logHistory } from '../checkers/support/log-history.ts'
import { versionedHistory } from '../checkers/support/register-history.ts'
import { recordOf } from '../support/sample-run.ts'

function judged(checker, history, more = {}) {
  const facts = { schema: LOG_SCHEMA, model: 'versioned-register', requestedFaults: [], expectsFinalPhase: true }
  const results = compose([checker], history, { ...facts, ...more })
  const base = recordOf({ history })
  const scenario = { ...base.scenario, system: 'kafka', workload: 'log', settings: { acks: '1' } }
  return { history, record: { ...base, scenario, results, verdict: overallVerdict(results) } }
}

const logRun = (rest) => judged('log', logHistory(`0 send 1 @0;0 send 2 @1;0 send 3 @2;${rest}`.replaceAll(';', '\n')))
const textOf = ({ record }) => totalsText(totalsOf(record))
const TRUNCATED = '0 send 4 @1;0 send 5 @2;final;1 seek 0-3 1 4 5'
const INTACT = 'final;1 seek 0-3 1 2 3'

describe('the totals', () => {
  it.each([
    ['an intact log', INTACT, '3 records acknowledged, 0 lost, 0 duplicated'],
    ['a truncated log', TRUNCATED, '5 records acknowledged, 2 lost, 0 duplicated'],
    [
      'records that were read before their loss',
      `2 poll 0-3 1 2 3;${TRUNCATED}`,
      '5 records acknowledged, 2 lost, 0 duplicated',
    ],
    [
      'a record that is stored three times',
      'final;1 seek 0-5 1 2 3 3 3',
      '3 records acknowledged, 0 lost, 1 duplicated',
    ],
    [
      'a log that stays shorter',
      '0 send 4 @1;final;1 seek 0-2 1 4',
      '4 records acknowledged, at least 1 lost (1 more not read at the end); duplicates not ruled out',
    ],
    [
      'unfinished final polls',
      'final;1 seek 0-1 1',
      '3 records acknowledged; losses (2 not read at the end) and duplicates not ruled out',
    ],
  ])('count %s', (_, rest, text) => {
    expect(textOf(logRun(rest))).toBe(text)
  })

  it.each([
    ['F', '|-r3@7-|', '0 lost, 0 missed by reads'],
    ['F', '|-r1@5-|', 'at least 2 lost; stale reads not counted separately'],
    ['F', '|-r2@6-| |-r1@5-|', 'at least 1 lost, at least 1 missed by reads'],
    ['B', '|-r1@5-| |-r3@7-|', 'acknowledged, at least 2 missed by reads; losses not ruled out'],
    ['B', '|-w4@6-| |-w5@7-|', 'at least 2 lost'],
    ['B', '|-w4@6-| |-w5@8-| |-r5@8-|', 'at least 1 lost'],
    ['B', '|-w4@6-| |-r3@7-|', 'at least 1 lost'],
  ])('count every write of a register that %s misses with %s', (process, later, text) => {
    const history = versionedHistory(`A: |-w1@5-| |-w2@6-| |-w3@7-|\n${process}: ${' '.repeat(28)}${later}`)
    expect(textOf(judged('acknowledged-writes', history))).toContain(text)
  })

  it('count both a write that the final reads lack and one whose revision was given away', () => {
    const history = versionedHistory(`A: |-w1@5-| |-w2@6-| |-w3@7-| |-w4@6-|\nF: ${' '.repeat(37)}|-r4@6-|`)
    expect(textOf(judged('acknowledged-writes', history))).toContain('at least 2 lost')
  })

  it.each([
    [true, 'at least 3 lost'],
    [false, 'at least 1 lost'],
  ])('count revisions that another key got again, if all keys share one log (%s)', (hasOneLog, text) => {
    const ops = ['a1', 'a2', 'a3', 'b1', 'b2', 'a3', 'b4'].flatMap(([key, revision], value) => [
      { process: 0, type: 'invoke', f: 'write', key, value },
      { process: 0, type: 'ok', f: 'write', key, value: [Number(revision), value] },
    ])
    expect(textOf(judged('acknowledged-writes', historyFrom(ops), { hasOneLog }))).toContain(text)
  })

  it('do not rule out a loss beside a violation that has no closer name', () => {
    const { record } = judged('acknowledged-writes', versionedHistory('A: |-w1@5-| |-r1@5-|'))
    const other = { checker: 'linearizability', anomalies: [{ name: 'nonlinearizable' }], stats: {} }
    const results = [...record.results, other]
    expect(textOf({ record: { ...record, verdict: 'invalid', results } })).toContain(
      'losses and stale reads not ruled out',
    )
  })

  it.each([
    [{ 300: 1, 500: 1 }, ', 2 lost; '],
    [undefined, 'at least 1 lost (1 more not read at the end)'],
  ])('count unread records as lost as far as the brokers’ files prove it', (lostAtMs, text) => {
    const { record } = logRun('final;1 seek 0-1 1')
    const files = { checker: 'broker-logs', anomalies: [{ name: 'lost-write' }], stats: {}, lostAtMs }
    expect(textOf({ record: { ...record, verdict: 'invalid', results: [...record.results, files] } })).toContain(text)
  })

  it('say that a queue may deliver twice', () => {
    const stats = { confirmed: 9, 'delivered more than once': 2 }
    const record = {
      ...logRun(INTACT).record,
      results: [{ checker: 'total-queue', verdict: 'valid', anomalies: [], stats }],
    }
    expect(textOf({ record })).toContain('9 messages confirmed, 0 lost, 2 duplicated (allowed)')
  })

  it('are lower bounds for the loss in a record of an earlier release', () => {
    const { record } = logRun(TRUNCATED)
    const [
      {
        lostAtMs,
        stats: { undecided, duplicated, ...stats },
        ...result
      },
    ] = record.results
    expect(textOf({ record: { ...record, results: [{ ...result, totals: undefined, stats }] } })).toContain(
      'at least 2 lost',
    )
  })

  it('have no zero if the checker gave up, and then make a sum a lower bound', () => {
    const { record } = logRun(TRUNCATED)
    const unchecked = { ...record, results: [{ checker: 'log', verdict: 'unknown', anomalies: [], stats: {} }] }
    expect(textOf({ record: unchecked })).toBe('losses, duplicates and stale reads not checked')
    expect(addedTotals([record, record].map(totalsOf)).lost).toEqual({ count: 4, isExact: true })
    expect(addedTotals([record, unchecked].map(totalsOf)).lost).toEqual({ count: 2, isExact: false })
  })

  it.each([
    ['write', '0 lost; stale reads not checked', 'Duplicated'],
    ['event', '0 lost; duplicates not checked', 'Missed by reads'],
    ['order', '0 lost; duplicates and stale reads not checked', 'no tile'],
  ])('of a %s name what could have been checked and was not, but nothing else', (noun, text, absent) => {
    const { record, history } = logRun(INTACT)
    const own = { ...record, results: [{ ...record.results[0], totals: { noun, acknowledged: 3, lost: 0 } }] }
    expect(textOf({ record: own })).toBe(`3 ${noun}s acknowledged, ${text}`)
    expect(htmlReport(own, history)).toContain('<span class="soft">not checked')
    expect(htmlReport(own, history)).not.toContain(`<dt>${absent}`)
  })

  it.each([INTACT, TRUNCATED])('are in the JUnit file of %s', (rest) => {
    expect(junitReport(logRun(rest).record)).toContain(`Totals: ${textOf(logRun(rest))}`)
  })
})

describe('the first screen', () => {
  const { record, history } = logRun(TRUNCATED)

  it('has the damage, an example, the cause and the remedy, in this order', () => {
    const order = /2 of 5 acknowledged records were lost.*Topic .{1,6}k0.*record 2 .*With\s+acks=1.*Set acks=all/s
    expect(textReport(record, history, { colour: false })).toMatch(order)
    const [first] = htmlReport(record, history).split('</section>')
    expect(first).toMatch(order)
    expect(first.match(/<figure/g)).toHaveLength(1)
    expect(first).toContain('writes that were later lost')
    expect(record.results[0].lostAtMs).toEqual({ 300: 1, 500: 1 })
  })

  it.each([
    ['poll', "Stream 'k0'"],
    ['consume', "Queue 'k0'"],
  ])("names RabbitMQ's log after what the clients did, which was to %s", (f, subject) => {
    const counts = { ...record.counts, byFunction: { [f]: record.counts.byFunction.send } }
    const own = { ...record, counts, scenario: { ...record.scenario, system: 'rabbitmq' } }
    expect(textReport(own, history, { colour: false })).toContain(subject)
  })

  it('omits the consequences of a loss, which expectations and --verbose still see', () => {
    expect(findingsOf(record)).toHaveLength(1)
    expect(textReport(record, history, { colour: false })).not.toContain('nonmonotonic-send')
    expect(textReport(record, history, { colour: false, verbose: true })).toContain('nonmonotonic-send')
    expect(kindsOf(record)).toContain('nonmonotonic-send')
  })

  it('names a duplicate beside a loss', () => {
    const both = logRun('0 send 4 @2;final;1 seek 0-4 1 2 4 1')
    expect(textReport(both.record, both.history, { colour: false })).toContain('also found duplicate\n')
  })

  it('counts the duplicates beside a loss', () => {
    const both = logRun('0 send 4 @2;final;1 seek 0-5 1 2 4 1 2')
    expect(htmlReport(both.record, both.history)).toMatch(/Also<\/dt>\s*<dd>2 records were stored more than once/)
  })

  it('does not explain a duplicate by a promise about losses', () => {
    const twice = logRun('final;1 seek 0-4 1 2 3 3')
    expect(JSON.stringify(diagnosisOf(twice.record, twice.history))).not.toContain('promise')
  })

  it('shows an old value only from its write until the next write began', () => {
    const stale = judged('linearizability', versionedHistory('A: |-w1@5-| |-w2@6-| |-w3@7-| |-r1@5-| |-r3@7-|'))
    const [, fromNs, toNs] = stale.history.columns.time
    expect(diagnosisOf(stale.record, stale.history).contradiction.held).toEqual({ fromNs, toNs })
  })

  it('names the test of the user’s own code', () => {
    const scenario = { ...record.scenario, workload: 'own-messages', name: 'keeps orders' }
    expect(runFacts({ ...record, scenario })).toContain('test “keeps orders”')
  })
})

describe('errors', () => {
  const failing = (code, messages) =>
    historyFrom(
      messages.flatMap((message) => [
        { process: 0, f: 'read', type: 'invoke', value: null },
        { process: 0, f: 'read', type: 'fail', value: null, error: { code, message } },
      ]),
    )

  it('are illustrated by their commonest message', () => {
    const history = failing('NO_LEADER', ['Unknown topic k1', 'No route to n1:9092', 'No route to n2:9092'])
    expect(errorClasses(history)).toMatchObject([{ count: 3, example: { message: 'No route to n1:9092' } }])
  })

  it('of another tool are shown by their text', () => {
    expect(operationView(failing('foreign', ['timeout']), 0).result).toBe('fail (timeout)')
  })
})
