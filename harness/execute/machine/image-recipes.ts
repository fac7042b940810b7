/** Lists the images that ordeal can build, and finds out which of them the engine has. */
import { SYSTEMS } from '../../../systems/index.ts'
import type { ImageRecipe } from '../../contracts/container-system.ts'
import { hasImages } from '../../contracts/system.ts'
import { unknownName } from '../../core/nearest.ts'
import { DISK_IMAGE } from '../../runtime/docker/images/disk-image.ts'
import { EVENTBRIDGE_IMAGE } from '../../runtime/docker/images/eventbridge-image.ts'
import { imageTag } from '../../runtime/docker/images/image-tag.ts'
import { imageExists } from '../../runtime/docker/images/images.ts'
import { LINKS_IMAGE } from '../../runtime/docker/images/links-image.ts'
import { RUNNER, runnerImage } from '../../runtime/docker/images/runner-image.ts'
import { missingTools } from '../../runtime/host/tools.ts'

/** Every cluster in containers needs these images in addition to the image of its system. */
const HELPERS: readonly ImageRecipe[] = [LINKS_IMAGE]

const CONTAINER_SYSTEMS = SYSTEMS.filter(hasImages)

/**
 * Returns the recipes by the names that `ordeal images build` takes, such as 'etcd:3.5.16', or 'etcd' for the default
 * version.
 */
function recipesByName(names: readonly string[] = []): ReadonlyMap<string, ImageRecipe> {
  const recipes = new Map<string, ImageRecipe>()
  for (const system of CONTAINER_SYSTEMS) {
    for (const version of system.versions) recipes.set(`${system.name}:${version}`, system.image(version))
    const usual = system.image(system.versions[0] ?? '')
    const fallback = missingTools(usual.prepare?.tools ?? []).length > 0 && system.fallbackVersion
    recipes.set(system.name, fallback ? system.image(fallback) : usual)
  }
  for (const helper of [...HELPERS, DISK_IMAGE, EVENTBRIDGE_IMAGE]) recipes.set(helper.name, helper)
  if (names.includes(RUNNER)) recipes.set(RUNNER, runnerImage())
  return recipes
}

/** Returns the helper images and the named recipes. Without names, it returns the default version of every system. */
export function recipesToBuild(names: readonly string[]): readonly ImageRecipe[] {
  const known = recipesByName(names)
  const wanted = (names.length === 0 ? CONTAINER_SYSTEMS.map(({ name }) => name) : names).map((name) => {
    const recipe = known.get(name)
    if (recipe === undefined) throw unknownName('UNKNOWN_IMAGE', 'image', name, [...new Set([...known.keys(), RUNNER])])
    return recipe
  })
  return [...new Set([...HELPERS, ...wanted])]
}

export type ImageRow = { readonly name: string; readonly tag: string; readonly there: boolean }

export async function imageRows(docker: Parameters<typeof imageExists>[0]): Promise<readonly ImageRow[]> {
  const rows = [...recipesByName()].filter(([name]) => name.includes(':') || !isSystem(name))
  return Promise.all(
    rows.map(async ([name, recipe]) => {
      const tag = imageTag(recipe)
      return { name, tag, there: await imageExists(docker, tag) }
    }),
  )
}

function isSystem(name: string): boolean {
  return CONTAINER_SYSTEMS.some((system) => system.name === name)
}
