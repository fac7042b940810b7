/**
 * Names etcd's own images, and lists the versions whose images ordeal can build. One of these comes from Debian, and
 * the others from the Go module proxy.
 */

import type { ImageRecipe } from '../../harness/contracts/container-system.ts'
import { unknownName } from '../../harness/core/nearest.ts'
import { DEBIAN_BASE } from '../debian-base.ts'
import { isBefore } from '../version-order.ts'

function fromGo(version: string): ImageRecipe {
  return {
    name: 'etcd',
    version,
    directory: 'systems/etcd/image/go',
    prepare: { script: 'prepare.sh', tools: ['go'] },
  }
}

const FROM_DEBIAN: ImageRecipe = {
  name: 'etcd',
  version: '3.5.16',
  directory: 'systems/etcd/image/debian',
  base: DEBIAN_BASE,
}

/** These releases contain a known bug or its fix (docs/findings/etcd-bugs.md). */
const OTHERS: readonly string[] = [
  '3.7.5',
  '3.7.4',
  '3.6.17',
  '3.6.0',
  '3.5.36',
  '3.5.35',
  '3.5.30',
  '3.5.12',
  '3.5.7',
  '3.5.5',
  '3.5.4',
  '3.5.2',
]

const RECIPES: readonly ImageRecipe[] = [fromGo('3.7.3'), FROM_DEBIAN, ...OTHERS.map(fromGo)]

/** The available versions. The first is the default. */
export const versions: readonly string[] = RECIPES.map(({ version }) => version)

export function image(version: string): ImageRecipe {
  const recipe = RECIPES.find((candidate) => candidate.version === version)
  if (recipe === undefined) throw unknownName('UNKNOWN_VERSION', 'version of etcd', version, versions)
  return recipe
}

/**
 * etcd's releases are pushed to Google's registry, and copied to that of Kubernetes, which lacks most older ones. The project
 * plans to use only the second from 3.8 on (etcd-io/etcd#20928). Neither keeps a current tag for a minor version.
 */
export function vendorImage(version: string): string | undefined {
  if (!/^\d+\.\d+\.\d+(-[a-z]+\.\d+)?$/.test(version)) return undefined
  return `${isBefore(version, '3.8') ? 'gcr.io/etcd-development' : 'registry.k8s.io'}/etcd:v${version}`
}
