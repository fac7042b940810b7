/** Adapts the transactional producer and the consumer of kafkajs. */
import { randomUUID } from 'node:crypto'
import type { Transaction } from 'kafkajs'
import type { Follow } from './consumers.ts'
import { type LibraryOptions, type Producer, REQUEST_MS, type TransactionOptions } from './library.ts'
import { textsOf } from './records.ts'
import { kafkajsClient } from './sender.ts'
import { PARTITION } from './session.ts'

const RETRY = { retries: 5, initialRetryTime: 100, maxRetryTime: 500 }

export function kafkajsProducer({ target, recordKey }: LibraryOptions, transactions?: TransactionOptions): Producer {
  const { kafka, drop } = kafkajsClient(target, { requestTimeout: REQUEST_MS, retry: RETRY })
  const client = kafka.producer({
    idempotent: true,
    maxInFlightRequests: 1,
    retry: RETRY,
    ...(transactions && { transactionalId: transactions.id, transactionTimeout: transactions.timeoutMs }),
  })
  let connected: Promise<void> | undefined
  let open: Transaction | undefined
  const connect = () => {
    connected ??= client.connect()
    return connected
  }
  return {
    async begin() {
      await connect()
      open = await client.transaction()
    },
    async send(topic, value) {
      await connect()
      const messages = [{ partition: PARTITION, ...textsOf(value, recordKey) }]
      const [answer] = await (open ?? client).send({ topic, messages })
      return Number(answer?.baseOffset ?? -1)
    },
    end: async (how) => open?.[how](),
    async close() {
      drop()
      await client.disconnect().catch(() => {})
    },
  }
}

export function kafkajsFollow({ target, readCommitted }: LibraryOptions): Follow {
  return (topic, deliver) => {
    const { kafka, drop } = kafkajsClient(target, { retry: RETRY })
    const client = kafka.consumer({
      groupId: randomUUID(),
      readUncommitted: !readCommitted,
      maxWaitTimeInMs: 100,
      retry: { ...RETRY, restartOnFailure: async () => false },
    })
    const read = async () => {
      const crashed = new Promise((resolve) => client.on(client.events.CRASH, resolve))
      await client.subscribe({ topic, fromBeginning: true })
      await client.run({
        autoCommit: false,
        eachMessage: async ({ message }) => deliver(Number(message.offset), message.value),
      })
      await crashed
    }
    return {
      ended: read(),
      close: () =>
        client
          .disconnect()
          .catch(() => {})
          .finally(drop),
    }
  }
}
