/** etcd's cluster version and storage version have no patch level, and change by one minor version at a time. */
import type { Combination, Refusal } from '../../../harness/contracts/system-facts.ts'

/** Returns the minor version, such as 6 for '3.6.17'. Returns NaN for 'not_decided'. */
export function minorOf(version: string): number {
  return Number(version.split('.')[1])
}

export function upgradeRefusal({ version: from, upgradeTo: to }: Combination): Refusal | undefined {
  if (from === undefined || to === undefined || Math.abs(minorOf(from) - minorOf(to)) <= 1) return undefined
  return {
    message: `etcd cannot go from ${from} to ${to}: it changes by one minor version at a time`,
    hint: 'Choose two releases of the same minor version or of adjacent ones, such as 3.6.17 and 3.7.4.',
  }
}
