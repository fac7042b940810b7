/**
 * Declares a workload's queues before the run starts, if the broker is slow to persist new queues. Otherwise an early
 * kill would trigger that known bug (docs/findings/rabbitmq-young-queue.md) instead of what the run is meant to test.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { AsyncCluster } from '../contracts/cluster.ts'
import type { ContainerSystem } from '../contracts/container-system.ts'
import type { Workload } from '../contracts/workload.ts'
import { onlyReads } from '../core/history/only-reads.ts'
import { FIRST_PROBE } from '../core/outages/probes.ts'
import { nodesWithClients } from '../core/roles.ts'
import { Clients } from '../run/drive/clients.ts'
import type { Subject } from '../run/subject.ts'

const DEADLINE_MS = 10_000
const TOPIC_TRIES = 10
const TOPIC_PAUSE_MS = 300

type Listener = {
  readonly signal: AbortSignal
  readonly onMessage: (line: string) => void
  readonly onWait?: (what: string) => void
}

/** A queue that cannot be declared does not stop the run, whose history then shows what the broker answers. */
export async function declareAhead(
  cluster: Pick<AsyncCluster, 'nodes' | 'open' | 'leader'>,
  { storesQueuesWithinMs }: Pick<ContainerSystem, 'storesQueuesWithinMs'>,
  { queues = [] }: Pick<Workload, 'queues'>,
  { signal, onMessage, onWait }: Listener,
): Promise<void> {
  if (storesQueuesWithinMs === undefined || queues.length === 0) return
  onWait?.('waiting for the broker to store its new queues')
  // Ordeal may only begin to track elections at the first `leader()` call, so make that call before any queue elects a leader.
  await cluster.leader?.().catch(() => undefined)
  const clients = new Clients(cluster)
  for (const [i, key] of queues.entries()) {
    signal.throwIfAborted()
    // The node that declares a queue leads it, so the nodes take turns.
    const node = cluster.nodes[i % cluster.nodes.length] as string
    const request = { f: 'declare', key, value: null }
    await clients.call({ node, request, deadlineMs: DEADLINE_MS }, ({ type, error }) => {
      if (type !== 'ok')
        onMessage(`note: the queue '${key}' could not be declared before the run: ${error?.message ?? type}`)
    })
  }
  await sleep(storesQueuesWithinMs, undefined, { signal }).catch(() => signal.throwIfAborted())
}

/** A broker creates a topic at its first request. That wait would leave a limit on outages undecided, so it comes before the run. */
export async function awaitTopics(
  cluster: AsyncCluster,
  { scenario, workload }: Subject,
  signal: AbortSignal,
): Promise<void> {
  const { maxOutageMs, settings, roles, deadlineMs } = scenario
  if (maxOutageMs === undefined) return
  const reads = workload.probes?.(FIRST_PROBE, settings).filter(onlyReads) ?? []
  const node = nodesWithClients(cluster.nodes, roles)[0] as string
  const clients = new Clients(cluster)
  for (const request of reads.filter(({ key = '' }) => workload.queues?.includes(key))) {
    let exists = false
    for (let tries = 0; tries < TOPIC_TRIES && !exists; tries++) {
      if (tries > 0) await sleep(TOPIC_PAUSE_MS)
      signal.throwIfAborted()
      await clients.call({ node, request, deadlineMs }, ({ type }) => {
        exists = type === 'ok'
      })
    }
  }
}
