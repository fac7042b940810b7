/**
 * Lists the PostgreSQL versions whose images ordeal can build. Those that neither Debian nor conda-forge offers come
 * from npm.
 */
import type { ImageRecipe } from '../../harness/contracts/container-system.ts'
import { unknownName } from '../../harness/core/nearest.ts'
import { DEBIAN_BASE } from '../debian-base.ts'

const TOOLS = new Map([
  ['18.7', 'npm'],
  ['18.6', 'micromamba'],
  ['18.4', 'micromamba'],
  ['19.0', 'npm'],
])

/** The available versions. The first is the default. */
export const versions: readonly string[] = [...TOOLS.keys()]

export function image(version: string): ImageRecipe {
  const tool = TOOLS.get(version)
  if (tool === undefined) throw unknownName('UNKNOWN_VERSION', 'version of PostgreSQL', version, versions)
  const prepare = { script: 'prepare.sh', tools: [tool] }
  return { name: 'postgres', version, directory: 'systems/postgres/image', base: DEBIAN_BASE, prepare }
}
