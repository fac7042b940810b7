/**
 * Names PostgreSQL's official images, and lists the versions whose images ordeal can build. Those that neither Debian's
 * stable release nor conda-forge offers come from npm.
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

/** Every tag of the official image that begins with a number is a version, such as '17', '19beta1' or '18.7-alpine'. */
export function vendorImage(version: string): string | undefined {
  return /^\d[\w.-]*$/.test(version) ? `postgres:${version}` : undefined
}
