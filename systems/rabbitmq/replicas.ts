/** Reports the members of the run's quorum queues and streams. A classic queue has none. */
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import type { Replica } from '../../harness/contracts/replica.ts'
import { erlangName } from './container.ts'
import { type MemberReport, members, type QueueReport, queues } from './management.ts'
import { PROBE } from './probe-queue.ts'

/** The indexes cost one request for each queue. The members of further queues only have to be online. */
const INDEXED_QUEUES = 256
/** With more requests at once, a healthy broker could miss their deadline. */
const QUEUES_AT_ONCE = 32

export async function replicas(
  nodes: readonly NodeAddress[],
  deadlineMs: number,
  api = { members, queues },
): Promise<readonly Replica[]> {
  const listings = nodes.map(async ({ address }) => ({ address, all: await api.queues(address, deadlineMs) }))
  const { address, all } = await Promise.any(listings).catch(({ errors }: AggregateError) => Promise.reject(errors[0]))
  const ofQueue = async ({ name: queue, vhost, members: names = [], online = names }: QueueReport, i: number) => {
    const reports = i < INDEXED_QUEUES ? await api.members(address, queue, deadlineMs, vhost).catch(noneIfRefused) : []
    return nodes.flatMap(({ name: node }): Replica | [] => {
      const member = erlangName(node)
      if (!names.includes(member)) return []
      const report = reports.find((each) => each['Node Name'] === member)
      const index = report?.['Last Applied']
      const replica = { node, log: `queue ${queue}`, key: queue }
      // `online` only says that the member's node runs. A member that never started there has an empty index, and a dead one keeps its last.
      if (!online.includes(member) || typeof index === 'string' || report?.['Raft State'] === 'noproc')
        return { ...replica, problem: `its member of ${queue} is offline` }
      return { ...replica, ...(index !== undefined && { appliedIndex: index }) }
    })
  }
  const replicated = all.filter((queue) => queue.members !== undefined && !queue.name.startsWith(PROBE))
  const found: Replica[] = []
  for (let first = 0; first < replicated.length; first += QUEUES_AT_ONCE) {
    const batch = replicated.slice(first, first + QUEUES_AT_ONCE).map((queue, i) => ofQueue(queue, first + i))
    found.push(...(await Promise.all(batch)).flat())
  }
  return found
}

/** Streams and old releases have no report on members, so the broker refuses the request. A timeout says nothing, and is passed on. */
function noneIfRefused(error: Error): readonly MemberReport[] {
  if (typeof error.cause !== 'number') throw error
  return []
}
