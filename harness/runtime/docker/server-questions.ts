/**
 * Provides what readiness.ts needs to wait for servers in containers: whether a server answers, whether it has exited,
 * and its last log lines.
 */
import type Docker from 'dockerode'
import type { ContainerSystem, NodeAddress } from '../../contracts/container-system.ts'
import { EnvironmentError } from '../../core/errors.ts'
import type { ReadinessQuestions } from '../readiness.ts'
import { lastLogLines } from './container-logs.ts'
import { limitsThatEnded } from './limit-watch.ts'
import type { DockerNode } from './node.ts'
import { nodeNamed } from './node-named.ts'

const LOG_LINES = 20

/**
 * Returns the functions that poll these servers for readiness. With 'must live', which is for a cluster's start, a
 * server that has exited ends the wait at once with EnvironmentError NODE_DIED, since nothing would restart it.
 */
export function serverQuestions(
  system: Pick<ContainerSystem, 'ready'>,
  nodes: readonly Pick<DockerNode, 'name' | 'server'>[],
  policy: 'must live' | 'may be dead',
): ReadinessQuestions {
  const serverOf = (node: NodeAddress): Docker.Container => nodeNamed(nodes, node.name).server
  const lastLines = (node: NodeAddress): Promise<readonly string[]> => lastLogLines(serverOf(node), LOG_LINES)
  const checkAlive = async (node: NodeAddress): Promise<void> => {
    const inspected = await serverOf(node).inspect()
    const { State } = inspected
    if (State.Running) return
    const lines = await lastLines(node)
    const message = `node ${node.name} ended with exit code ${State.ExitCode} while starting`
    throw new EnvironmentError('NODE_DIED', [message, ...lines.map((line) => `  ${line}`)].join('\n'), {
      hint: ['the lines above are the last of its log', ...limitsThatEnded(node.name, inspected, lines)].join('\n'),
      facts: { node: node.name, exitCode: State.ExitCode, lines },
    })
  }
  return {
    answers: async (node, deadlineMs) => {
      await system.ready(node, deadlineMs)
      if (node.clients !== false || (await serverOf(node).inspect()).State.Running) return
      throw new Error('its container does not run')
    },
    lastLines,
    ...(policy === 'must live' && { checkAlive }),
  }
}
