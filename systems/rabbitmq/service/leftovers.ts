/** Counts and reads the messages that wait in a service's queues. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Leftover } from '../../../harness/contracts/service-support.ts'
import { bindings, members, queues, queueTotals } from '../management.ts'
import type { Nodes } from './nodes.ts'
import { QueueView } from './queue-view.ts'
import { queuesOf, type ServiceQueue } from './topology.ts'
import type { Usage } from './usage.ts'

const READ_MS = 10_000
const PAUSE_MS = 200

/** Leaves out exclusive queues, which only their own connection can use, and which end with it. */
export async function serviceQueues(nodes: Nodes, usage: Usage): Promise<readonly ServiceQueue[]> {
  const listings = await Promise.all([nodes.ask((host, deadlineMs) => queues(host, deadlineMs)), nodes.ask(bindings)])
  return queuesOf(usage, ...listings).filter(({ exclusive }) => !exclusive)
}

export async function backlog(nodes: Nodes, usage: Usage): Promise<number> {
  let total = 0
  for (const { name, kind, type } of await serviceQueues(nodes, usage)) {
    if (kind !== 'due') continue
    const { messageCount, consumerCount } = await nodes.use(({ channel }) => channel.checkQueue(name))
    total += messageCount
    if (type === 'quorum' && messageCount + consumerCount === 0) await leaderTerm(nodes, name)
  }
  return total
}

/** Rejects if a quorum queue has no leader. RabbitMQ reports such a queue as empty and unused. */
export async function leaderTerm(nodes: Nodes, queue: string): Promise<number> {
  const reports = await nodes.ask((host, deadlineMs, vhost) => members(host, queue, deadlineMs, vhost))
  const [leader, rival] = reports.filter((member) => member['Raft State'] === 'leader')
  if (leader === undefined || rival !== undefined) throw new Error(`the queue ${queue} has no leader, or has two`)
  return Number(leader.Term)
}

/** Holds the messages of all queues at once, since a held message cannot expire and move. They return afterwards. */
export async function leftovers(nodes: Nodes, usage: Usage): Promise<readonly Leftover[]> {
  const views = new Map<ServiceQueue, QueueView>()
  for (const queue of await serviceQueues(nodes, usage)) {
    const isOfOthers =
      !usage.consumed.has(queue.name) &&
      (await nodes.use(({ channel }) => channel.checkQueue(queue.name))).consumerCount > 0
    if (!isOfOthers) views.set(queue, new QueueView(nodes, queue.name))
  }
  const endMs = performance.now() + READ_MS
  try {
    for (; ; await sleep(PAUSE_MS)) {
      try {
        await readAll(nodes, views)
        // A dead letter may have been between two queues.
        await sleep(PAUSE_MS)
        return (await readAll(nodes, views)).filter(({ messages }) => messages.length > 0)
      } catch (error) {
        if (performance.now() > endMs) throw error
      }
    }
  } finally {
    await Promise.all([...views.values()].map((view) => view.close()))
  }
}

async function readAll(nodes: Nodes, views: ReadonlyMap<ServiceQueue, QueueView>): Promise<readonly Leftover[]> {
  const totals = await nodes.ask(queueTotals)
  const found: Leftover[] = []
  for (const [{ name, kind, type }, view] of views) {
    const { messages, isAtEnd } = await view.read()
    // The total of a quorum queue includes the dead letters that their target has not confirmed yet.
    const total = type === 'quorum' ? (totals.find((each) => each.name === name)?.messages ?? 0) : 0
    if (!isAtEnd || messages.length < total) throw new Error(`the queue ${name} has messages that it does not deliver`)
    found.push({ place: `the queue ${name}`, kind, messages })
  }
  return found
}
