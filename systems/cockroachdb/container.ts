/** Describes how a CockroachDB node starts. The image needs `sh`, and `cockroach` on its PATH. */
import type { ClusterLayout, ContainerSpec, NodeAddress } from '../../harness/contracts/container-system.ts'

export const CLIENT_PORT = 26257
/** Peers use a port of their own, because faults recognise client traffic by its port. */
const PEER_PORT = 26357

/**
 * This script makes the first node initialize the cluster once. Its arguments are the node's peer address and the
 * command that starts the server.
 */
const INITIALIZE = `
peer=$1
shift
until [ -e /data/initialized ]; do cockroach init --insecure --host="$peer" && : > /data/initialized; sleep 1; done &
exec "$@"`

export function container({ nodes }: ClusterLayout, node: NodeAddress): ContainerSpec {
  const peer = ({ address }: NodeAddress) => `${address}:${PEER_PORT}`
  const start = [
    ...['cockroach', 'start', '--insecure', '--store=/data/store', '--logtostderr=WARNING'],
    `--listen-addr=${peer(node)}`,
    `--sql-addr=${node.address}:${CLIENT_PORT}`,
    '--http-addr=127.0.0.1:8080',
    `--join=${nodes.map(peer).join()}`,
  ]
  return {
    command: node.name === nodes[0]?.name ? ['sh', '-c', INITIALIZE, 'sh', peer(node), ...start] : start,
    // By default a node sends diagnostics, update checks and crash reports to its vendor.
    environment: {
      COCKROACH_SKIP_ENABLING_DIAGNOSTIC_REPORTING: 'true',
      COCKROACH_SKIP_UPDATE_CHECK: 'true',
      COCKROACH_CRASH_REPORTS: '',
    },
    dataPaths: ['/data'],
    rights: { capabilities: {}, writableFolders: ['/tmp'] },
  }
}
