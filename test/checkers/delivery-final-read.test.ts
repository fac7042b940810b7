/** Checks that the user's final read is judged as the kind of list that it is. The histories have the form in which releases store them. */
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { delivery } from '../../checkers/delivery/delivery.ts'
import { historyFrom } from '../../harness/vitest/given-ops.ts'

const FINAL = { process: 'nemesis', type: 'info', f: 'phase', value: { phase: 'final' } }
const call = (f, asked, value = asked) => [
  { process: 0, f, key: 'jobs', value: asked, type: 'invoke' },
  { process: 0, f, key: 'jobs', value, type: 'ok' },
]
const place = (kind, ids, nameless = 0) => ({ place: kind, kind, inputs: [...ids], nameless })
const queue = (ids, more = {}) => ({
  unsettled: null,
  places: [place('due', ids)],
  groups: [],
  passed: null,
  left: ids.length,
  isAutoAcked: false,
  ...more,
})
const topic = (passed, ids = '') => queue(ids, { groups: ['g'], passed: [...passed] })

/** Sends a, b and c, and returns the verdict with its anomalies and doubts, after the recheck has agreed. */
function outcomeOf(
  list,
  broker,
  { received = 'abc', late = '', since = '', isListFirst = false, count = undefined, ...rules } = {},
) {
  const sends = (ids) => [...ids].flatMap((id) => call('produce', id))
  const reads = [broker ? call('ask-broker', null, broker) : [], sends(late), call('read-all', null, [...list])]
  const history = historyFrom(
    [
      call('declare', { consumer: true, duplicates: true, ordered: false, hasOwnRead: true, ...rules }),
      sends('abc'),
      [...received].flatMap((id) => call('receive', null, id)),
      FINAL,
      count ? call('count-left', null, count) : [],
      [...since].flatMap((id) => call('receive', null, id)),
      ...(isListFirst ? reads.toReversed() : reads),
    ].flat(),
  )
  const { verdict, anomalies, doubts = [] } = delivery.check(history, {})
  const names = anomalies.map(({ name }) => name)
  expect(delivery.twin(history).map(({ name }) => name)).toEqual(names)
  return [verdict, ...names, ...doubts.map(({ code }) => code)].join(' ')
}

const LOST = 'invalid lost-message'
const REPEATED = 'invalid duplicate-message'
const UNCLEAR = 'unknown final-read-unclear'
const ONCE = { duplicates: false }
const counted = (left, consumers = 0) => ({ count: { left, consumers } })

describe('a final read of a stated kind', () => {
  it.for([
    ['results', 'has all received ids', 'abc', {}, 'valid'],
    ['results', 'lacks one', 'ab', {}, LOST],
    ['results', 'is empty', '', {}, LOST],
    ['results', 'repeats one', 'abcc', ONCE, REPEATED],
    ['results', 'repeats one where that is allowed', 'abcc', {}, 'valid'],
    ['broker', 'has one received id', 'c', {}, 'valid'],
    ['broker', 'repeats a received id', 'cc', ONCE, 'valid'],
    ['broker', 'has the id that was not received', 'bc', { received: 'ab' }, 'unknown delivery-pending'],
    ['broker', 'lacks the id that was not received', 'b', { received: 'ab' }, LOST],
  ])('is judged as a list of the %s if it %s', ([finalReadOf, , list, more, expected]) =>
    expect(outcomeOf(list, undefined, { finalReadOf, ...more })).toBe(expected),
  )

  it("keeps that kind, whatever the broker's facts suggest", () => {
    expect(outcomeOf('c', queue('c'), { finalReadOf: 'results' })).toBe(LOST)
    expect(outcomeOf('c', queue(''), { finalReadOf: 'broker' })).toBe('valid')
  })
})

describe('a final read of no stated kind', () => {
  it.for([
    ['is what the queue has', 'c', queue('c'), {}, 'valid'],
    ['is what the group has left', 'c', topic('ab', 'c'), {}, 'valid'],
    ['is the whole topic, which has a message twice', 'abcc', topic('abcc'), ONCE, 'valid'],
    ['has the dead letters too', 'bc', queue('', { places: [place('due', 'c'), place('dead', 'b')] }), {}, 'valid'],
    ['is what the queue has, and a message is nowhere', 'b', queue('b'), { received: 'ab' }, LOST],
    ['has an id that the queue lacks', 'bc', queue('c'), {}, LOST],
    ['has an id that the group has passed, but not all of them', 'ab', topic('abc'), {}, LOST],
    ['has an id more often than the topic', 'abcc', topic('abc'), ONCE, REPEATED],
    ['is a part of what the queue has', 'c', queue('bc'), {}, UNCLEAR],
    ['lacks only an id that the queue still has', 'ab', queue('abc'), {}, UNCLEAR],
    ['has no facts beside it', 'c', undefined, {}, UNCLEAR],
    ['repeats an id, and has no facts beside it', 'abcc', undefined, ONCE, UNCLEAR],
    ['came before the facts', 'c', queue(''), { isListFirst: true }, UNCLEAR],
    ['has an id that was sent again after the facts', 'c', queue(''), { late: 'c' }, UNCLEAR],
    ['has an id that a consumer may hold', 'c', queue('', { unsettled: 'one is held' }), {}, UNCLEAR],
    ['has an id that an unreadable message may have', 'c', queue('', { places: [place('due', '', 1)] }), {}, UNCLEAR],
    ['may be a topic whose ids were not found', 'abcc', queue('', { groups: ['g'] }), ONCE, UNCLEAR],
    ['has every id, so that its kind does not matter', 'abc', undefined, ONCE, 'valid'],
    ['is empty', '', queue(''), {}, 'valid'],
    ['is all that a queue without a consumer had before', 'c', queue(''), counted(1), 'valid'],
    ['is all that a group without members had left before', 'c', topic('abc'), counted(1), 'valid'],
    ['is as long as a queue with a consumer was before', 'c', queue(''), counted(1, 1), UNCLEAR],
    ['is as long as a queue was that has delivered since', 'c', queue(''), { ...counted(1), since: 'c' }, UNCLEAR],
    ['is shorter than the queue was before', 'c', queue(''), counted(2), UNCLEAR],
    ['is a part of what the queue had before, and the rest waits', 'c', queue('b'), counted(2), UNCLEAR],
    ['is longer than the queue was before', 'bc', queue(''), counted(1), LOST],
    [
      'is as long as the queue was before, which has lost nothing since',
      'c',
      queue('b'),
      counted(1),
      `${LOST} delivery-pending`,
    ],
    ['lacks an id that was not received, which is a loss for both kinds', 'b', undefined, { received: 'ab' }, LOST],
    ['was stored by 0.5.0, where it always was the broker', 'c', undefined, { hasOwnRead: undefined }, 'valid'],
  ])('is judged rightly if it %s', ([, list, broker, more, expected]) =>
    expect(outcomeOf(list, broker, more)).toBe(expected),
  )

  const ids = fc.array(fc.constantFrom(...'abc'), { maxLength: 4 })

  it('never fails a correct consumer if it lists what ordeal finds in the broker', () => {
    const property = fc.property(ids, ids, (passed, left) => {
      expect(outcomeOf(left, queue(left))).toBe('valid')
      expect(outcomeOf(left, topic(passed, left))).toBe('valid')
      expect(outcomeOf([...passed, ...left], topic([...passed], left), ONCE)).not.toMatch(/^invalid|unclear/)
    })
    fc.assert(property, { seed: 1, numRuns: 50 })
  })

  it('is invalid only if it would be so as a list of results', () => {
    const brokers = fc.oneof(
      fc.constant(undefined),
      ids.map(queue),
      fc.tuple(ids, ids).map(([passed, left]) => topic(passed, left)),
    )
    const property = fc.property(
      ids,
      brokers,
      ids,
      fc.boolean(),
      fc.nat(3),
      (list, broker, received, duplicates, left) => {
        const as = (finalReadOf) => outcomeOf(list, broker, { received, duplicates, finalReadOf, ...counted(left) })
        if (as(undefined).startsWith('invalid')) expect(as('results')).toMatch(/^invalid/)
        if (as('broker').startsWith('invalid')) expect(as(undefined)).toMatch(/^invalid/)
      },
    )
    fc.assert(property, { seed: 1, numRuns: 150 })
  })
})
