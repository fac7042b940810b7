/** An error may end a run before it has a verdict. If a server had died by then, the run must not be retried, since that would hide the death. */
import type { AsyncCluster } from '../../contracts/cluster.ts'
import { EnvironmentError } from '../../core/errors.ts'
import type { ServerWatch } from './server-watch.ts'

const OF_REMOVAL = ['INTERRUPTED', 'CLUSTER_REMOVED']

/** Returns true if a tested server exited at its start or before the error, or if the user's command could not start it. */
export function isAfterDeath(error: unknown): boolean {
  if (!(error instanceof EnvironmentError)) return false
  const { node, exited, option } = error.facts
  return (error.code === 'NODE_DIED' && node !== undefined) || exited !== undefined || option === '--start'
}

/** Rethrows the error with any unexplained exits added to its message, because such an exit may be the real cause of the error. */
export async function rejectWithExits(
  error: unknown,
  servers: ServerWatch,
  cluster: Pick<AsyncCluster, 'saveLogs'>,
  logs: string,
): Promise<never> {
  const exited = servers.end().find(({ cause }) => cause === undefined)?.node
  // Whoever interrupts a run or removes its cluster has caused the exits too.
  if (!(error instanceof EnvironmentError) || exited === undefined || OF_REMOVAL.includes(error.code)) throw error
  await cluster.saveLogs(logs).catch(() => {})
  const doubts = servers.findings(logs).results.flatMap((result) => result.doubts ?? [])
  const exits = doubts.map(({ sentence, log }) => [sentence, ...(log?.lines ?? [])].join('\n  '))
  const { code, message, hint, facts, cause } = error
  throw new EnvironmentError(code, [message, ...exits].join('\n'), {
    ...(hint && { hint }),
    cause,
    facts: { ...facts, exited },
  })
}
