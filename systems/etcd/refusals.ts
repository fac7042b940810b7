/** Rejects versions of etcd that ordeal cannot start, settings that a version lacks, and upgrades that etcd forbids. */
import type { Settings } from '../../harness/contracts/options.ts'
import type { Combination, Refusal } from '../../harness/contracts/system-facts.ts'
import { isBefore } from '../version-order.ts'
import { upgradeRefusal } from './admin/minor-version.ts'
import { lackingSetting } from './flags.ts'

export function refuses(combination: Combination): Refusal | undefined {
  const { version, upgradeTo, settings } = combination
  return versionRefusal(version, settings) ?? versionRefusal(upgradeTo, settings) ?? upgradeRefusal(combination)
}

function versionRefusal(version: string | undefined, settings: Settings): Refusal | undefined {
  if (isBefore(version, '3.4'))
    return { message: `etcd ${version} lacks flags that ordeal starts every node with`, hint: 'Take 3.4 or later.' }
  const lacking = lackingSetting(settings, version)
  if (lacking === undefined) return undefined
  const { setting, since } = lacking
  return {
    message: `${setting} needs etcd ${since} or later, not ${version}`,
    hint: `Take a later version, or run without ${setting}.`,
  }
}
