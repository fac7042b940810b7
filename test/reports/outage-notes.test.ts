import { expect, it } from 'vitest'
import { outageFields } from '../../harness/run/judge/availability.ts'
import { outageLine, outageNotes } from '../../reports/outage-sentences.ts'
import { conditionsOf, steady, timedHistory } from '../support/timed-requests.ts'

const NOTE = 'a client may still have been starting during the outage at 0.0 s'

it.each([
  ['during a long outage', 3e9, undefined, [NOTE]],
  ['for most of an outage above the limit', 6.5e9, 1000, [NOTE]],
  ['too briefly to explain an outage above the limit', 3e9, 1000, []],
  ['too briefly to explain a long outage', 5e6, undefined, []],
  ['during an outage below the limit', 3e9, 20_000, []],
  ['when the outage had ended', 9e9, undefined, []],
])('has the right notes if a client was starting %s', (_, untilNs, maxOutageMs, notes) => {
  const history = timedHistory([...steady(0, 7000, 'info'), ...steady(7100, 10_000, 'ok')])
  const conditions = { ...conditionsOf(), startingUntilNs: { 0: untilNs } }
  const run = { scenario: { maxOutageMs, concurrency: 1 }, faults: [], durationNs: 1e10, conditions, results: [] }
  expect(outageNotes({ ...run, ...outageFields(history, run, conditions) })).toEqual(notes)
})

it('does not mention a client’s start if other clients proved the outage', () => {
  const history = timedHistory([...steady(0, 7000, 'info'), ...steady(7100, 10_000, 'ok')])
  const conditions = { ...conditionsOf(), startingUntilNs: { 99: 6.5e9 } }
  const results = [{ verdict: 'invalid', anomalies: [{ name: 'long-outage' }] }]
  const run = { scenario: { maxOutageMs: 1000, concurrency: 2 }, faults: [], durationNs: 1e10, conditions, results }
  expect(outageNotes({ ...run, ...outageFields(history, run, conditions) })).toEqual([])
})

it('does not blame a long outage on a client that was replaced near its end, and starts quickly', () => {
  const conditions = { ...conditionsOf(), clientStartNs: 1e8, startingUntilNs: { 99: 6.5e9 } }
  expect(outageNotes(recordOf([...steady(0, 7000, 'info'), ...steady(7100, 10_000, 'ok')], conditions))).toEqual([])
})

function recordOf(requests, conditions) {
  const run = { scenario: { concurrency: 1 }, faults: [], durationNs: 1e10, conditions, results: [] }
  return { ...run, ...outageFields(timedHistory(requests), run, conditions) }
}

it('gives the reads of the topic whose writes were out, although another topic was read', () => {
  const down = [...steady(1000, 5000, 'fail', { f: 'send' }), ...steady(1000, 4000, 'fail', { f: 'poll' })]
  const up = ['send', 'poll'].flatMap((f) => steady(0, 6000, 'ok', { f, key: 'k1' }))
  const textWith = (byFunction) =>
    outageLine({ ...recordOf([...down, ...up], conditionsOf()), counts: { byFunction } }).text
  expect(textWith({ poll: {} })).toContain('no read from topic k0 for at least 3.0 s')
  expect(textWith({ consume: {} })).toContain('no read from queue k0 for at least 3.0 s')
})

it('names a server that exited, and does not call it reachable', () => {
  const record = recordOf(steady(1000, 7000, 'fail'), { ...conditionsOf(), exits: [{ node: 'n1', timeNs: 1e9 }] })
  expect(outageNotes(record)).toEqual([expect.stringContaining('n1 exited at 1.0 s')])
  expect(outageLine(record).text).not.toContain('reachable')
})

it('does not call servers reachable that stayed down after a power loss', () => {
  const record = recordOf(steady(1000, 7000, 'fail'), conditionsOf())
  expect(outageLine(record).text).toContain('reachable')
  expect(outageLine({ ...record, disks: { down: [{ node: 'n1' }] } }).text).not.toContain('reachable')
})

it('does not call a node connected that stayed down', () => {
  const requests = [...steady(1000, 8000, 'fail', { node: 'n2' }), ...steady(0, 9000, 'ok')]
  const record = recordOf(requests, conditionsOf())
  expect(outageNotes(record).join()).toContain('although n2 was connected')
  expect(outageNotes({ ...record, disks: { down: [{ node: 'n2' }] } }).join()).toMatch(
    /sent to n2 succeeded for [^,]*$/,
  )
})
