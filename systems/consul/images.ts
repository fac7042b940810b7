/** Names the images of Consul: the one that ordeal builds from conda-forge's package, and HashiCorp's own. */
import type { ImageRecipe } from '../../harness/contracts/container-system.ts'
import { unknownName } from '../../harness/core/nearest.ts'
import { DEBIAN_BASE } from '../debian-base.ts'
import { isBefore } from '../version-order.ts'

/** The versions that ordeal can build. The first is the default. */
export const versions: readonly string[] = ['1.7.3']

export function image(version: string): ImageRecipe {
  if (!versions.includes(version)) throw unknownName('UNKNOWN_VERSION', 'version of Consul', version, versions)
  const prepare = { script: 'prepare.sh', tools: ['micromamba'] }
  return { name: 'consul', version, directory: 'systems/consul/image', base: DEBIAN_BASE, prepare }
}

/**
 * HashiCorp maintained Docker's official image `consul`, also for arm64, until it moved to `hashicorp/consul` with 1.16.
 * The branches from 1.13 on were still maintained then, so only the new name can have all their releases.
 */
export function vendorImage(version: string): string {
  return `${isBefore(version, '1.13') ? 'consul' : 'hashicorp/consul'}:${version}`
}
