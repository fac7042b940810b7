/** Names the images of RabbitMQ that ordeal builds. */
import type { ImageRecipe } from '../../harness/contracts/container-system.ts'
import { unknownName } from '../../harness/core/nearest.ts'
import { DEBIAN_BASE } from '../debian-base.ts'

function recipe(version: string, folder: string, base = DEBIAN_BASE): ImageRecipe {
  return { name: 'rabbitmq', version, directory: `systems/rabbitmq/image/${folder}`, base }
}

/** Debian's version has a known loss, but it needs neither a registry nor a build tool. */
export const PACKAGED_RABBITMQ = '4.0.5'
const STABLE = recipe(PACKAGED_RABBITMQ, 'debian')

/** An upgrade from Debian stable's version to unstable's must pass through 4.2, which comes from conda-forge. */
const RECIPES: readonly ImageRecipe[] = [
  { ...recipe('4.2.5', 'conda', STABLE), prepare: { script: 'prepare.sh', tools: ['micromamba'] } },
  STABLE,
  recipe('4.3.6', 'sid'),
]

/** The versions that ordeal builds, with the default first. */
export const versions: readonly string[] = RECIPES.map(({ version }) => version)

export function image(version: string): ImageRecipe {
  const found = RECIPES.find((candidate) => candidate.version === version)
  if (found === undefined) throw unknownName('UNKNOWN_VERSION', 'version of RabbitMQ', version, versions)
  return found
}
