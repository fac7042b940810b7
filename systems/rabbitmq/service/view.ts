/** Counts and reads what waits in a queue, its retry queues and its dead letters. Tests with `cluster()` and runs with `--app` share it. */
import type { TopicView } from '../../../harness/contracts/application-support.ts'
import type { NodeAddress } from '../../../harness/contracts/container-system.ts'
import type { Leftover, Message, ServiceBroker } from '../../../harness/contracts/service-support.ts'
import { until } from '../../../harness/contracts/until.ts'
import { ACCESS } from '../access.ts'
import { bindings, exchanges, members, queuesNamed, queuesWithPolicies, queueTotals } from '../management.ts'
import { Brokers } from './nodes.ts'
import { QueueReader } from './queue-reader.ts'
import { queuesAround, queuesOf, type ServiceQueue, type Topology } from './topology.ts'
import type { Usage } from './usage.ts'

const TICK_MS = { own: 1_000, usual: 5_000, margin: 1_500 }
const SAMPLE_MS = 200

type Queues = readonly ServiceQueue[]
type ReaderOf = (queue: ServiceQueue) => QueueReader

/** A test's requests are not known, so the queues around its own count. All its queues share the `readers`, since two may have the same dead letters. */
export function topicView(
  all: () => readonly NodeAddress[],
  readers: Map<string, QueueReader>,
  name: string,
): TopicView {
  const beganMs = performance.now()
  const { readerOf, close } = borrow(readers, (vhost) => new Brokers(all, vhost))
  async function survey<Answer>(work: (nodes: Brokers, queues: Queues) => Promise<Answer>): Promise<Answer> {
    const [found, other] = await new Brokers(all).ask((host, deadlineMs) => queuesNamed(host, deadlineMs, name))
    if (other !== undefined) throw new Error(`the vhosts ${found?.vhost} and ${other.vhost} both have a queue ${name}`)
    const nodes = new Brokers(all, found?.vhost)
    const queues = queuesAround(name, await topologyOf(nodes))
    if (found && !found.exclusive && queues.length === 0) throw new Error(`the queue ${name} does not answer`)
    return work(nodes, queues).finally(() => nodes.close())
  }
  return {
    backlogs: () =>
      survey(async (nodes, queues) => {
        const [own] = queues
        if (own === undefined || own.type === 'stream') return []
        const left = await countDue(nodes, queues)
        return [{ consumers: Math.max(0, (await consumersOf(nodes, own)) - Number(readerOf(own).isConsuming)), left }]
      }),
    read: () =>
      survey(async (nodes, queues) => {
        if (queues.length === 0)
          throw new Error(`the queue ${name} does not exist, or is exclusive to another connection`)
        const { places, unsettled } = await read(nodes, queues, readerOf, beganMs)
        // Other queues may send their dead letters to the same place.
        const isOwn = ({ headers }: Message) =>
          queues.some((queue) => headers['x-death']?.includes(`"queue":${JSON.stringify(queue.name)}`) ?? true)
        const others = places.slice(1).map((each) => ({ ...each, messages: each.messages.filter(isOwn) }))
        return {
          messages: places[0]?.messages ?? [],
          elsewhere: others.filter(hasMessages),
          ...(unsettled && { unsettled }),
        }
      }),
    close,
  }
}

/** A service's requests show which queues are its own. What ordeal has read returns to them at once. */
export function serviceView(nodes: Brokers, usage: Usage): Pick<ServiceBroker, 'backlog' | 'leftovers'> {
  const { readerOf, close } = borrow(new Map(), () => nodes)
  return {
    backlog: async () => countDue(nodes, queuesOf(usage, await topologyOf(nodes))),
    async leftovers() {
      const own: ServiceQueue[] = []
      // The instances have ended, so a queue that has a consumer, and that they did not consume, belongs to others.
      for (const queue of queuesOf(usage, await topologyOf(nodes)))
        if (usage.consumed.has(queue.name) || (await consumersOf(nodes, queue)) === 0) own.push(queue)
      const { places, unsettled } = await read(nodes, own, readerOf, 0).finally(close)
      if (unsettled !== undefined) throw new Error(unsettled)
      return places.filter(hasMessages)
    },
  }
}

/** `close` gives back the messages of each reader that `readerOf` has returned. */
function borrow(readers: Map<string, QueueReader>, nodesOf: (vhost?: string) => Brokers) {
  const used = new Set<QueueReader>()
  const readerOf: ReaderOf = ({ vhost, name }) => {
    const key = JSON.stringify([vhost, name])
    const reader = readers.get(key) ?? new QueueReader(nodesOf(vhost), name)
    readers.set(key, reader)
    used.add(reader)
    return reader
  }
  return { readerOf, close: async () => void (await Promise.all([...used].map((reader) => reader.close()))) }
}

function topologyOf(nodes: Brokers): Promise<Topology> {
  return Promise.all([nodes.ask(queuesWithPolicies), nodes.ask(bindings), nodes.ask(exchanges)])
}

async function consumersOf(nodes: Brokers, { name }: ServiceQueue): Promise<number> {
  return (await nodes.use(({ channel }) => channel.checkQueue(name))).consumerCount
}

function countDue(nodes: Brokers, queues: Queues): Promise<number> {
  const due = queues.filter(({ kind }) => kind === 'due')
  return freshTotal(nodes, due, async (total) => total > 0)
}

function hasMessages({ messages }: Leftover): boolean {
  return messages.length > 0
}

/** Returns a place for each queue, and why the absence of a message proves no loss, if it does not. */
async function read(nodes: Brokers, queues: Queues, readerOf: ReaderOf, beganMs: number) {
  const first = await holdAll(nodes, queues, readerOf)
  const { places, unseen, isSteady } = first.isSteady ? first : await holdAll(nodes, queues, readerOf)
  const reasons = [
    unseen > 0 && `consumers still hold or await ${unseen} message${unseen === 1 ? '' : 's'}`,
    !isSteady && 'messages were still arriving',
    queues.some((queue) => readerOf(queue).droppedMs > beganMs) &&
      'an earlier read may have used up the delivery limit',
    queues[0]?.type === 'stream' &&
      Number(places[0]?.messages[0]?.headers['x-stream-offset']) > 0 &&
      "the stream's start was deleted",
  ]
  return { places, unsettled: reasons.find((why) => why !== false) }
}

/**
 * Holds the messages of all queues at once, since a held message cannot expire and move. A message that arrives after
 * the broker has counted could hide one that a consumer holds, so none may arrive then.
 */
async function holdAll(nodes: Brokers, queues: Queues, readerOf: ReaderOf) {
  const holdOne = async (queue: ServiceQueue): Promise<Leftover> => ({
    place: `the queue ${queue.name}`,
    kind: queue.kind,
    messages: await readerOf(queue).hold(queue),
  })
  // If one queue fails, the reader of another must not connect after all have been closed.
  const hold = async () => {
    const holds = queues.map(holdOne)
    await Promise.allSettled(holds)
    return Promise.all(holds)
  }
  let early = await hold()
  const earlyMs = performance.now() + TICK_MS.margin / 2
  const total = await freshTotal(nodes, queues, async () => {
    if (performance.now() < earlyMs) early = await hold()
    return false
  })
  const places = await hold()
  const countOf = (all: readonly Leftover[]) => all.flatMap(({ messages }) => messages).length
  const count = countOf(places)
  return { places, unseen: total - count, isSteady: countOf(early) === count && total >= count }
}

/**
 * Counts ready and unacknowledged messages until the count `isEnough`, or is younger than this call. A classic queue
 * counts when asked. The others publish their totals at each tick (rabbit_quorum_queue.erl, rabbit_osiris_metrics.erl).
 */
async function freshTotal(
  nodes: Brokers,
  queues: Queues,
  isEnough: (total: number) => Promise<boolean>,
): Promise<number> {
  const replicated = queues.filter(({ type }) => type === 'quorum')
  const terms = async () => String(await Promise.all(replicated.map(({ name }) => leaderTerm(nodes, name))))
  const before = await terms()
  const isUsual = ACCESS.at(nodes.host) !== undefined || queues.some(({ type }) => type === 'stream')
  const isLive = queues.length === 1 && queues[0]?.type === 'classic'
  const withinMs = isLive ? 0 : TICK_MS[isUsual ? 'usual' : 'own'] + TICK_MS.margin
  // One sample could miss a message that moves between a queue and its retry queue.
  const enough = await until({ withinMs, everyMs: SAMPLE_MS }, async () => {
    const total = await totalOf(nodes, queues)
    return (await isEnough(total)) ? { total } : undefined
  })
  if (enough !== undefined) return enough.total
  const total = await totalOf(nodes, queues)
  if ((await terms()) !== before) throw new Error('a queue has just elected another leader')
  return total
}

/** The total of a quorum queue includes the dead letters that their target has not confirmed yet. */
async function totalOf(nodes: Brokers, queues: Queues): Promise<number> {
  const totals = await nodes.ask(queueTotals)
  let total = 0
  for (const { name, type } of queues) {
    const listed = type === 'stream' ? 0 : totals.find((each) => each.name === name)?.messages
    if (listed === undefined) throw new Error(`the queue ${name} reports no numbers`)
    total += Math.max(listed, (await nodes.use(({ channel }) => channel.checkQueue(name))).messageCount)
  }
  return total
}

/** Rejects if a quorum queue has no leader. RabbitMQ reports such a queue as empty and unused. */
async function leaderTerm(nodes: Brokers, queue: string): Promise<number> {
  const reports = await nodes.ask((host, deadlineMs, vhost) => members(host, queue, deadlineMs, vhost))
  const [leader, rival] = reports.filter((member) => member['Raft State'] === 'leader')
  if (leader === undefined || rival !== undefined) throw new Error(`the queue ${queue} has no leader, or has two`)
  return Number(leader.Term)
}
