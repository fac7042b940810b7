/** Lets a system look into the containers of its servers, to read their settings. */
import { text } from 'node:stream/consumers'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import { filesOf } from './container-files.ts'
import { execIn } from './exec.ts'
import { startOfLog } from './logs/container-logs.ts'
import type { DockerNode } from './node.ts'
import { nodeNamed } from './node-named.ts'

export function serverProbe(
  run: string,
  nodes: readonly Pick<DockerNode, 'name' | 'address' | 'server' | 'clients'>[],
): NonNullable<AsyncCluster['probe']> {
  const serverOf = (name: string) => nodeNamed(nodes, name).server
  return {
    run,
    nodes: nodes.filter(({ clients }) => clients !== false),
    exec: (node, command) => execIn(serverOf(node), command),
    log: (node) => startOfLog(serverOf(node)),
    async network() {
      const [first] = nodes
      const networks = Object.entries((await first?.server.inspect())?.NetworkSettings.Networks ?? {})
      // A server that ordeal configures lives in the network namespace of its helper, and so lists no network.
      return networks.find(([, { IPAddress }]) => IPAddress === first?.address)?.[0] ?? `ordeal-${run}`
    },
    async file(node, path) {
      for await (const { content } of filesOf(serverOf(node), path)) return await text(content)
      throw new Error(`${path} in ${node} is no regular file`)
    },
  }
}
