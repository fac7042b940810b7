/**
 * Rebuilds existing images, so that they pick up security fixes in their packages. Each old image keeps its tag until
 * the new one is ready.
 */
import type Docker from 'dockerode'
import type { ImageRecipe } from '../../../contracts/container-system.ts'
import { type BuildOptions, buildImage } from './build-image.ts'
import { imageTag } from './image-tag.ts'
import { imageId, removeReplaced } from './images.ts'
import { packageChanges, packagesOf } from './packages.ts'

/** A rebuilt image. `changes` describes the changed packages, and is absent if there was no earlier image. */
export type Renewed = { readonly tag: string; readonly changes?: readonly string[] }

export type RenewOptions = BuildOptions & { readonly onRenewed: (renewed: Renewed) => void }

export async function renewImages(
  docker: Docker,
  recipes: readonly ImageRecipe[],
  { onRenewed, ...options }: RenewOptions,
): Promise<void> {
  // A base image is listed after all images built on it, since it cannot be removed before them.
  const tags = [...new Set(recipes.flatMap(withBases).map(imageTag).reverse())].reverse()
  const old = await Promise.all(tags.map((tag) => imageId(docker, tag)))
  const renewed = new Set<string>()
  try {
    for (const recipe of recipes) {
      const tag = imageTag(recipe)
      const before = await imageId(docker, tag)
      const packages = before === undefined ? undefined : await packagesOf(docker, before)
      await buildImage(docker, recipe, { ...options, renewed })
      onRenewed({ tag, ...(packages && { changes: packageChanges(packages, await packagesOf(docker, tag)) }) })
    }
  } finally {
    for (const id of old) if (id !== undefined) await removeReplaced(docker, id)
  }
}

function withBases(recipe: ImageRecipe): readonly ImageRecipe[] {
  return recipe.base === undefined ? [recipe] : [recipe, ...withBases(recipe.base)]
}
