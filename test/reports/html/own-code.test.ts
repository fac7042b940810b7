import { describe, expect, it } from 'vitest'
import { compose, overallVerdict } from '../../../checkers/compose.ts'
import { runFacts } from '../../../harness/run/judge/run-facts.ts'
import { historyFrom } from '../../../harness/vitest/given-ops.ts'
import { ownCode } from '../../../harness/workloads/own-code.ts'
import { lanesOf } from '../../../reports/html/browser/operations.ts'
import { htmlReport } from '../../../reports/html/page.ts'
import { messageFlows } from '../../../reports/message-flow.ts'
import { textReport } from '../../../reports/text/run.ts'
import { emptyRun, recordOf } from '../../support/sample-run.ts'

const FINAL = { process: 'nemesis', type: 'info', f: 'phase', value: { phase: 'final' } }
const call = (f, key, asked, value = asked, more = {}) => [
  { process: 0, f, key, value: asked, ...more, type: 'invoke' },
  { process: 0, f, key, value, type: 'ok', ...more },
]
const declare = (key, consumer = true) => call('declare', key, { consumer, duplicates: true, ordered: false })
const send = (key, ...ids) => ids.flatMap((id) => call('produce', key, id))
const receive = (key, ...ids) => ids.flatMap((id) => call('receive', key, null, id))

function reportsOf(checker, ...ops) {
  const history = historyFrom(ops.flat())
  const base = recordOf({ history })
  const scenario = { ...base.scenario, workload: ownCode.name }
  const results = compose([checker], history, runFacts(scenario, ownCode))
  const record = { ...base, scenario, results, verdict: overallVerdict(results) }
  const page = htmlReport(record, history).replace(/<script.*?<\/script>/gs, '')
  return { history, page, text: textReport(record, history, { colour: false, verbose: true }), verdict: record.verdict }
}

describe('the chart of a test with messages', () => {
  it('is on a green page, and counts a retry or a duplicate once', () => {
    const failed = call('produce', 'orders', 'c', 'c', { process: 1, type: 'info' })
    const sends = send('orders', 'a', 'a', ['b', 'group'])
    const { page, verdict } = reportsOf(
      'delivery',
      declare('orders'),
      sends,
      failed,
      receive('orders', 'a', 'b', 'b'),
      FINAL,
    )
    expect(verdict).toBe('valid')
    expect(page).toContain('Messages of orders: 3 sent, 2 acknowledged, 2 handled.')
    expect(page).not.toContain('acknowledged here')
  })

  it('takes the first read that has a message if there is no consumer, and marks only messages that were due', () => {
    const read = call('read-all', 'orders', null, ['a'])
    const { page, history } = reportsOf(
      'delivery',
      declare('orders', false),
      send('orders', 'a', 'b'),
      FINAL,
      read,
      read,
      send('orders', 'late'),
    )
    expect([...messageFlows(history)[0].handled]).toEqual([['a', history.op(8).time]])
    expect(page).toContain('3 acknowledged, 1 found by a final read.')
    expect(page).toContain('>1 acknowledged here, but not found by a final read')
  })

  it('follows the last rules of a recorder, and gives a further recorder the same sends', () => {
    const further = call('declare', 'audit', { consumer: true, topic: 'orders' })
    const ending = [...declare('orders', false), ...call('read-all', 'orders', null, ['a'])]
    const history = historyFrom(
      [declare('orders'), further, send('orders', 'a', 'b'), receive('audit', 'b'), ending].flat(),
    )
    expect(messageFlows(history).map(({ sent, handled }) => [sent.size, ...handled.keys()])).toEqual([
      [2, 'a'],
      [2, 'b'],
    ])
  })

  it('begins with the topic whose consumer got nothing, and keeps its name text', () => {
    const healthy = [declare('orders'), send('orders', 'a'), receive('orders', 'a')].flat()
    const { page } = reportsOf(
      'delivery',
      healthy,
      declare('<blink>'),
      send('<blink>', 'a'),
      FINAL,
      call('read-all', '<blink>', null, ['a']),
    )
    expect(page).toMatch(/blink&gt;: 1 sent, 1 acknowledged, 0 handled.*Messages of orders/s)
    expect(page).not.toContain('<blink>')
  })
})

describe('the callers in a test of own code', () => {
  it('are named by their role or by the user, though one process made all calls', () => {
    const read = call('read', 'flag', null, 'off', { node: 'billing2' })
    const { page, text } = reportsOf('linearizability', call('write', 'flag', 'off'), call('write', 'flag', 'on'), read)
    expect(page).toMatch(/>writes of flag<\/text>.*>billing2<\/text>/s)
    expect(page).toContain('a writer of flag wrote on')
    expect(text).toMatch(/writes of flag +write.*billing2 +read/s)
    expect(page + text).not.toMatch(/process \d|(on|at) billing2/)
  })

  it('get a further lane of the timeline only for calls that overlap', () => {
    const calls = [
      ['sends', 0],
      ['sends', 1],
      ['consumer', 4],
      ['sends', 8],
    ]
    const lanes = lanesOf(
      calls.map(([caller, startNs]) => ({ caller, process: caller, node: '', startNs, endNs: startNs + 2 })),
    )
    expect(lanes.map((lane) => lane.map(({ startNs }) => startNs))).toEqual([[4], [0], [1, 8]])
  })
})

it('the page of a session without operations is about its faults, and has no totals', () => {
  const { record, history } = emptyRun()
  const session = { ...record, scenario: { ...record.scenario, workload: 'own-code' } }
  const [first] = htmlReport(session, history).split('</section>')
  expect(first).toContain('<h1 id="verdict">The faults of this session</h1>')
  expect(first).not.toMatch(/nothing can be concluded|not checked|Why there is no verdict/)
  expect(htmlReport(record, history)).toContain('Unknown: nothing can be concluded')
})
