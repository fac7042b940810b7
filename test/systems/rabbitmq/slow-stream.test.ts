import { expect, it } from 'vitest'
import type { AmqpConnection } from '../../../systems/rabbitmq/connection.ts'
import { poll } from '../../../systems/rabbitmq/stream.ts'

/** The fake server delivers each consumer's first record after this delay. */
const SLOW_MS = 300

it('the RabbitMQ client reads a record within a few polls even if the server is slow to deliver it', async () => {
  const record = { content: Buffer.from('7'), properties: { headers: { 'x-stream-offset': 0 } } }
  const channel = {
    prefetch: async () => {},
    consume: async (_: string, take: (message: object) => void) => setTimeout(take, SLOW_MS, record),
    close: async () => {},
  }
  const connection = { channel: async () => ({ channel, lost: new Promise(() => {}) }) } as unknown as AmqpConnection
  const memory = { made: new Set(['k0']), positions: new Map(), emptyPolls: new Map() }
  const answers = []
  for (let polls = 0; polls < 5; polls++)
    answers.push(
      (await poll(connection, {}, { f: 'poll', value: 'beginning', key: 'k0' }, memory, performance.now() + 10_000))
        .value,
    )
  expect(answers).toContainEqual({ from: 0, next: 1, records: [[0, 7]] })
})
