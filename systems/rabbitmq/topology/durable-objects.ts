/** Makes, uses, removes and reads durable queues, exchanges and bindings, each on a channel with confirms. */
import type { ConfirmChannel } from 'amqplib'
import type { Settings } from '../../../harness/contracts/options.ts'
import { until } from '../../../harness/contracts/until.ts'
import { messageOf } from '../../../harness/core/errors.ts'
import type { ObjectState } from '../../../harness/core/topology.ts'
import { writtenNumber } from '../../../harness/core/unreadable.ts'
import { TRIAL_CONTENT } from '../../topology.ts'
import { queueArguments } from '../declare.ts'
import { brokerVersion } from '../delivery-limit.ts'

/** All bindings lead to this queue. Each binding declares it first, so that none depends on the outcome of an earlier operation. */
const TARGET = 'bound'
const DIRECT = 'amq.direct'
/** The reader of another node may hold a queue's messages for a moment. */
const TRIAL = { withinMs: 1_000, everyMs: 20 }
/**
 * RabbitMQ's queues have no ids, so ordeal encodes one in an argument: each new queue gets a unique size limit, far above what it will hold. AMQP
 * cannot read an argument back. But if a queue is declared again with another value, the broker's refusal quotes the current one. That works only for
 * arguments that the broker knows (rabbit_amqqueue:assert_equivalence).
 */
const ID = { argument: 'x-max-length-bytes', base: 1e9 }
const OTHER_ID = new RegExp(`inequivalent arg '${ID.argument}'.* current is (?:none|(?:the value )?'(\\d+)')`)
let lastId = 0

type Named = { readonly channel: ConfirmChannel; readonly name: string; readonly settings: Settings }

export type DurableKind = {
  /** Resolves with the id of the new object, if it has one. */
  make(object: Named): Promise<string | undefined>
  use(object: Named, content: number): Promise<unknown>
  remove(object: Named): Promise<unknown>
  /** An exchange cannot list its contents, so it tries the `suspected` ones. */
  read(object: Named, suspected: readonly number[]): Promise<ObjectState>
}

export const DURABLE_KINDS: { readonly [kind: string]: DurableKind } = {
  queue: {
    async make(object) {
      const id = ++lastId
      await declare(object, id)
      return String(id)
    },
    use: ({ channel, name }, content) => deliver(channel, '', name, content),
    remove: ({ channel, name }) => channel.deleteQueue(name),
    async read(object) {
      const { channel, name } = object
      if (!(await exists(channel.checkQueue(name)))) return { exists: false }
      await deliver(channel, '', name, TRIAL_CONTENT)
      // The messages return to the queue when the channel closes.
      const contents: number[] = []
      const hasArrived = await until(TRIAL, async () => {
        for (let got = await channel.get(name); got; got = await channel.get(name))
          contents.push(writtenNumber(got.content, 0))
        return contents.includes(TRIAL_CONTENT)
      })
      if (!hasArrived) throw new Error('the queue confirmed a message, but did not deliver it')
      return { exists: true, id: await idOf(object), contents: contents.filter((each) => each !== TRIAL_CONTENT) }
    },
  },
  // The contents of an exchange are the routing keys of its bindings.
  exchange: {
    make: ({ channel, name }) => channel.assertExchange(name, 'direct', { durable: true }).then(() => undefined),
    use: (object, content) => bind(object, object.name, String(content)),
    remove: ({ channel, name }) => channel.deleteExchange(name),
    async read(object, suspected) {
      const { channel, name } = object
      if (!(await exists(channel.checkExchange(name)))) return { exists: false }
      await bind(object, name, String(TRIAL_CONTENT))
      await deliver(channel, name, String(TRIAL_CONTENT), TRIAL_CONTENT)
      const contents: number[] = []
      for (const each of suspected) if (await isRouted(channel, name, String(each), TRIAL_CONTENT)) contents.push(each)
      return { exists: true, contents }
    },
  },
  binding: {
    make: (object) => bind(object, DIRECT, object.name),
    use: ({ channel, name }, content) => deliver(channel, DIRECT, name, content),
    remove: ({ channel, name }) => channel.unbindQueue(TARGET, DIRECT, name),
    read: async ({ channel, name }) => ({ exists: await isRouted(channel, DIRECT, name, TRIAL_CONTENT) }),
  },
}

/** Every read returns a queue's messages to it, so a delivery limit would soon drop the evidence of a former life. */
function declare({ channel, name, settings }: Named, id?: number): Promise<unknown> {
  const unlimited = { ...settings, 'delivery-limit': 'none' }
  return channel.assertQueue(name, {
    durable: true,
    arguments: {
      ...queueArguments(unlimited, name, brokerVersion(channel)),
      ...(id !== undefined && { [ID.argument]: ID.base + id }),
    },
  })
}

/** Reads the queue's id from the broker's refusal to declare it with the id 0, which no queue has. The refusal closes the channel. */
async function idOf(object: Named): Promise<string> {
  const answer = await declare(object, 0).then(() => 'the queue vanished during the read', messageOf)
  const [isRefused, limit] = OTHER_ID.exec(answer) ?? []
  if (isRefused === undefined) throw new Error(answer)
  return Number(limit) > ID.base ? String(Number(limit) - ID.base) : 'none'
}

async function bind(object: Named, exchange: string, route: string): Promise<undefined> {
  await declare({ ...object, name: TARGET })
  await object.channel.bindQueue(TARGET, exchange, route)
}

/**
 * Interprets the answer to a passive declaration. RabbitMQ also answers 404 for a queue whose process or node is down, so the words decide
 * (rabbit_amqqueue:not_found and absent). The code 405 means that the queue is another connection's.
 */
export function exists(declared: Promise<unknown>): Promise<boolean> {
  return declared.then(
    () => true,
    (error: unknown) => {
      if (/NOT_FOUND - no (queue|exchange) /.test(messageOf(error))) return false
      return messageOf(error).includes('RESOURCE_LOCKED') || Promise.reject(error)
    },
  )
}

/** Publishes one message, and resolves at its confirm. The broker returns a message that no queue takes before it confirms it. */
export function isRouted(channel: ConfirmChannel, exchange: string, route: string, content: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    let isReturned = false
    const onReturn = (): void => {
      isReturned = true
    }
    channel.on('return', onReturn)
    channel.publish(exchange, route, Buffer.from(String(content)), { mandatory: true, persistent: true }, (error) => {
      channel.off('return', onReturn)
      if (error) reject(error)
      else resolve(!isReturned)
    })
  })
}

export class Unroutable extends Error {}

export async function deliver(
  channel: ConfirmChannel,
  exchange: string,
  route: string,
  content: number,
): Promise<void> {
  if (!(await isRouted(channel, exchange, route, content))) throw new Unroutable(`no queue takes '${route}'`)
}
