/** Describes how a ZooKeeper server starts. */
import type { ClusterPlan, ContainerSpec, NodeAddress } from '../../harness/contracts/container-system.ts'

export const CLIENT_PORT = 2181

export function container({ nodes }: Pick<ClusterPlan, 'nodes'>, node: NodeAddress): ContainerSpec {
  const config = [
    // The leader and its followers time each other out after 2 s, so that a run sees many elections.
    'tickTime=500',
    'syncLimit=4',
    'initLimit=10',
    // After a partition a server repeats its vote within 1 s. By default it backs off for up to 60 s.
    'fastleader.maxNotificationInterval=1000',
    'cnxTimeout=1000',
    // Connections per address are unlimited, because all clients come from one address.
    'maxClientCnxns=0',
    'preAllocSize=1024',
    ...nodes.map(({ address }, at) => `server.${at + 1}=${address}:2888:3888;${CLIENT_PORT}`),
  ]
  return {
    command: ['sh', '/opt/zookeeper/start.sh', String(nodes.findIndex(({ name }) => name === node.name) + 1)],
    environment: { CONFIG: config.join('\n') },
    dataPaths: ['/data'],
    memoryLimit: 2 ** 30,
    rights: { capabilities: {}, writableFolders: ['/tmp'] },
  }
}
