/** Tries a user's leader function on a healthy cluster. During a run its errors count as "no leader", so nothing else would show them. */
import type { AsyncCluster } from '../../contracts/cluster.ts'
import { until, type Wait } from '../../contracts/until.ts'

/** A node may serve a moment before it can name the leader. */
const TRY_MS = 2_000
const PAUSE_MS = 200

/** A failing leader function causes only a warning, because it may start to work once clients are active. */
export async function tryLeader(
  cluster: Pick<AsyncCluster, 'leaderProblem'>,
  onMessage: (line: string) => void,
  { withinMs = TRY_MS, signal }: Partial<Wait> = {},
): Promise<void> {
  let problem: string | undefined
  await until({ withinMs, everyMs: PAUSE_MS, signal }, async () => {
    problem = await cluster.leaderProblem?.()
    return problem === undefined
  })
  if (problem !== undefined)
    onMessage(
      `warning: without any fault, ${problem}. Nothing can be aimed at the leader until this function returns its name.`,
    )
}
