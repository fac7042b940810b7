/**
 * Wraps a system's definition to capture the address of its node when the container is created. The client check's
 * proxy needs that address, and a cluster hands out only clients. This works only for clusters of one node.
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
