/** Lists the ZooKeeper versions whose images ordeal can build. 3.9.3 has the bug ZOOKEEPER-4925, and 3.9.4 fixes it. */
import type { ImageRecipe } from '../../harness/contracts/container-system.ts'
import type { Combination, Refusal } from '../../harness/contracts/system-facts.ts'
import { unknownName } from '../../harness/core/nearest.ts'
import { JRE } from '../java/runtime.ts'
import { isBefore } from '../version-order.ts'

/** The available versions. The first is the default. */
export const versions: readonly string[] = ['3.9.5', '3.9.4', '3.9.3']

export function image(version: string): ImageRecipe {
  if (!versions.includes(version)) throw unknownName('UNKNOWN_VERSION', 'version of ZooKeeper', version, versions)
  const prepare = { script: 'prepare.sh', tools: ['mvn'] }
  return { name: 'zookeeper', version, directory: 'systems/zookeeper/image', base: JRE, prepare }
}

export function refuses({ version }: Combination): Refusal | undefined {
  if (!isBefore(version, '3.5')) return undefined
  return {
    message: `ordeal cannot start ZooKeeper ${version}: it lists the servers in the format that came with 3.5`,
    hint: 'Take 3.5 or a later version.',
  }
}
