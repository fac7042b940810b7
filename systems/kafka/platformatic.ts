/** Adapts the transactional producer and the consumer of @platformatic/kafka. */

import { randomUUID } from 'node:crypto'
import { Consumer, Producer as LibraryProducer } from '@platformatic/kafka'
import { accessOptions } from './access.ts'
import type { Follow } from './consumers.ts'
import { type LibraryOptions, type Producer, REQUEST_MS, type TransactionOptions } from './library.ts'
import { bytesOf } from './records.ts'
import { PARTITION } from './session.ts'

const COMMON = { clientId: 'ordeal', autocreateTopics: true, connectTimeout: REQUEST_MS, retries: 10, retryDelay: 100 }

export function platformaticProducer(
  { target, recordKey }: LibraryOptions,
  transactions?: TransactionOptions,
): Producer {
  const client = new LibraryProducer({
    ...COMMON,
    ...accessOptions(target),
    bootstrapBrokers: [target],
    requestTimeout: REQUEST_MS,
    idempotent: true,
    // By default the library asks with producer id 0, which Kafka refuses for a transactional id that was used before.
    ...(transactions && {
      transactionalId: transactions.id,
      timeout: transactions.timeoutMs,
      producerId: -1n,
      producerEpoch: -1,
    }),
  })
  let open: Awaited<ReturnType<typeof client.beginTransaction>> | undefined
  let hasSent = false
  return {
    async begin() {
      hasSent = false
      open = await client.beginTransaction()
    },
    async send(topic, value) {
      hasSent = true
      const messages = [{ topic, partition: PARTITION, ...bytesOf(value, recordKey) }]
      const { offsets } = await (open === undefined ? client.send({ messages }) : open.send({ messages }))
      return Number(offsets?.[0]?.offset ?? -1)
    },
    // The library would send the end of a transaction that the coordinator has never heard of, which Kafka refuses.
    end: async (how) => open?.[hasSent ? how : 'cancel'](),
    async close() {
      for (const [, connection] of client.connections) connection.socket?.destroy()
      await client.close(true).catch(() => {})
    },
  }
}

export function platformaticFollow({ target, readCommitted }: LibraryOptions): Follow {
  return (log, deliver) => {
    const client = new Consumer({
      ...COMMON,
      ...accessOptions(target),
      bootstrapBrokers: [target],
      groupId: randomUUID(),
      maxWaitTime: 100,
    })
    const read = async () => {
      const isolationLevel = readCommitted ? 1 : 0
      const stream = await client.consume({ topics: [log], mode: 'earliest', autocommit: false, isolationLevel })
      for await (const { offset, value } of stream) deliver(Number(offset), value)
    }
    return { ended: read(), close: async () => void (await Promise.resolve(client.close(true)).catch(() => {})) }
  }
}
