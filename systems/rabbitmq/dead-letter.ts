/**
 * Implements the setting `dead-letter`. Messages that a quorum queue drops go at least once to that queue's own
 * dead-letter quorum queue, through one shared exchange.
 *
 * At-least-once dead-lettering needs overflow=reject-publish, and keeps a message in its queue until the dead-letter
 * queue has confirmed it (rabbitmq.com/docs/4.0/quorum-queues, "Dead Lettering").
 */
import type { Channel } from 'amqplib'
import { type Settings, setting } from '../../harness/contracts/options.ts'
import { brokerVersion, deliveryLimit, type QueueArguments } from './delivery-limit.ts'

const EXCHANGE = 'ordeal-dead-letters'

export function hasDeadLetters(settings: Settings): boolean {
  return setting(settings, 'dead-letter') === 'on' && setting(settings, 'queue-type') === 'quorum'
}

/**
 * Returns the name of a queue's dead-letter queue. It sorts after the queue's name, because leader queries use the
 * first queue by name.
 */
export function deadLetterQueue(queue: string): string {
  return `${queue}-dead`
}

/** Returns the declaration arguments that make a queue use its dead-letter queue. */
export function deadLetterArguments(queue: string): QueueArguments {
  return {
    'x-dead-letter-exchange': EXCHANGE,
    'x-dead-letter-routing-key': queue,
    'x-dead-letter-strategy': 'at-least-once',
    'x-overflow': 'reject-publish',
  }
}

/**
 * Declares the dead-letter exchange and queue. Call it before declaring the queue itself, or early dead letters would
 * be routed nowhere.
 */
export async function declareDeadLetters(channel: Channel, queue: string): Promise<void> {
  await channel.assertExchange(EXCHANGE, 'direct', { durable: true })
  const dead = deadLetterQueue(queue)
  const unlimited = deliveryLimit('none', brokerVersion(channel))
  await channel.assertQueue(dead, { durable: true, arguments: { 'x-queue-type': 'quorum', ...unlimited } })
  await channel.bindQueue(dead, EXCHANGE, queue)
}
