/** Tests how a poll handles the deliveries of a RabbitMQ stream, using a fake channel. */
import { describe, expect, it } from 'vitest'
import type { Json } from '../../../harness/core/json.ts'
import { UNREADABLE } from '../../../harness/core/unreadable.ts'
import type { AmqpConnection } from '../../../systems/rabbitmq/connection.ts'
import { type LogMemory, poll } from '../../../systems/rabbitmq/stream.ts'

type Delivered = readonly [offset: number | undefined, content: string]

/** Fakes a stream that sends these deliveries whatever offset is requested. `ends` selects how the consumer ends. */
function served(deliveries: readonly Delivered[], ends: 'never' | 'cancelled' | 'refused' = 'never') {
  const asked: Json[] = []
  const channel = {
    assertQueue: async () => {},
    prefetch: async () => {},
    async consume(_: string, take: (message: unknown) => void, options: { arguments: { [name: string]: Json } }) {
      asked.push(options.arguments['x-stream-offset'] as Json)
      if (ends === 'refused') throw new Error('404 NOT_FOUND')
      for (const [offset, content] of deliveries) {
        const headers = offset === undefined ? {} : { 'x-stream-offset': offset }
        take({ properties: { headers }, content: Buffer.from(content) })
      }
      if (ends === 'cancelled') take(null)
    },
    close: async () => {},
  }
  const connection = { channel: async () => ({ channel, lost: new Promise(() => {}) }), drop: () => {} }
  return { connection: connection as unknown as AmqpConnection, asked }
}

const memoryAt = (position: number): LogMemory => ({
  made: new Set(),
  emptyPolls: new Map(),
  positions: new Map([['k0', position]]),
})

function polling(connection: AmqpConnection, value: string, memory: LogMemory) {
  return poll(connection, {}, { f: 'poll', key: 'k0', value }, memory, performance.now() + 5_000)
}

describe('a poll of a RabbitMQ stream', () => {
  it('continues where the last poll ended, and skips the earlier records of a chunk', async () => {
    const { connection, asked } = served([
      [2, '7'],
      [3, '8'],
      [4, '9'],
    ])
    const memory = memoryAt(3)
    const records = [
      [3, 8],
      [4, 9],
    ]
    expect(await polling(connection, 'next', memory)).toEqual({ type: 'ok', value: { from: 3, next: 5, records } })
    expect([asked, memory.positions.get('k0')]).toEqual([[3], 5])
  })

  it.each(['beginning', 'after-crash'])('starts at offset 0 if its value is %s', async (value) => {
    const { connection, asked } = served([[0, '7']])
    expect(await polling(connection, value, memoryAt(3))).toMatchObject({ value: { from: 0, next: 1 } })
    expect(asked).toEqual([0])
  })

  it('keeps its offset if it receives no records', async () => {
    const memory = memoryAt(3)
    const nothing = { from: 3, next: 3, records: [] }
    expect(await polling(served([]).connection, 'next', memory)).toEqual({ type: 'ok', value: nothing })
    expect(memory.positions.get('k0')).toBe(3)
  })

  it('returns the records that it received before the server cancelled it', async () => {
    const { connection } = served([[3, '8']], 'cancelled')
    expect(await polling(connection, 'next', memoryAt(3))).toMatchObject({ type: 'ok', value: { next: 4 } })
  })

  it.each([
    ['the server ended the consumer', served([], 'cancelled')],
    ['404 NOT_FOUND', served([], 'refused')],
    ['a delivery without an offset', served([[undefined, '8']])],
  ])('fails if it ends without any record because of: %s', async (message, { connection }) => {
    const memory = memoryAt(3)
    const error = { code: 'NOT_POLLED', message }
    expect(await polling(connection, 'next', memory)).toEqual({ type: 'fail', value: 'next', error })
    expect(memory.positions.get('k0')).toBe(3)
  })

  it('returns a value as unreadable if no client can have sent it', async () => {
    const { connection } = served([[3, 'x']])
    expect(await polling(connection, 'next', memoryAt(3))).toMatchObject({ value: { records: [[3, UNREADABLE]] } })
  })
})
