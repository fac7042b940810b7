/**
 * The contract of systems under test. Every system declares the facts of system-facts.ts. A real system adds containers
 * and asynchronous clients, and a simulated system adds a deterministic state machine.
 */
import type { ContainerSystem } from './container-system.ts'
import type { SimSystem } from './sim-system.ts'

export type System = ContainerSystem | SimSystem

/**
 * Returns whether the system's nodes run as processes on this machine.
 * @example
 * isLocal(postgresLocal) // true
 * isLocal(postgres) // false
 */
export function isLocal(system: System): boolean {
  return system.runtime === 'containers' && system.localProcess !== undefined
}

/**
 * The version name that makes a system of local processes run the server programs on the PATH. For any other version,
 * the image's prepare script fetches them.
 */
export const INSTALLED = 'installed'

/**
 * Returns whether ordeal builds container images for the system's nodes.
 * @example
 * hasImages(etcd) // true
 * hasImages(raftKv) // false
 */
export function hasImages(system: System): system is ContainerSystem {
  return system.runtime === 'containers' && !isLocal(system) && system.versions.length > 0
}
