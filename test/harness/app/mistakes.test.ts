import { expect, it } from 'vitest'
import { causeInProducer, causeOfLoss, isOvertaken } from '../../../harness/app/mistakes.ts'

/** A word is an event of app1. `held:db` is a request to a database, `held:brokers` one to a broker, and `app2/` names another instance. */
function trail(words) {
  return words.split(' ').flatMap((word) => {
    const [, instance = 'app1', what, place] = /^(?:(\w+)\/)?(\w+)(?::(\w+))?$/.exec(word) ?? []
    return what === undefined ? [] : { what, instance, ...(place && { place }) }
  })
}

const USUAL = {
  step: 'disconnect',
  habits: [],
  seen: new Set(['delivered', 'acknowledged']),
  usualRequests: 2,
  deliveryLimit: 3,
  isOfSpare: false,
}
const REQUEUED = 'delivered failed:db requeued '
const BLIND = { usualRequests: 0, seen: new Set(['delivered']) }

it.each([
  ['delivered passed:db held:db acknowledged killed', {}, 'early-commit'],
  ['delivered acknowledged held:db reset', { habits: ['rejects', 'no-confirms'] }, 'early-commit'],
  ['delivered acknowledged killed', { habits: ['timed-commits'] }, 'timed-commits'],
  ['delivered held:brokers acknowledged killed', { habits: ['no-confirms'] }, 'no-confirms'],
  ['delivered held:db killed', { habits: ['auto-ack'] }, 'auto-ack'],
  ['delivered held:db reset acknowledged', { habits: ['timed-commits'] }, 'ignored-error'],
  ['delivered failed:db failed:db acknowledged killed', { habits: ['rejects'] }, 'ignored-error'],
  ['delivered failed:db passed:db acknowledged', {}, undefined],
  ['delivered held:db reset rejected', {}, 'rejects'],
  [REQUEUED.repeat(3), { habits: ['rejects'] }, 'rejects'],
  [REQUEUED.repeat(2), { habits: ['rejects'] }, undefined],
  [`${REQUEUED.repeat(3)} delivered failed:db acknowledged`, { habits: ['rejects'] }, 'ignored-error'],
  [
    'delivered passed:db held:db reset requeued delivered passed:db acknowledged',
    { habits: ['rejects'] },
    'skips-unfinished',
  ],
  ['delivered passed:db held:db app2/delivered killed app2/acknowledged', {}, 'skips-unfinished'],
  ['delivered killed app2/delivered app2/acknowledged', {}, undefined],
  ['delivered terminated acknowledged', { habits: ['timed-commits'] }, 'drops-at-shutdown'],
  ['delivered terminated acknowledged', { isOvertaken: true }, 'commits-ahead'],
  ['delivered acknowledged terminated', {}, 'early-commit'],
  ['delivered acknowledged terminated', { usualRequests: 0, step: 'faults', habits: ['leader-acks'] }, 'leader-acks'],
  ['delivered held:db killed', { habits: ['transient'] }, 'transient'],
  ['', { habits: ['transient'] }, 'transient'],
  ['', { habits: ['auto-ack'], step: 'kill-brokers' }, 'auto-ack'],
  ['acknowledged', { isOfSpare: true }, 'starts-at-latest'],
  ['delivered terminated acknowledged', { isOfSpare: true }, 'drops-at-shutdown'],
  ['', { habits: ['rejects', 'timed-commits'] }, undefined],
  ['delivered passed:db passed:brokers acknowledged', { step: 'kill-brokers', habits: ['leader-acks'] }, 'leader-acks'],
  ['delivered passed:db passed:brokers acknowledged killed', { habits: ['leader-acks'] }, undefined],
  ['delivered passed:db acknowledged passed:db killed', { endsWithCommit: true }, 'early-commit'],
  ['delivered held:db acknowledged killed', { waitsForAnyResult: true }, 'early-commit'],
  ['delivered killed', BLIND, 'early-commit'],
  ['delivered reset killed', BLIND, undefined],
])('the events "%s" with %j point to %s', (words, more, mistake) => {
  expect(causeOfLoss(trail(words), { ...USUAL, ...more })).toBe(mistake)
})

it.each([
  [true, 'commits-ahead'],
  [false, 'timed-commits'],
])(
  "a later input's commit covers a held one, and the service waits for any result: %s",
  (waitsForAnyResult, mistake) => {
    const events = trail('delivered held:db acknowledged killed').map((event) => ({ ...event, withLater: 2 }))
    expect(causeOfLoss(events, { ...USUAL, habits: ['timed-commits'], waitsForAnyResult })).toBe(mistake)
  },
)

it('an input is overtaken only by a finished one that the same acknowledgement covered', () => {
  // One commit covers 10, 11, 12 and 14, and another instance acknowledges 13.
  const of = (id) => [{ what: 'acknowledged', ...(id < 13 && { withLater: 14 }) }]
  const by = (finished) => isOvertaken(11, { of }, [finished])
  expect([10, 12, 13, 14].map(by)).toEqual([false, true, false, true])
})

it.each([
  ['requested passed:db held:db killed', 'dual-write'],
  ['requested passed:db failed:db answered', 'dual-write'],
  // In the others, an outbox may still have the event.
  ['requested passed:db held:brokers killed', undefined],
  ['requested passed:db failed:brokers failed:db answered', undefined],
  ['requested passed:db answered held:brokers killed', undefined],
  ['requested passed:db killed app2/held:brokers', undefined],
  ['requested passed:db killed held:brokers killed', undefined],
  ['requested passed:db held:db passed:db killed', undefined],
  ['requested passed:db passed:db answered', undefined],
])('a request that was not acknowledged, has a row and the trail "%s" has the cause %s', (words, cause) => {
  expect(causeInProducer(trail(words), { step: 'disconnect', habits: [], events: 1, isAccepted: false })).toBe(cause)
})
