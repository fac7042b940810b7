/** Notices the services that end although no fault has hit them, so that a run does not wait for them in vain. */
import { sleep, until } from '../../../contracts/until.ts'
import type { WatchedEvent } from '../../../contracts/watch.ts'
import { EnvironmentError, withHint } from '../../../core/errors.ts'
import { containerWatch, type WatchedContainers } from '../container-watch.ts'
import { lastLogLines } from '../logs/container-logs.ts'
import { deathOf } from '../server-questions.ts'
import { type Created, onceHint } from './start-services.ts'

const LOOK_MS = 1_000
const LOG_LINES = 40
/** A service may exit until its peers are up. If all have been restarted this often, none is coming up. */
const RESTARTS = 4

/** Returns an error for the first node that has exited for good. With `onlyJobs`, only exits with code 0, as of a one-off job, count. */
export async function firstExit(nodes: readonly Created[], onlyJobs = false): Promise<EnvironmentError | undefined> {
  const all = await Promise.all(nodes.map(async (node) => ({ node, inspected: await node.server.inspect() })))
  const started = all.filter(({ inspected }) => inspected.State.Status !== 'created')
  const isLoop = !onlyJobs && started.every(({ inspected }) => inspected.RestartCount >= RESTARTS)
  const ended = started.find(({ inspected: { State, HostConfig } }) => {
    const policy = HostConfig.RestartPolicy?.Name || 'no'
    if (State.Status !== 'exited') return isLoop && State.Restarting
    // Podman shows a container as exited between two starts.
    return State.ExitCode === 0 ? policy !== 'unless-stopped' : !onlyJobs && policy === 'no'
  })
  if (ended === undefined) return undefined
  const error = await deathOf(ended.node, ended.inspected, 'before any fault hit it')
  return ended.inspected.State.ExitCode === 0 ? withHint(error, onceHint(ended.node.service)) : error
}

/** Polls for exited services, and resolves with the first error, or with undefined once the signal has aborted. */
export async function watchExits(
  look: () => Promise<EnvironmentError | undefined>,
  signal: AbortSignal,
): Promise<EnvironmentError | undefined> {
  const wait = { withinMs: Infinity, everyMs: LOOK_MS, signal, inBackground: true }
  const error = await sleep(LOOK_MS, signal, wait)
    .then(() => until(wait, () => look().catch(() => undefined))) // The run notices by itself if the engine is gone.
    .catch(() => undefined)
  return signal.aborted ? undefined : error
}

/** Returns a list that gets each exit which a restart policy hides, until `stopped` aborts. Call it before any member starts. */
export async function collectRestarts(
  members: readonly Created[],
  engine: Pick<WatchedContainers, 'docker' | 'traits' | 'stopped'>,
): Promise<readonly WatchedEvent[]> {
  const services = members.filter(({ isOneShot }) => !isOneShot)
  const inspected = await Promise.all(services.map(({ server }) => server.inspect()))
  const policies = new Map(services.map(({ name }, i) => [name, inspected[i]?.HostConfig.RestartPolicy?.Name || 'no']))
  const nodes = services.filter(({ name }) => policies.get(name) !== 'no')
  const exits: WatchedEvent[] = []
  if (nodes.length === 0) return exits
  containerWatch({ ...engine, nodes, policies, containerOf: ({ server }) => server.id })({ on: 'exit' }, (exit) => {
    // A set-up may end a service on purpose, so that it starts again with new settings.
    if (!/ (0|143)$/.test(exit.ending?.how ?? ''))
      exits.push({ ...exit, isAtStart: true, mayAwaitJob: services.length < members.length })
  })
  return exits
}

/** Throws EnvironmentError NODE_DIED if the engine has restarted a project's only container. No missing service can excuse that exit. */
export async function refuseRestartedAlone([only, ...others]: readonly Created[]): Promise<void> {
  if (only === undefined || others.length > 0 || !(await only.server.inspect()).RestartCount) return
  const lines = await lastLogLines(only.server, LOG_LINES)
  const message = `node ${only.name} exited while starting, and its restart policy started it again`
  throw new EnvironmentError('NODE_DIED', [message, ...lines].join('\n  '), { facts: { node: only.name, lines } })
}
