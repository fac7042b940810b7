/** Declares the anomalies of total-queue and queue-order, each with a sample history. */
import type { DeclaredAnomalies, SampleOperation } from '../../harness/contracts/checker.ts'

const publish = (value: number): SampleOperation => ({ f: 'publish', value })
const failedPublish = (value: number): SampleOperation => ({ ...publish(value), type: 'fail' })
const send = (value: number): SampleOperation => ({
  ...publish(value),
  type: 'info',
  error: { code: 'UNCONFIRMED', message: 'no confirm was asked for' },
})
const deliveries = (messages: number[]) => messages.map((message) => [message, 0, 0, 1])

/** Builds a sample drain that receives and acknowledges these messages, and then finds the queue empty. */
export function drain(...messages: number[]): SampleOperation {
  return { f: 'drain', returns: { deliveries: deliveries(messages), ended: 'idle', ready: 0, held: 0 } }
}

function consume(...messages: number[]): SampleOperation {
  const value = { credit: 1, take: messages.length, idleMs: 100, crash: false }
  return { f: 'consume', value, returns: { deliveries: deliveries(messages), ended: 'taken' } }
}

export const QUEUE_ANOMALIES: DeclaredAnomalies = {
  lost: {
    meaning:
      'a confirmed message that no consumer received, although the queue is empty at the end and nobody holds a message; dead letters count as received',
    samples: [{ invalid: [publish(1), 'final', drain()], valid: [publish(1), 'final', drain(1)] }],
  },
  'lost-sent': {
    meaning: 'no consumer received a message that was sent without asking for a confirm, which a broker need not keep',
    samples: [{ invalid: [send(1), 'final', drain()], valid: [send(1), 'final', drain(1)] }],
  },
  unexpected: {
    meaning: 'a delivery of a message that nobody had published by then',
    samples: [{ invalid: [publish(1), consume(1, 2)], valid: [publish(1), drain(1)] }],
  },
  'delivered-though-failed': {
    meaning: 'a delivery of a message whose publish definitely failed',
    samples: [
      { invalid: [publish(1), failedPublish(2), consume(1, 2)], valid: [publish(1), failedPublish(2), drain(1)] },
    ],
  },
}

export const ORDER_ANOMALIES: DeclaredAnomalies = {
  'out-of-order': {
    meaning: 'a consumer received a message after a later one of the same publisher, and neither was redelivered',
    samples: [{ invalid: [publish(1), publish(2), consume(2, 1)], valid: [publish(1), publish(2), consume(1, 2)] }],
  },
}
