/**
 * Binds a system's optional queries (leader, status, state hashes, hung nodes) to a cluster. Queries that the system
 * lacks are omitted.
 */

import type { AsyncCluster } from '../../contracts/cluster.ts'
import type { ContainerSystem, LiveCluster, NodeAddress } from '../../contracts/container-system.ts'
import type { Settings } from '../../contracts/options.ts'
import { RECOVERY_MS } from '../../core/defaults.ts'
import { nodeNamed } from './node-named.ts'

const LEADER_DEADLINE_MS = 1_000
const REPLICAS_DEADLINE_MS = 10_000
const HASH_DEADLINE_MS = 5_000

export type AskedSystem = Partial<
  Pick<ContainerSystem, 'leader' | 'leaderProblem' | 'status' | 'stateHashes' | 'recover' | 'inSync' | 'replicas'>
>

/** `nodes` is called for each query, so that it uses the nodes' current addresses. */
export function systemQuestions(
  system: AskedSystem,
  nodes: () => readonly NodeAddress[],
  settings: Settings,
  cluster: LiveCluster,
): Pick<
  AsyncCluster,
  | 'addresses'
  | 'leader'
  | 'followQueue'
  | 'leaderProblem'
  | 'status'
  | 'stateHashes'
  | 'recovery'
  | 'inSync'
  | 'replicas'
> {
  const askLeader = system.leader?.bind(system)
  const askStatus = system.status?.bind(system)
  const askHashes = system.stateHashes?.bind(system)
  const askSync = system.inSync?.bind(system)
  const askReplicas = system.replicas?.bind(system)
  const { recover, leaderProblem } = system
  return {
    addresses: nodes,
    followQueue(queue) {
      cluster.queueInUse = queue
    },
    ...(recover && {
      recovery: {
        withinMs: Math.max(recover.withinMs, RECOVERY_MS),
        stuck: (deadlineMs: number) => recover.stuck(nodes(), deadlineMs, settings),
      },
    }),
    ...(askLeader && { leader: () => askLeader(nodes(), LEADER_DEADLINE_MS, settings, cluster) }),
    ...(leaderProblem && { leaderProblem: () => leaderProblem(nodes(), LEADER_DEADLINE_MS) }),
    ...(askStatus && { status: () => askStatus(nodes(), LEADER_DEADLINE_MS) }),
    ...(askSync && { inSync: async (name: string) => askSync(nodeNamed(nodes(), name), LEADER_DEADLINE_MS) }),
    ...(askReplicas && { replicas: () => askReplicas(nodes(), REPLICAS_DEADLINE_MS) }),
    ...(askHashes && { stateHashes: () => askHashes(nodes(), HASH_DEADLINE_MS) }),
  }
}
