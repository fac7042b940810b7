/**
 * Determines which store holds a cluster's queues, exchanges and bindings: Mnesia, or the Raft-based Khepri. Khepri was
 * introduced in 4.0, has been the default since 4.2 (rabbitmq.com/docs/metadata-store/how-to-enable-khepri), and is the
 * only store since 4.3 (release notes of 4.3.0, "Mnesia and Partition Handling Strategies are Removed").
 */
import type { Combination } from '../../harness/contracts/system-facts.ts'

/**
 * Returns true if Khepri is this version's only metadata store. Returns false for text that is not a version, such as
 * an image name.
 */
export function hasKhepriAlone(version = ''): boolean {
  return isFrom(4, 3, version) === true
}

/**
 * Returns true if a binding may be confirmed before every node routes by it. Khepri confirms a binding once a majority
 * has it, and Mnesia once all nodes do (rabbitmq.com/docs/metadata-store/everyday-operations, "Example Scenarios"). An
 * image of unknown version is assumed to lag.
 */
export function bindingsMayLag({ version, settings }: Pick<Combination, 'version' | 'settings'>): boolean {
  const store = settings['metadata']
  if (store === 'khepri' || store === 'mnesia') return store === 'khepri'
  return isFrom(4, 2, version) !== false
}

/**
 * Returns true if `version` is at least the given major and minor version, and undefined if the text is not a version.
 */
function isFrom(wantedMajor: number, wantedMinor: number, version = ''): boolean | undefined {
  const [, major, minor] = /^(\d+)\.(\d+)\./.exec(version)?.map(Number) ?? []
  if (major === undefined || minor === undefined) return undefined
  return major > wantedMajor || (major === wantedMajor && minor >= wantedMinor)
}
