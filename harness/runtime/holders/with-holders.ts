/**
 * Adds one lock holder to each node of a lock service. A holder runs in ordeal's process and behaves like an application on the
 * node's machine: it uses only that node, and it is killed, started, paused and resumed with it.
 */
import type { AsyncCluster } from '../../contracts/cluster.ts'
import type { PortStep } from '../../contracts/ports.ts'
import { until } from '../../contracts/until.ts'
import { LockHolder } from './holder.ts'

/**
 * Wraps the cluster so that clients call the lock holders, and the leader is whichever node holds the lock. Each of
 * `nodes` gets a holder.
 */
export function withHolders(cluster: AsyncCluster, nodes: readonly string[]): AsyncCluster {
  const start = (node: string) => new LockHolder(node, () => cluster.open(node))
  const holders = new Map(nodes.map((node) => [node, start(node)]))

  function follow(step: PortStep): void {
    if (step.port !== 'process') return
    for (const [node, holder] of holders) {
      if (!step.nodes.includes(node)) continue
      if (step.do === 'pause') holder.pause()
      else if (step.do === 'resume') holder.resume()
      else if (step.do === 'kill' || step.do === 'power') void holder.kill()
      else if (holder.isDead) holders.set(node, start(node))
    }
  }

  // Remove `stateHashes` and `saveRaftLogs` from the wrapped cluster. Both need an idle cluster, but the lock holders
  // keep writing until it stops.
  const { stateHashes: _hashes, saveRaftLogs: _logs, ...rest } = cluster
  return {
    ...rest,
    ports: {
      ...cluster.ports,
      async perform(step) {
        await cluster.ports.perform(step)
        follow(step)
      },
    },
    open: (node) => ({
      invoke: (request, deadlineMs) => (holders.get(node) as LockHolder).invoke(request, deadlineMs),
      close: async () => {},
    }),
    leader: async () => latestHolder(holders),
    async stop() {
      await Promise.allSettled([...holders.values()].map((holder) => holder.kill()))
      await cluster.stop()
    },
  }
}

/** Returns the lock claimant with the highest fencing token. A node that lost the lock still claims it until its next renewal. */
function latestHolder(holders: ReadonlyMap<string, LockHolder>): string | undefined {
  const claims = [...holders].flatMap(([node, holder]) => {
    const { token } = holder.claim()
    return token === null ? [] : [{ node, token }]
  })
  return claims.sort((a, b) => b.token - a.token)[0]?.node
}

const POLL_MS = 50

/**
 * Waits until a holder has the lock, because a fault aimed at the leader is skipped if there is none. After `withinMs` the run
 * starts anyway, so that its history records the missing leader.
 */
export async function awaitFirstHolder(
  cluster: AsyncCluster,
  signal?: AbortSignal,
  withinMs = 10_000,
): Promise<AsyncCluster> {
  // An abort must not reject, because only the returned cluster can stop the holders.
  const isOver = async () => signal?.aborted || (await cluster.leader?.()) !== undefined
  await until({ tries: withinMs / POLL_MS, everyMs: POLL_MS }, isOver)
  return cluster
}
