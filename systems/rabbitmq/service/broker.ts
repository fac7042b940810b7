/** Gives the test of a service its own access to RabbitMQ. */
import type { Channel, Message as Delivery } from 'amqplib'
import type { Message, ServiceBroker } from '../../../harness/contracts/service-support.ts'
import { sleep, until } from '../../../harness/contracts/until.ts'
import { within } from '../../../harness/contracts/within.ts'
import { NotConnected } from '../connection.ts'
import { CLIENT_PORT, STORES_QUEUES_WITHIN_MS } from '../container.ts'
import { queues } from '../management.ts'
import { publishOptions } from './messages.ts'
import { Brokers } from './nodes.ts'
import type { AmqpPlace } from './place.ts'
import { QueueReader } from './queue-reader.ts'
import { AmqpReader } from './reader.ts'
import { Usage } from './usage.ts'
import { serviceView } from './view.ts'

const RETRY_MS = 100
/** A busy broker may delete a quorum queue that it could not start in time. Until then, a second declaration would seem to succeed. */
const DECLARE_MS = 120_000
const NOT_FOUND_TRIES = 20

export function serviceBroker(
  hosts: readonly string[],
  from: AmqpPlace | undefined,
  to: readonly AmqpPlace[],
): ServiceBroker {
  const nodes = new Brokers(() => hosts.map((address, i) => ({ name: `n${i + 1}`, address })))
  const usage = new Usage(from, to, (declaration) => declare(nodes, declaration))
  const [exchange, key] = from?.kind === 'exchange' ? [from.name, from.key ?? ''] : ['', from?.name ?? '']
  // If inputs and results share an exchange, a copy of an input must not pass for its result.
  const isResult = ({ fields }: Delivery) => fields.exchange !== exchange || fields.routingKey !== key
  const results = usage.outputs.map(({ queue }) => new QueueReader(nodes, queue, isResult))
  return {
    addresses: hosts.map((host) => ({ host, port: CLIENT_PORT })),
    partitions: 1,
    partitionOf: () => 0,
    send: (input) => send(nodes, exchange, key, input),
    results: async (index) => results[index]?.read() ?? { messages: [], isAtEnd: true },
    ...serviceView(nodes, usage),
    async leaderOf() {
      const named = from === undefined ? usage.outputs[0]?.queue : from.name
      const isFollowed = (name: string) => (from?.kind === 'exchange' ? usage.consumed.has(name) : name === named)
      const all = await nodes.ask((host, deadlineMs) => queues(host, deadlineMs))
      return nodes.leaderPosition(all.find(({ name, exclusive }) => isFollowed(name) && !exclusive))
    },
    // A node that is killed too early forgets a new queue's log (docs/findings/rabbitmq-young-queue.md).
    awaitStored: () => sleep(usage.declaredMs + STORES_QUEUES_WITHIN_MS - performance.now()),
    follow: () => ({ reader: () => new AmqpReader(usage), expire: async () => [] }),
    habits: () => [
      ...(results.some(({ sawTransient }) => sawTransient) ? usage.habits.add('transient') : usage.habits),
    ],
    deliveryLimit: () => usage.deliveryLimit,
    notChecked: () =>
      [...usage.declaredOnQuestion].map(
        (queue) =>
          `Ordeal declared ${queue} as a quorum queue when the service asked whether it exists. ` +
          "If the service declares a missing queue itself, that queue's durability was not tested.",
      ),
    close: async () => void (await Promise.all([nodes.close(), ...results.map((each) => each.close())])),
  }
}

function send(nodes: Brokers, exchange: string, key: string, input: Message): Promise<boolean> {
  const sent = nodes.use(async ({ channel, lost }) => {
    let isRouted = true
    channel.removeAllListeners('return').on('return', () => {
      isRouted = false
    })
    const error = await new Promise((resolve) =>
      channel.publish(exchange, key, input.body, publishOptions(input), resolve),
    )
    if (!error) return isRouted
    if ((await within(0, lost, '')).includes('NOT_FOUND - no exchange')) return false
    throw error
  })
  return sent.catch((error) => (error instanceof NotConnected ? false : Promise.reject(error)))
}

/** Outlasts a fault, because a result that passed before its queue exists would look lost. */
async function declare(nodes: Brokers, declaration: (channel: Channel) => Promise<unknown>): Promise<boolean> {
  let misses = 0
  const outcome = await until({ withinMs: Infinity, everyMs: RETRY_MS }, async () => {
    if (nodes.isClosed || misses === NOT_FOUND_TRIES) return 'given up'
    try {
      await nodes.use(({ channel }) => declaration(channel), DECLARE_MS)
      return 'exists'
    } catch (error) {
      const { code } = error as { readonly code?: unknown }
      // The service's own declaration may still be on its way.
      if (code === 404) misses++
      // The name is built in, is exclusive, or exists with other arguments.
      return code === 403 || code === 405 || code === 406 ? 'exists' : undefined
    }
  })
  return outcome === 'exists'
}
