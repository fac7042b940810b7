/** Rejects versions of etcd that ordeal cannot start, settings that a version lacks, upgrades that etcd forbids, and harm to a user's data. */
import type { Settings } from '../../harness/contracts/options.ts'
import type { Combination, Refusal } from '../../harness/contracts/system-facts.ts'
import { CHANGE } from '../../harness/core/watch.ts'
import { isBefore } from '../version-order.ts'
import { upgradeRefusal } from './admin/minor-version.ts'
import { lackingSetting } from './flags.ts'

/**
 * These operations reach beyond the run's own keys. A compaction discards the history of all keys, a defragmentation rewrites the whole database, and
 * the operation CHANGE writes to fixed keys under w/.
 */
const GLOBAL_FUNCTIONS = ['compact', 'start-compaction', 'defragment', CHANGE]

export function refuses(combination: Combination): Refusal | undefined {
  const { version, upgradeTo, settings } = combination
  return (
    versionRefusal(version, settings) ??
    versionRefusal(upgradeTo, settings) ??
    upgradeRefusal(combination) ??
    globalRefusal(combination)
  )
}

function globalRefusal({ functions, attached }: Combination): Refusal | undefined {
  const used = functions.filter((f) => GLOBAL_FUNCTIONS.includes(f))
  if (used.length === 0 || attached === undefined || attached.compose !== undefined) return undefined
  return {
    message: `this workload would change data that is not its own (${used.join(', ')}), so it does not run on an etcd that was already running`,
    hint: 'Give --compose with a file, or let ordeal start the nodes. --image takes your own image.',
  }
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
