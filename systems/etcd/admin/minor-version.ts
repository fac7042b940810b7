/** etcd's cluster version and storage version have no patch level, and change by one minor version at a time. */
import type { Combination, Refusal } from '../../../harness/contracts/system-facts.ts'

/** Returns the minor version, such as 6 for '3.6.17'. Returns NaN for 'not_decided'. */
export function minorOf(version: string): number {
  return Number(version.split('.')[1])
}

export function upgradeRefusal({ version: from, upgradeTo: to }: Combination): Refusal | undefined {
  if (from === undefined || to === undefined) return undefined
  const [older, newer] = [Math.min(minorOf(from), minorOf(to)), Math.max(minorOf(from), minorOf(to))]
  if (older === 4 && newer === 5)
    return {
      message: `ordeal cannot change between etcd ${from} and ${to}: it goes both ways, and 3.4 lacks the downgrade API`,
      hint: 'Choose two releases of 3.4, or two of 3.5 and later.',
    }
  if (newer - older <= 1) return undefined
  return {
    message: `etcd cannot go from ${from} to ${to}: it changes by one minor version at a time`,
    hint: 'Choose two releases of the same minor version or of adjacent ones, such as 3.6.17 and 3.7.4.',
  }
}
