/**
 * Delays the start of a run on a lock service until one of the competing clients has acquired the lock. Otherwise the
 * first fault aimed at the leader might find none and be skipped.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { AsyncCluster } from '../../contracts/cluster.ts'

const POLL_MS = 50

/** After `withinMs` the run starts even without a leader, so that its history records the missing leader. */
export async function afterFirstHolder(cluster: AsyncCluster, withinMs = 10_000): Promise<AsyncCluster> {
  for (let waitedMs = 0; waitedMs < withinMs && (await cluster.leader?.()) === undefined; waitedMs += POLL_MS)
    await sleep(POLL_MS)
  return cluster
}
