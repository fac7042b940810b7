import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { availability } from '../../checkers/availability/availability.ts'
import { findOutages } from '../../harness/core/outages/find-outages.ts'
import { conditionsOf, MS, NODES, steady, timedHistory } from '../support/timed-requests.ts'

const around = (requests, fields) => [[900, 10, 'ok', fields], ...requests, [7100, 10, 'ok', fields]]
const down = (fields) => around(steady(1000, 7000, 'fail', fields), fields)
const up = (fields) => steady(0, 8000, 'ok', fields)
const sends = (topics, ...end) => ({
  f: 'txn',
  key: undefined,
  value: [...topics.map((each) => ['send', each, 1]), ...end],
})
const BLOCKED = around([
  [1000, 6000, 'info'],
  [7000, 10, 'fail'],
])

describe('the limit on outages', () => {
  it.each([
    ['refused writes', 6000, down()],
    ['refused reads beside working writes', 6000, [...down({ f: 'read' }), ...up()]],
    [
      'refused transactions beside those that only read',
      6000,
      [...down({ f: 'transaction', value: [['w', 'x', 1]] }), ...up({ f: 'transaction', value: [['r', 'x', null]] })],
    ],
    ['refused publishes beside working consumers', 6000, [...down({ f: 'publish' }), ...up({ f: 'consume' })]],
    ['refused sends beside a function that needs no cluster', 6000, [...down({ f: 'send' }), ...up({ f: 'assign' })]],
    ['one topic beside a working one', 6000, [...down({ f: 'send', key: 'k1' }), ...up({ f: 'send' })]],
    ['one topic of transactions beside a working one', 6000, [...down(sends(['a'])), ...up(sends(['b']))]],
    ['a topic that larger transactions reach', 0, [...down(sends(['a'])), ...up(sends(['a', 'b']))]],
    ['transactions that abort on purpose', 0, [...down(sends(['a'], ['abort'])), ...up(sends(['b']))]],
    ['a queue that only probes use', 0, [...down({ f: 'enqueue', key: 'probe-1' }), ...up({ f: 'enqueue' })]],
    ['one register beside a working one', 0, [...down({ key: 'k1' }), ...up()]],
    ['one node beside a working one', 0, [...down({ node: 'n2' }), ...up()]],
    ['an outage that never ends', 6000, down().slice(0, -1)],
    ['an outage from the start', 6000, down().slice(1)],
    ['two outages with one success between them', 3000, [...down(), [4020, 10, 'ok']]],
    ['requests that are held and then succeed', 5600, around(steady(1000, 7000).map(([ms]) => [ms, 7110 - ms, 'ok']))],
    ['polls that wait for a message', 0, steady(1000, 7000).map(([ms]) => [ms, 7110 - ms, 'ok', { f: 'poll' }])],
    ['one lost request with a long deadline', 0, around([[1000, 6000, 'info']])],
    ['a blocked client that fails again', 6000, BLOCKED],
    ['a blocked client that wakes in the next fault', 0, BLOCKED, conditionsOf(), [6900]],
    [
      'two failures between which nobody asked',
      0,
      around([
        [1000, 10, 'fail'],
        [7000, 10, 'fail'],
      ]),
    ],
    [
      'sends that ask for no answer',
      0,
      around(steady(1000, 7000, 'info', { error: { code: 'UNCONFIRMED', message: '' } })),
    ],
    ['final reads of which none is served', 6000, steady(61_000, 67_000, 'fail').concat([[0, 10, 'ok']])],
    ['final reads that go on after others were served', 0, steady(61_000, 67_000, 'fail').concat([[60_500, 10, 'ok']])],
    ['the refusals of a dead node', 0, down(), conditionsOf({ 950: ['n2', 'n3'] })],
    ['an outage that lacks a majority for a while', 3950, down(), conditionsOf({ 2000: [], 4050: NODES })],
    ['an outage in which ordeal stood still briefly', 5500, down(), conditionsOf({}, [[2000, 2500]])],
  ])(
    'counts %s as at least %i ms, and so does the recheck',
    (_, ms, requests, conditions = conditionsOf(), faults = []) => {
      const history = timedHistory(requests, faults)
      const judged = (maxOutageMs) => [
        availability.check(history, { maxOutageMs, conditions }).verdict,
        availability.twin(history, { maxOutageMs, conditions }).length,
      ]
      expect(judged(ms)).toEqual([expect.stringMatching(/^(valid|unknown)/), 0])
      if (ms > 0) expect(judged(ms - 1)).toEqual(['invalid', 1])
    },
  )

  it.each([
    ['unknown', 'fills most of the outage', [1500, 6500]],
    ['unknown', 'came before the limit was reached', [1500, 2600]],
    ['invalid', 'came after the limit was exceeded', [5500, 6600]],
    ['invalid', 'came after the outage', [7200, 9000]],
  ])('is %s if a long pause of ordeal %s', (verdict, _, pause) => {
    const facts = { maxOutageMs: 3000, conditions: conditionsOf({}, [pause]) }
    expect(availability.check(timedHistory(down()), facts).verdict).toBe(verdict)
  })

  it.each([
    [5999, 'unknown'],
    [6210, 'valid'],
  ])('of %i ms is %s for an outage of 6 s that possibly had a majority', (maxOutageMs, verdict) => {
    const conditions = { majorities: [{ timeNs: 0, nodes: [], possibly: NODES }], pauses: [] }
    expect(availability.check(timedHistory(down()), { maxOutageMs, conditions }).verdict).toBe(verdict)
  })

  it.each([
    ['service begins before the first fault', down().slice(1), [8000]],
    ['a fault begins meanwhile', down().slice(1), [2000]],
    ['no write ever succeeds', [...down().slice(1, -1), ...up({ f: 'read' })], []],
  ])('is unknown if the clients may be starting for longer than the limit, and %s', (_, requests, faults) => {
    const history = timedHistory(requests, faults)
    const conditions = { ...conditionsOf(), startingUntilNs: requests.map(() => 7110 * MS) }
    expect(findOutages(history, conditions)[0]?.leastNs).toBeGreaterThan(1000 * MS) // Reports still show the outage.
    expect(availability.twin(history, { maxOutageMs: 1000, conditions })).toEqual([])
    expect(availability.check(history, { maxOutageMs: 1000, conditions }).verdict).toBe('unknown')
  })

  it.each([
    ['refused writes', 6210, down()],
    ['one lost request', 6210, around([[1000, 6000, 'info']])],
    ['one request that is held briefly', 400, around([[1000, 400, 'ok']])],
    ['one node beside a working one', 10, [...down({ node: 'n2' }), ...up()]],
    ['an outage that lacks a majority for a while', 4160, down(), conditionsOf({ 2000: [], 4050: NODES })],
    ['the set-up of a topic', 7110, down().slice(1), { rules: { functions: {}, probed: [], hasSetUp: true } }],
    ['a time in which nobody asked', 52_890, around([]), { rules: { functions: {}, probed: [{ of: 'write' }] } }],
  ])('is kept by %s only from %i ms on, and is undecided just below', (_, ms, requests, given) => {
    const conditions = { ...conditionsOf(), ...given }
    const verdict = (maxOutageMs) => availability.check(timedHistory(requests), { maxOutageMs, conditions }).verdict
    expect([verdict(ms - 1), verdict(ms)]).toEqual(['unknown', 'valid'])
  })

  it('allows every message of a window the time for the start of its client', () => {
    const requests = down().slice(1)
    const judged = (windows) => {
      const rules = { functions: {}, probed: [], windows }
      const conditions = { ...conditionsOf(), startingUntilNs: { 0: 7110 * MS }, rules }
      const given = [timedHistory(requests, [2000]), { maxOutageMs: 1000, conditions }]
      return [availability.check(...given).verdict, availability.twin(...given).length]
    }
    expect(judged({ size: requests.length, workers: 1 })).toEqual(['unknown', 0])
    expect(judged(undefined)).toEqual(['invalid', 1])
  })

  it('does not blame the store for the set-up of a topic', () => {
    const conditions = { ...conditionsOf(), rules: { functions: {}, probed: [], hasSetUp: true } }
    const given = [timedHistory(down().slice(1)), { maxOutageMs: 1000, conditions }]
    expect([availability.check(...given).verdict, availability.twin(...given)]).toEqual(['unknown', []])
  })

  it('is unknown if nothing says when a majority was running', () => {
    expect(availability.check(timedHistory(down()), { maxOutageMs: 1000 }).verdict).toBe('unknown')
  })

  it('agrees with the recheck to the millisecond on random histories', () => {
    const one = fc.constantFrom
    const fields = fc.record({ f: one('send', 'send', 'poll'), key: one('k0', 'k1'), node: one(...NODES) })
    const requests = fc.array(fc.tuple(fc.nat(20_000), one(5, 700, 4000), one('ok', 'fail', 'info', 'info'), fields), {
      minLength: 40,
    })
    const changes = fc.array(fc.tuple(fc.nat(20_000), one([], NODES, ['n1', 'n2'])), { maxLength: 4 })
    const agree = (given, changed, faults, pauseMs) => {
      const history = timedHistory(given, faults)
      const startingUntilNs = given.map(([ms], process) => (process % 3 === 0 ? (ms + 300) * MS : 0))
      const conditions = { ...conditionsOf(Object.fromEntries(changed), [[pauseMs, pauseMs + 600]]), startingUntilNs }
      const { longestMs } = availability.check(history, { maxOutageMs: 100, conditions }).stats ?? {}
      fc.pre(longestMs > 100)
      expect(availability.twin(history, { maxOutageMs: longestMs, conditions })).toEqual([])
      const facts = { maxOutageMs: longestMs - 1, conditions }
      const keys = (found) => new Set(found.map(({ key }) => key))
      expect(keys(availability.twin(history, facts))).toEqual(keys(availability.check(history, facts).anomalies))
    }
    fc.assert(fc.property(requests, changes, fc.array(fc.nat(20_000)), fc.nat(20_000), agree), {
      seed: 1,
      numRuns: 150,
    })
  })
})

it('the bounds of an outage hold its true length, whether requests are refused, lost or held', () => {
  const holds = (lengthMs, deadlineMs, fates) => {
    const endMs = 1000 + lengthMs
    const requests = fates.flatMap((fate, client) => {
      const own = []
      for (let ms = client * 7; ms < endMs + deadlineMs + 500; ms += own.at(-1)[1] + 200) {
        if (ms < 1000 || ms >= endMs) own.push([ms, 5, 'ok'])
        else if (fate === 'held' && endMs - ms < deadlineMs) own.push([ms, endMs - ms + 5, 'ok'])
        else own.push(fate === 'refused' ? [ms, 5, 'fail'] : [ms, deadlineMs, 'info'])
      }
      return own
    })
    const [{ leastNs, mostNs }] = findOutages(timedHistory(requests))
    const slackMs = 500 + (fates.includes('refused') ? 0 : deadlineMs + 500)
    expect(lengthMs - leastNs / MS).toSatisfy((ms) => ms >= 0 && ms <= slackMs)
    expect(mostNs / MS - lengthMs).toSatisfy((ms) => ms >= 0 && ms <= slackMs)
  }
  const fates = fc.array(fc.constantFrom('refused', 'lost', 'held'), { minLength: 1, maxLength: 3 })
  fc.assert(fc.property(fc.integer({ min: 1000, max: 12_000 }), fc.constantFrom(300, 2000, 15_000), fates, holds), {
    seed: 1,
  })
})
