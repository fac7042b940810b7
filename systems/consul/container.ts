/** Describes how a Consul server starts. The image needs `consul` on its PATH. */
import type { ClusterPlan, ContainerSpec, NodeAddress } from '../../harness/contracts/container-system.ts'

export const CLIENT_PORT = 8500

const CONFIG = [
  // By default a Consul agent contacts its vendor to check for updates.
  'disable_update_check = true',
  'performance { raft_multiplier = 1 }',
  'session_ttl_min = "1s"',
  'ports { dns = -1, serf_wan = -1 }',
  'connect { enabled = false }',
  // A server that is down because of a fault must remain a voter.
  'autopilot { cleanup_dead_servers = false, server_stabilization_time = "1s" }',
]

export function container({ nodes }: ClusterPlan, { name, address }: NodeAddress): ContainerSpec {
  return {
    command: [
      ...['consul', 'agent', '-server', `-bootstrap-expect=${nodes.length}`, '-data-dir=/data', '-retry-interval=1s'],
      ...[`-node=${name}`, `-bind=${address}`, `-advertise=${address}`, `-client=${address}`],
      ...nodes.filter((peer) => peer.name !== name).map((peer) => `-retry-join=${peer.address}`),
      ...CONFIG.map((line) => `-hcl=${line}`),
    ],
    environment: { CHECKPOINT_DISABLE: '1' },
    dataPaths: ['/data'],
    rights: { capabilities: {}, writableFolders: ['/tmp'] },
  }
}
