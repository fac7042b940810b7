/**
 * Sends a client's records with the session's own library, kafkajs or the Java client. Each record is sent once unless the
 * settings allow retries.
 */

import { createConnection, type Socket } from 'node:net'
import { connect } from 'node:tls'
import { Kafka, type KafkaConfig, logLevel, type SASLOptions } from 'kafkajs'
import { invariant } from '../../harness/core/errors.ts'
import { ACCESS, reachable } from './access.ts'
import { javaSender } from './java.ts'
import { textsOf } from './records.ts'
import {
  brokerAt,
  LONG_MS,
  PARTITION,
  type ProducerSession,
  RETRIES,
  RETRY_AFTER_MS,
  type Sender,
  type SessionOptions,
} from './session.ts'

/** The client library that sends records. */
export type Library = 'platformatic' | 'kafkajs' | 'java'

/** A connection carries this many requests at once by default, in @platformatic/kafka as in Java. */
const REQUESTS_IN_FLIGHT = 5
const BATCH_MIN = 100

export function senderOf(library: Library, session: ProducerSession, target: string, options: SessionOptions): Sender {
  if (library === 'kafkajs') return kafkajsSender(target, options)
  if (library === 'java') {
    invariant(options.program !== undefined, 'the Java client is started with its cluster')
    return javaSender(options.program, target, options)
  }
  return {
    prepare: async () => {},
    send(log, all) {
      // The library numbers and retries each call by itself, so concurrent calls would not keep an idempotent producer's order.
      const size = options.idempotent ? all.length : Math.max(BATCH_MIN, Math.ceil(all.length / REQUESTS_IN_FLIGHT))
      return Array.from({ length: Math.ceil(all.length / size) }, (_, batch) => {
        const values = all.slice(batch * size, (batch + 1) * size)
        return { values, offset: session.send(log, ...values) }
      })
    },
    close: async () => {},
  }
}

/** Returns a client of kafkajs, and a function that drops its connections for good. With `via` they all go to that address. */
export function kafkajsClient(
  target: string,
  config: Partial<KafkaConfig>,
  via?: string,
): { readonly kafka: Kafka; drop(): void } {
  const sockets = new Set<Socket>()
  let isDropped = false
  const access = ACCESS.at(target)
  const { tls, sasl } = access ?? {}
  const kafka = new Kafka({
    clientId: 'ordeal',
    brokers: [target],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 2_000,
    ...(sasl && { sasl: { ...sasl, mechanism: sasl.mechanism.toLowerCase() } as SASLOptions }),
    ...config,
    socketFactory: ({ host, port, onConnect }) => {
      // A retry that is still scheduled must not reach the cluster after the client's end.
      if (isDropped) throw new Error('the client is closed')
      const asked = via === undefined ? { host, port } : brokerAt(via)
      const to = access === undefined ? asked : reachable(target, asked)
      const socket = (tls ? connect({ ...to, ...tls }, onConnect) : createConnection(to, onConnect)).setNoDelay()
      sockets.add(socket)
      socket.on('close', () => sockets.delete(socket))
      return socket
    },
  })
  return {
    kafka,
    drop() {
      isDropped = true
      for (const socket of sockets) socket.destroy()
    },
  }
}

function kafkajsSender(target: string, { acks, idempotent, retries, via }: SessionOptions): Sender {
  const config = {
    requestTimeout: retries ? RETRY_AFTER_MS : LONG_MS,
    enforceRequestTimeout: retries,
    retry: { retries: retries ? RETRIES : 0 },
  }
  const { kafka, drop } = kafkajsClient(target, config, via)
  const producer = kafka.producer({ idempotent, allowAutoTopicCreation: false, metadataMaxAge: LONG_MS })
  let connected: Promise<void> | undefined
  return {
    prepare: () => {
      connected ??= producer.connect()
      return connected
    },
    // kafkajs promises no order between concurrent calls, so a window is one batch.
    send(log, values) {
      const messages = values.map((value) => ({ partition: PARTITION, ...textsOf(value) }))
      const offset = producer
        .send({ topic: log, acks, messages })
        .then(([answer]) => (answer?.baseOffset === undefined ? undefined : Number(answer.baseOffset)))
      return [{ values, offset }]
    },
    async close() {
      drop()
      await producer.disconnect().catch(() => {})
    },
  }
}
