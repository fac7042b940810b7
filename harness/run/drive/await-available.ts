/**
 * Waits until the cluster is available again, for the recovery time that its system declares. Nodes that are still starting
 * get longer while they show progress, since a restart would only throw their work away. A server that has crashed ends the wait at once.
 */
import type { Standing } from '../../../nemesis/tasks/ask.ts'
import type { AsyncCluster, RecoveryChecks } from '../../contracts/cluster.ts'
import { until } from '../../contracts/until.ts'

const INTERVAL_MS = 250
/**
 * Each poll of the cluster may take this long, whatever the declared recovery time is, so that a slow answer still
 * counts.
 */
const QUESTION_MS = 5_000

/**
 * Polls the cluster at least once, and rejects if a poll rejects. `nowNs` is a monotonic clock that counts from the
 * start of the run. `givenMs` is the user's limit, which is never extended.
 */
export async function awaitAvailable(
  { recovery, hasCrashed }: Pick<AsyncCluster, 'hasCrashed'> & { readonly recovery: RecoveryChecks },
  nowNs: () => number,
  givenMs?: number,
): Promise<Standing> {
  const withinMs = givenMs ?? recovery.withinMs
  const readyTimeout = givenMs === undefined ? recovery.patience?.() : undefined
  const askedNs = nowNs()
  let standing: Standing = { withinMs, askedNs, nowNs: askedNs, stuck: [] }
  // Progress moves the deadline, so the condition has to test it.
  await until({ withinMs: Infinity, everyMs: INTERVAL_MS }, async () => {
    const stuck = await recovery.stuck(QUESTION_MS)
    const crashes = await Promise.all(stuck.map(({ node }) => hasCrashed?.(node)))
    const crashed = stuck.filter((_, i) => crashes[i])
    standing = { ...standing, nowNs: nowNs(), stuck, ...(crashed.length > 0 && { crashed }) }
    if (stuck.length === 0 || crashed.length > 0) return true
    const isProgressing = ((await readyTimeout?.leftMs()) ?? 0) > 0
    return !isProgressing && standing.nowNs - askedNs >= withinMs * 1e6
  })
  return standing
}
