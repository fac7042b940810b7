/**
 * Tests how the Kafka client classifies the brokers' error codes, and how many Produce requests it sends for one
 * operation.
 */
import { afterEach, describe, expect, it, vi } from 'vitest'
import { openClient } from '../../../systems/kafka/client.ts'
import type { Library } from '../../../systems/kafka/sender.ts'
import type { SessionOptions } from '../../../systems/kafka/session.ts'
import { type FakeBroker, fakeBroker } from './fake-broker.ts'

const SINGLE: SessionOptions = { acks: -1, idempotent: false, retries: false, readCommitted: true }

let broker: FakeBroker
afterEach(() => broker.close())

async function sendOnce(codes: readonly number[], options: SessionOptions, library: Library = 'platformatic') {
  broker = await fakeBroker(codes)
  const client = openClient(broker.target, options, library)
  const { type, value, error } = await client.invoke({ f: 'send', key: 'k0', value: 5 }, 3_000)
  await client.close()
  return { type, value, code: error?.code, produced: broker.produced() }
}

describe.each(['platformatic', 'kafkajs'] as const)(
  'a Kafka send with the library %s, without idempotence,',
  (library) => {
    it('completes as ok with its offset', async () => {
      expect(await sendOnce([0], SINGLE, library)).toEqual({ type: 'ok', value: [0, 5], code: undefined, produced: 1 })
    })

    it.each([
      [6, 'NOT_LEADER_OR_FOLLOWER', 'info'],
      [7, 'REQUEST_TIMED_OUT', 'info'],
      [20, 'NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'info'],
      [19, 'NOT_ENOUGH_REPLICAS', 'fail'],
      [10, 'MESSAGE_TOO_LARGE', 'fail'],
    ])('is sent once and classified by the code if the broker answers with error %i', async (code, name, type) => {
      expect(await sendOnce([code, 0], SINGLE, library)).toEqual({ type, value: 5, code: name, produced: 1 })
    })
  },
)

it.each(['platformatic', 'kafkajs'] as const)(
  'a Kafka send with the library %s and acks=0 is sent and has an unknown outcome',
  async (library) => {
    const { produced: _, ...answer } = await sendOnce([0], { ...SINGLE, acks: 0 }, library)
    expect(answer).toEqual({ type: 'info', value: 5, code: 'UNACKNOWLEDGED' })
    await vi.waitFor(() => expect(broker.produced()).toBe(1))
  },
)

/**
 * These tests record how each library handles sequence errors without idempotence, although a real broker never returns
 * them then. The default library resends the record, and kafkajs does not.
 */
describe.each([
  [45, 'OUT_OF_ORDER_SEQUENCE_NUMBER'],
  [59, 'UNKNOWN_PRODUCER_ID'],
])('a Kafka send without idempotence that gets error %i', (code, name) => {
  it('is resent exactly once by @platformatic/kafka', async () => {
    expect(await sendOnce([code, 0], SINGLE)).toMatchObject({ type: 'ok', produced: 2 })
    broker.close()
    expect(await sendOnce([code], SINGLE)).toMatchObject({ type: 'info', code: name, produced: 2 })
  })

  it('is not resent by kafkajs, and has an unknown outcome', async () => {
    expect(await sendOnce([code, 0], SINGLE, 'kafkajs')).toMatchObject({ type: 'info', code: name, produced: 1 })
  })
})

/**
 * These tests document the retries that the Kafka library makes by itself. They happen in a run only if a setting
 * enables idempotence.
 */
describe('an idempotent Kafka send', () => {
  const idempotent = { ...SINGLE, idempotent: true }

  it.each([
    [7, 2],
    [20, 2],
    [45, 2],
    [59, 2],
  ])('is resent by the library after error %i, and then succeeds', async (code, produced) => {
    expect(await sendOnce([code, 0], idempotent)).toMatchObject({ type: 'ok', produced })
  })

  it.each([45, 59, 6, 19])('has an unknown outcome if it keeps getting error %i', async (code) => {
    expect(await sendOnce([code], idempotent)).toMatchObject({ type: 'info' })
  })
})

it.each([
  ['platformatic', false, [0, 0, 0], 'ok', 300, 99],
  ['platformatic', false, [0, 19, 0], 'fail', 200, 99],
  ['platformatic', false, [19, 7, 0], 'info', 100, 99],
  ['platformatic', true, [0], 'ok', 300, 299],
  ['kafkajs', false, [0], 'ok', 300, 299],
])(
  'a window of %s (idempotent: %s) whose batches get the codes %j ends as %s',
  async (library, idempotent, codes, outcome, count, lastOffset) => {
    broker = await fakeBroker(codes)
    const acknowledged = new Map()
    const acknowledge = (first, results) => results.map((result, i) => acknowledged.set(first + i, result))
    const window = { values: Array.from({ length: 300 }, (_, i) => i + 1), acknowledge }
    const client = openClient(broker.target, { ...SINGLE, idempotent }, library)
    const { type } = await client.invoke({ f: 'send', key: 'k0', value: 1, window }, 30_000)
    await client.close()
    // The fake broker puts every batch at offset 0.
    expect([type, broker.produced(), acknowledged.size, acknowledged.get(299)]).toEqual([
      outcome,
      codes.length,
      count,
      [lastOffset, 300],
    ])
  },
)
