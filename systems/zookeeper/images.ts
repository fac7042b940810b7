/** Lists the ZooKeeper versions whose images ordeal can build. 3.9.3 has the bug ZOOKEEPER-4925, and 3.9.4 fixes it. */
import type { ImageRecipe } from '../../harness/contracts/container-system.ts'
import { unknownName } from '../../harness/core/nearest.ts'
import { JRE } from '../java/runtime.ts'

/** The available versions. The first is the default. */
export const versions: readonly string[] = ['3.9.5', '3.9.4', '3.9.3']

export function image(version: string): ImageRecipe {
  if (!versions.includes(version)) throw unknownName('UNKNOWN_VERSION', 'version of ZooKeeper', version, versions)
  const prepare = { script: 'prepare.sh', tools: ['mvn'] }
  return { name: 'zookeeper', version, directory: 'systems/zookeeper/image', base: JRE, prepare }
}
