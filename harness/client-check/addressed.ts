/**
 * A system that reveals the address of its node. A cluster hands out clients but no addresses, and the proxy needs an
 * address. This works only for clusters of one node.
 */
import type { ContainerSystem } from '../contracts/container-system.ts'

export type Addressed = {
  readonly system: ContainerSystem
  /** Returns the host and port of the node, once the node has started. */
  readonly address: () => string
}

export function addressed(system: ContainerSystem): Addressed {
  let host = ''
  return {
    system: {
      ...system,
      container: (plan, node) => {
        host = node.address
        return system.container(plan, node)
      },
    },
    address: () => `${host}:${system.clientPort}`,
  }
}
