import { describe, expect, it } from 'vitest'
import { producer } from '../../../checkers/producer/producer.ts'
import { historyOf } from '../../../harness/conformance/declared-samples.ts'
import { DEFAULT_BUDGET } from '../../../harness/contracts/checker.ts'

const STRICT = { forbidsDuplicates: true, forbidsReordering: true }
const send = (value, more = {}) => ({ f: 'send', value, returns: [null, value], ...more })
const control = (value) => send(value, { f: 'control' })
const poll = (messages, from = 0) => ({
  f: 'poll',
  value: 'next',
  returns: { from, next: from + messages.length, records: messages.map((message, i) => [from + i, message]) },
})
const wholeLog = (messages) => [poll(messages), poll([], messages.length)]

/** Checks the operations, and expects the recheck to find the same anomalies. */
function check(operations, facts = {}) {
  const history = historyOf(operations)
  const result = producer.check(history, facts, DEFAULT_BUDGET)
  expect(producer.twin(history, facts)).toEqual(result.anomalies.map(({ name, key }) => ({ name, key })))
  return result
}

describe('a producer on a log', () => {
  it('is held to an acknowledgement that came after the deadline', () => {
    const sent = [send(1), { f: 'send', value: 2, type: 'info', process: 1 }]
    const withLate = (returns) => check([...sent, { f: 'read-late-acks', returns }, control(9), ...wholeLog([1, 9])])
    expect(withLate([[null, 2]]).stats.k).toMatchObject({ verdict: 'invalid', acknowledged: 2, late: 1, lost: 1 })
    expect(withLate([]).verdict).toBe('valid')
  })

  it.each([
    ['the polls stop before the last control message', [send(1), send(2), control(9), ...wholeLog([1])]],
    ['records are still arriving', [send(1), send(2), control(9), poll([9, 1])]],
    ['the polls leave a gap', [send(1), control(9), poll([1]), poll([9], 5), poll([], 6)]],
    ['it acknowledged nothing', [send(1, { type: 'fail', returns: 1 }), control(9), ...wholeLog([9])]],
  ])('is unknown if %s', (_, operations) => expect(check(operations).verdict).toBe('unknown'))

  it('has its duplicates and reorderings counted even if they are allowed', () => {
    const operations = [send(1), send(2), control(9), ...wholeLog([2, 1, 2, 9])]
    expect(check(operations).stats.k).toMatchObject({ verdict: 'valid', duplicated: 1, reordered: 1 })
    expect(check(operations, STRICT).anomalies.map(({ name }) => name)).toEqual(['duplicate', 'nonmonotonic-send'])
  })

  it('is held to the order of its requests, and not to that of their values', () => {
    expect(check([send(7), send(2), control(9), ...wholeLog([7, 2, 9])], STRICT).verdict).toBe('valid')
  })

  it('is not blamed for a record that was polled twice', () => {
    expect(check([send(1), control(9), poll([1]), ...wholeLog([1, 9])], STRICT).verdict).toBe('valid')
  })

  it.each([
    ['The broker kept all', [send(2), control(1), send(3), control(9), ...wholeLog([1, 9])]],
    ['may be at fault', [control(1), send(2), send(3), control(9), ...wholeLog([1, 9])]],
    ['may be at fault', [send(2), control(1), send(3), send(4), control(9), ...wholeLog([1, 3, 9])]],
    ['The broker or its settings are at fault', [control(1), send(2), control(9), ...wholeLog([9])]],
    ['The producer or the broker may be at fault', [send(2), control(9), ...wholeLog([9])]],
  ])('gets a cause for its loss from the control messages: %s', (cause, operations) => {
    expect(check(operations).anomalies[0].cause).toContain(cause)
  })

  it('gets a result of its own beside another producer', () => {
    const other = [send(2), control(9), ...wholeLog([9])].map((op) => ({ ...op, key: 'other' }))
    const { stats } = check([send(1), control(9), ...wholeLog([1, 9]), ...other])
    expect([stats.k.verdict, stats.other.verdict]).toEqual(['valid', 'invalid'])
  })
})

describe('a producer on a queue', () => {
  const [first, again] = [(message) => [message, 0], (message) => [message, 1]]
  it.each([
    ['valid', 'a message is redelivered', [first(1), first(2), again(1)], 0],
    ['invalid', 'a message is stored twice', [first(1), first(2), first(1)], 0],
    ['invalid', 'a message is missing', [first(1)], 0],
    ['unknown', 'a missing message may be held by a consumer', [first(1)], 1],
  ])('is %s if %s', (verdict, _, deliveries, held) => {
    const published = [1, 2].map((value) => ({ f: 'publish', value }))
    expect(check([...published, { f: 'drain', returns: { deliveries, ready: 0, held } }], STRICT).verdict).toBe(verdict)
  })
})
