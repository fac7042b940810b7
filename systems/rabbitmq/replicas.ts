/** Reports the members of the run's quorum queues and streams. A classic queue has none. */
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import type { Replica } from '../../harness/contracts/replica.ts'
import { erlangName } from './container.ts'
import { type MemberReport, members, type QueueReport, queues } from './management.ts'
import { PROBE } from './probe-queue.ts'

/** The indexes cost one request for each queue. The members of further queues only have to be online. */
const INDEXED_QUEUES = 32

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
      const index = reports.find((report) => report['Node Name'] === member)?.['Last Applied']
      // `online` only says that the member's node runs. A member that never started there has an empty index.
      const problem =
        online.includes(member) && typeof index !== 'string' ? undefined : `its member of ${queue} is offline`
      return { node, log: `queue ${queue}`, ...(typeof index === 'number' && { appliedIndex: index }), problem }
    })
  }
  const replicated = all.filter((queue) => queue.members !== undefined && !queue.name.startsWith(PROBE))
  return (await Promise.all(replicated.map(ofQueue))).flat()
}

/** Streams and old releases have no report on members, so the broker refuses the request. A timeout says nothing, and is passed on. */
function noneIfRefused(error: Error): readonly MemberReport[] {
  if (typeof error.cause !== 'number') throw error
  return []
}
