/**
 * Waits for servers in containers, and provides what readiness.ts needs for that: whether a server answers, whether it
 * has exited, and its last log lines.
 */
import type Docker from 'dockerode'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import type { ContainerSystem, NodeAddress } from '../../contracts/container-system.ts'
import { EnvironmentError, withHint } from '../../core/errors.ts'
import { askOnce, awaitReady, type ReadinessOptions, type ReadinessQuestions, readyTimeoutWith } from '../readiness.ts'
import { statusOf } from './engine/engine-errors.ts'
import { limitsThatEnded } from './limit-watch.ts'
import { lastLogLines } from './logs/container-logs.ts'
import type { DockerNode } from './node.ts'
import { nodeNamed } from './node-named.ts'

type Server = NodeAddress & Pick<DockerNode, 'server'>
type StartOptions = Pick<ReadinessOptions, 'signal' | 'onProgress'> & {
  readonly readyDeadlineMs?: number
  readonly logs?: string
}

/** A starting cluster gets this much time without progress, unless its system asks for more. */
export const QUIET_MS = 60_000
const LOG_LINES = 20
/** A server that a fault has ended exits with one of these codes: it stopped cleanly, or got SIGKILL or SIGTERM. */
const ENDED_BY_A_FAULT: readonly number[] = [0, 137, 143]

/** Waits until the servers of a new cluster answer. If they do not, it keeps their whole logs in `options.logs`. */
export async function awaitStart(
  system: Pick<ContainerSystem, 'ready' | 'startsWithinMs'>,
  nodes: readonly Server[],
  cluster: Pick<AsyncCluster, 'saveLogs'>,
  { readyDeadlineMs, logs, signal, onProgress }: StartOptions,
): Promise<void> {
  onProgress?.(`waiting for ${nodes.map(({ name }) => name).join(', ')} to answer`)
  const times = { deadlineMs: readyDeadlineMs ?? system.startsWithinMs ?? QUIET_MS, limitMs: readyDeadlineMs }
  try {
    await awaitReady(nodes, serverQuestions(system, nodes, 'must live'), { ...times, signal, onProgress })
  } catch (error) {
    if (logs === undefined || !(error instanceof EnvironmentError)) throw error
    // The error that prevented the start matters more than one in saving the logs.
    await cluster.saveLogs(logs).catch(() => Promise.reject(error))
    throw withHint(error, `The whole logs are in ${logs}`)
  }
}

/**
 * Ordeal waits longer for a cluster to recover while a server that is not ready logs new kinds of lines. It stops waiting once a server
 * has crashed.
 */
export function withSignsOfRecovery(
  cluster: AsyncCluster,
  system: Pick<ContainerSystem, 'ready'>,
  nodes: readonly Server[],
): AsyncCluster {
  const { recovery } = cluster
  // A server that is ready logs its daily work, including ordeal's own questions, and that is no progress.
  const lastLines = (node: NodeAddress): Promise<readonly string[]> =>
    askOnce(node, (each, deadlineMs) => system.ready(each, deadlineMs)).then(
      () => [],
      () => lastLogLines(nodeNamed(nodes, node.name).server, LOG_LINES),
    )
  const readyTimeout = (deadlineMs: number) => readyTimeoutWith(nodes, { lastLines }, { deadlineMs })
  return {
    ...cluster,
    // A container that is being replaced cannot be inspected.
    hasCrashed: (name) =>
      nodeNamed(nodes, name)
        .server.inspect()
        .then(hasCrashed, () => false),
    ...(recovery && { recovery: { ...recovery, patience: () => readyTimeout(recovery.withinMs) } }),
  }
}

/**
 * Returns the functions that poll these servers for readiness. With 'must live', which is for a cluster's start, a
 * server that has exited ends the wait at once with EnvironmentError NODE_DIED, since nothing would restart it. With
 * 'may be dead', only a crash does that, because a fault that has ended a server also starts it again.
 */
export function serverQuestions(
  system: Pick<ContainerSystem, 'ready'>,
  nodes: readonly Pick<DockerNode, 'name' | 'server'>[],
  policy: 'must live' | 'may be dead',
): ReadinessQuestions {
  const serverOf = (node: NodeAddress): Docker.Container => nodeNamed(nodes, node.name).server
  const lastLines = (node: NodeAddress): Promise<readonly string[]> => lastLogLines(serverOf(node), LOG_LINES)
  const checkAlive = async (node: NodeAddress): Promise<void> => {
    const inspected = await serverOf(node)
      .inspect()
      .catch((error: unknown) => {
        // An upgrade or a change of members replaces the container, so it may be missing for a moment.
        if (policy === 'must live' || statusOf(error) !== 404) throw error
      })
    if (inspected === undefined) return
    const { State } = inspected
    if (State.Running || (policy === 'may be dead' && !hasCrashed(inspected))) return
    throw await deathOf(
      nodeNamed(nodes, node.name),
      inspected,
      `while ${policy === 'must live' ? 'starting' : 'recovering'}`,
    )
  }
  return {
    answers: async (node, deadlineMs) => {
      await system.ready(node, deadlineMs)
      if (node.clients !== false || (await serverOf(node).inspect()).State.Running) return
      throw new Error('its container does not run')
    },
    lastLines,
    checkAlive,
  }
}

/** Returns EnvironmentError NODE_DIED with the last lines of the node's log. */
export async function deathOf(
  { name, server }: Pick<DockerNode, 'name' | 'server'>,
  inspected: Docker.ContainerInspectInfo,
  when: string,
): Promise<EnvironmentError> {
  const [lines, exitCode] = [await lastLogLines(server, LOG_LINES), inspected.State.ExitCode]
  return new EnvironmentError(
    'NODE_DIED',
    [`node ${name} ended with exit code ${exitCode} ${when}`, ...lines].join('\n  '),
    {
      hint: ['the lines above are the last of its log', ...limitsThatEnded(name, inspected, lines)].join('\n'),
      facts: { node: name, exitCode, lines },
    },
  )
}

/** Returns true if the server has exited by itself, and the engine will not restart it. */
function hasCrashed({ State, HostConfig }: Docker.ContainerInspectInfo): boolean {
  const isRestarted = !['', 'no'].includes(HostConfig.RestartPolicy?.Name ?? '')
  return !State.Running && !isRestarted && !ENDED_BY_A_FAULT.includes(State.ExitCode)
}
