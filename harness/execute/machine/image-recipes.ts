/** Lists the images that ordeal can build or pull, and finds out which of them the engine has. */
import { SYSTEMS } from '../../../systems/index.ts'
import type { ContainerSystem, ImageRecipe } from '../../contracts/container-system.ts'
import { hasImages } from '../../contracts/system.ts'
import { unknownName } from '../../core/nearest.ts'
import { DISK_IMAGE } from '../../runtime/docker/images/disk-image.ts'
import { EVENTBRIDGE_IMAGE } from '../../runtime/docker/images/eventbridge-image.ts'
import { chosenWays, findImage } from '../../runtime/docker/images/get-image.ts'
import { imagePolicy } from '../../runtime/docker/images/image-policy.ts'
import { imageTag } from '../../runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../runtime/docker/images/links-image.ts'
import { RUNNER, runnerImage } from '../../runtime/docker/images/runner-image.ts'

/** Every cluster in containers needs these images in addition to the image of its system. */
const HELPERS: readonly ImageRecipe[] = [LINKS_IMAGE]

const CONTAINER_SYSTEMS = SYSTEMS.filter(hasImages)

export type ListedImage = {
  readonly title: string
  readonly recipe: ImageRecipe
  readonly published?: string | undefined
}

function ofVersion(system: ContainerSystem, version: string): ListedImage {
  return { title: `${system.name} ${version}`, recipe: system.image(version), published: system.vendorImage?.(version) }
}

function ownImage(recipe: ImageRecipe): ListedImage {
  return { title: recipe.name, recipe }
}

/**
 * Returns the images by the names that `ordeal images build` takes, such as 'etcd:3.5.16', or 'etcd' for the default
 * version.
 */
function imagesByName(names: readonly string[] = []): ReadonlyMap<string, ListedImage> {
  const images = new Map<string, ListedImage>()
  for (const system of CONTAINER_SYSTEMS) {
    for (const version of system.versions) images.set(`${system.name}:${version}`, ofVersion(system, version))
    images.set(system.name, ofVersion(system, system.versions[0] ?? ''))
  }
  for (const helper of [...HELPERS, DISK_IMAGE, EVENTBRIDGE_IMAGE]) images.set(helper.name, ownImage(helper))
  if (names.includes(RUNNER)) images.set(RUNNER, ownImage(runnerImage()))
  return images
}

/** Returns the helper images and the named ones. Without names, it returns the default version of every system. */
export function imagesNamed(names: readonly string[]): readonly ListedImage[] {
  const known = imagesByName(names)
  const wanted = names.length === 0 ? CONTAINER_SYSTEMS.map(({ name }) => name) : names
  return [...new Set([...HELPERS.map(({ name }) => name), ...wanted])].map((name) => {
    const image = known.get(name)
    if (image === undefined) throw unknownName('UNKNOWN_IMAGE', 'image', name, [...new Set([...known.keys(), RUNNER])])
    return image
  })
}

/** `tag` names the image that the engine has, or else the one that ordeal would build. */
export type ImageRow = { readonly name: string; readonly tag: string; readonly state: 'built' | 'pulled' | 'not built' }

export async function imageRows(docker: Parameters<typeof findImage>[0]): Promise<readonly ImageRow[]> {
  const rows = [...imagesByName()].filter(([name]) => name.includes(':') || !isSystem(name))
  return Promise.all(
    rows.map(async ([name, image]): Promise<ImageRow> => {
      const tag = imageTag(image.recipe)
      const found = (await findImage(docker, chosenWays(image, imagePolicy()))) ?? (await findImage(docker, image))
      if (found === undefined) return { name, tag, state: 'not built' }
      return { name, tag: found.reference, state: found.reference === tag ? 'built' : 'pulled' }
    }),
  )
}

function isSystem(name: string): boolean {
  return CONTAINER_SYSTEMS.some((system) => system.name === name)
}
