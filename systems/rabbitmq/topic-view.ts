/** Shows a test what a queue contains, with its retry queues and its dead letters. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Backlog, TopicContents, TopicView } from '../../harness/contracts/application-support.ts'
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import type { Message } from '../../harness/contracts/service-support.ts'
import { ACCESS } from './access.ts'
import { bindings, exchanges, queuesNamed, queuesWithPolicies, queueTotals } from './management.ts'
import { leaderTerm } from './service/leftovers.ts'
import { Nodes } from './service/nodes.ts'
import { QueueView } from './service/queue-view.ts'
import { queuesAround, type ServiceQueue } from './service/topology.ts'

const TICK_MS = { own: 1_000, usual: 5_000, margin: 1_500 }
const SAMPLE_MS = 200

/** The test's own queue comes first. */
type Queues = readonly (ServiceQueue & { readonly view: QueueView })[]

/** All topics share the `views`, because two of them may have the same queue of dead letters. */
export function topicView(all: () => readonly NodeAddress[], views: Map<string, QueueView>, name: string): TopicView {
  const beganMs = performance.now()
  const used = new Set<QueueView>()
  async function survey<Answer>(work: (nodes: Nodes, queues: Queues) => Promise<Answer>): Promise<Answer> {
    const [found, other] = await new Nodes(all).ask((host, deadlineMs) => queuesNamed(host, deadlineMs, name))
    if (other !== undefined) throw new Error(`the vhosts ${found?.vhost} and ${other.vhost} both have a queue ${name}`)
    const nodes = new Nodes(all, found?.vhost)
    const listings = await Promise.all([nodes.ask(queuesWithPolicies), nodes.ask(bindings), nodes.ask(exchanges)])
    const queues = queuesAround(name, ...listings).map((queue) => {
      const key = JSON.stringify([queue.vhost, queue.name])
      const view = views.get(key) ?? new QueueView(new Nodes(all, queue.vhost), queue.name)
      views.set(key, view)
      used.add(view)
      return { ...queue, view }
    })
    if (found && !found.exclusive && queues.length === 0) throw new Error(`the queue ${name} does not answer`)
    return work(nodes, queues).finally(() => nodes.close())
  }
  return {
    backlogs: () => survey(backlogs),
    read: () => survey((nodes, queues) => read(nodes, queues, name, beganMs)),
    close: async () => void (await Promise.all([...used].map((view) => view.close()))),
  }
}

async function backlogs(nodes: Nodes, queues: Queues): Promise<readonly Backlog[]> {
  const [own] = queues
  if (own === undefined || own.type === 'stream') return []
  const due = queues.filter(({ kind }) => kind === 'due')
  const left = await freshTotal(nodes, due, async (total) => total > 0)
  const { consumerCount } = await nodes.use(({ channel }) => channel.checkQueue(own.name))
  return [{ consumers: Math.max(0, consumerCount - Number(own.view.isConsuming)), left }]
}

async function read(nodes: Nodes, queues: Queues, name: string, beganMs: number): Promise<TopicContents> {
  if (queues.length === 0) throw new Error(`the queue ${name} does not exist, or is exclusive to another connection`)
  const first = await holdAll(nodes, queues)
  const { held, unseen, isSteady } = first.isSteady ? first : await holdAll(nodes, queues)
  // Other queues may send their dead letters to the same place.
  const isOwn = ({ headers }: Message) =>
    queues.some((queue) => headers['x-death']?.includes(`"queue":${JSON.stringify(queue.name)}`) ?? true)
  const elsewhere = held
    .slice(1)
    .map(({ name, kind, messages }) => ({ place: `the queue ${name}`, kind, messages: messages.filter(isOwn) }))
    .filter(({ messages }) => messages.length > 0)
  const messages = held[0]?.messages ?? []
  const unsettled = [
    unseen > 0 && `consumers still hold or await ${unseen} message${unseen === 1 ? '' : 's'}`,
    !isSteady && 'messages were still arriving',
    held.some(({ view }) => view.droppedMs > beganMs) && 'an earlier read may have used up the delivery limit',
    held[0]?.type === 'stream' &&
      Number(messages[0]?.headers['x-stream-offset']) > 0 &&
      "the stream's start was deleted",
  ].find(Boolean)
  return { messages, elsewhere, ...(unsettled && { unsettled }) }
}

/** A message that arrives after the broker has counted could hide one that a consumer holds, so none may arrive then. */
async function holdAll(nodes: Nodes, queues: Queues) {
  const hold = () => Promise.all(queues.map(async (queue) => ({ ...queue, messages: await queue.view.hold(queue) })))
  let early = await hold()
  const earlyMs = performance.now() + TICK_MS.margin / 2
  const total = await freshTotal(nodes, queues, async () => {
    if (performance.now() < earlyMs) early = await hold()
    return false
  })
  const held = await hold()
  const [before, count = 0] = [early, held].map((all) => all.flatMap(({ messages }) => messages).length)
  return { held, unseen: total - count, isSteady: before === count && total >= count }
}

/**
 * Counts ready and unacknowledged messages until the count `isEnough`, or is younger than this call. A classic queue
 * counts when asked. The others publish their totals at each tick (rabbit_quorum_queue.erl, rabbit_osiris_metrics.erl).
 */
async function freshTotal(
  nodes: Nodes,
  queues: Queues,
  isEnough: (total: number) => Promise<boolean>,
): Promise<number> {
  const replicated = queues.filter(({ type }) => type === 'quorum')
  const terms = async () => String(await Promise.all(replicated.map(({ name }) => leaderTerm(nodes, name))))
  const before = await terms()
  const isUsual = ACCESS.at(nodes.host) !== undefined || queues.some(({ type }) => type === 'stream')
  const isLive = queues.length === 1 && queues[0]?.type === 'classic'
  const freshMs = performance.now() + (isLive ? 0 : TICK_MS[isUsual ? 'usual' : 'own'] + TICK_MS.margin)
  // One sample could miss a message that moves between a queue and its retry queue.
  for (; ; await sleep(SAMPLE_MS)) {
    const [isFresh, totals] = [performance.now() >= freshMs, await nodes.ask(queueTotals)]
    let total = 0
    for (const { name, type } of queues) {
      const listed = type === 'stream' ? 0 : totals.find((each) => each.name === name)?.messages
      if (listed === undefined) throw new Error(`the queue ${name} reports no numbers`)
      total += Math.max(listed, (await nodes.use(({ channel }) => channel.checkQueue(name))).messageCount)
    }
    if (isFresh && (await terms()) !== before) throw new Error('a queue has just elected another leader')
    if (isFresh || (await isEnough(total))) return total
  }
}
