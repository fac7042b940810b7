/**
 * Declares a workload's queues before the run starts, if the broker is slow to persist new queues. Otherwise an early
 * kill would trigger that known bug (docs/findings/rabbitmq-young-queue.md) instead of what the run is meant to test.
 */
import type { AsyncCluster } from '../contracts/cluster.ts'
import type { ContainerSystem } from '../contracts/container-system.ts'
import { sleep, until } from '../contracts/until.ts'
import type { Workload } from '../contracts/workload.ts'
import { Clients } from '../run/drive/clients.ts'

const DEADLINE_MS = 10_000
const CREATE = { tries: 20, deadlineMs: 5_000, pauseMs: 250 }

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
  await sleep(storesQueuesWithinMs, signal)
}

/** Many libraries create no topic, whereas a poll of ordeal's client does. If that fails, the history shows the broker's answers. */
export async function createLog(
  cluster: AsyncCluster,
  key: string,
  signal: AbortSignal | undefined,
  node = cluster.nodes[0] as string,
): Promise<void> {
  const request = { f: 'poll', key, value: 'beginning' }
  const call = { node, request, deadlineMs: CREATE.deadlineMs }
  let exists = false
  await until({ tries: CREATE.tries, everyMs: CREATE.pauseMs, signal }, async () => {
    await new Clients(cluster).call(call, ({ type }) => (exists = type === 'ok'), signal)
    return exists
  })
}
