/** Finds the leaders of a user's own queues, reads those queues, and keeps faults away from queues that are too young. */
import type { ApplicationSupport } from '../../harness/contracts/application-support.ts'
import type { LiveCluster, NodeAddress } from '../../harness/contracts/container-system.ts'
import { sleep } from '../../harness/contracts/until.ts'
import { ACCESS, GUEST } from './access.ts'
import { Elections } from './elections.ts'
import { type QueueReport, queues, queuesNamed } from './management.ts'
import { PROBE } from './probe-queue.ts'
import type { QueueReader } from './service/queue-reader.ts'
import { AmqpReader } from './service/reader.ts'
import { Usage } from './service/usage.ts'
import { topicView } from './service/view.ts'
import { leaderAmong } from './status.ts'

const FIRST_ELECTION = /queue '(.+)' in vhost '.+': \w+ -> leader in term: 1\b/
const LIST_MS = 2_000

export function applicationSupport(
  nodes: () => readonly NodeAddress[],
  { watch, stopped }: LiveCluster,
  storesQueuesWithinMs: number,
): ApplicationSupport {
  const firstSeenMs = new Map<string, number>()
  // Tests often delete a queue and declare it again. It is then young again, and its terms start over.
  watch?.({ on: 'log', pattern: FIRST_ELECTION }, ({ text = '' }) => {
    const [, queue = ''] = FIRST_ELECTION.exec(text) ?? []
    firstSeenMs.set(queue, performance.now())
    elections.forget(queue)
  })
  const elections = new Elections(watch)
  const readers = new Map<string, QueueReader>()
  // In a compose project only the queues with a known prefix count, and the empty prefix admits all.
  ACCESS.at((nodes()[0] as NodeAddress).address)?.keys.add('')

  async function listQueues(only?: string): Promise<readonly QueueReport[]> {
    const list = ({ address }: NodeAddress) => (only ? queuesNamed(address, LIST_MS, only) : queues(address, LIST_MS))
    const all = await Promise.any(nodes().map(list)).catch(() => [])
    const own = all.filter(({ name }) => isUsers(name))
    for (const { name } of own) if (!firstSeenMs.has(name)) firstSeenMs.set(name, performance.now())
    return own
  }

  async function leaderOf(queue = [...firstSeenMs.keys()].filter(isUsers).sort()[0]): Promise<string | undefined> {
    const elected = elections.of(queue ?? '')
    if (elected !== undefined) return elected.node
    const reports = await listQueues(queue)
    const names = nodes().map(({ name }) => name)
    return leaderAmong(names, [reports])
  }

  return {
    connectionString(address) {
      const { tls, login = GUEST, vhost = '/' } = ACCESS.at(address) ?? {}
      const user = [login.username, login.password].map(encodeURIComponent).join(':')
      const path = vhost === '/' ? '' : `/${encodeURIComponent(vhost)}`
      return `${tls ? 'amqps' : 'amqp'}://${user}@${ACCESS.addressOf(address)}${path}`
    },
    leaderOf,
    leader: leaderOf,
    view: (queue) => topicView(nodes, readers, queue),
    followApp,
    // A node that is killed too early forgets a new queue's log (docs/findings/rabbitmq-young-queue.md).
    async awaitStored() {
      await listQueues()
      const leftMs = Math.max(...firstSeenMs.values()) + storesQueuesWithinMs - performance.now()
      if (leftMs > 0) await sleep(leftMs, stopped)
    },
  }
}

function followApp(): ReturnType<Required<ApplicationSupport>['followApp']> {
  const usage = new Usage(undefined, [], async () => true)
  const follow = () => ({ reader: () => new AmqpReader(usage), expire: async () => [] })
  return { follow, habits: () => [...usage.habits], deliveryLimit: () => usage.deliveryLimit, close: async () => {} }
}

function isUsers(queue: string): boolean {
  return !queue.startsWith('amq.') && !queue.startsWith(PROBE)
}
