/**
 * Provides the images of a user-defined system, which either exist in the engine or are built from the user's
 * Dockerfiles.
 */
import { basename, dirname } from 'node:path'
import type { ContainerSystem, ImageSource } from '../../../contracts/container-system.ts'
import { connectEngine } from '../engine/engine.ts'
import { buildFolder } from './build-image.ts'

/** Nodes are started from `reference`, and `name` is shown to the user. */
export type OwnImage = { readonly reference: string; readonly name: string }

type OnProgress = (text: string) => void

/** Returns the image of a user-defined system, or undefined for a built-in system, which uses recipes instead. */
export async function ownImage(
  { name, ownImage: image }: Pick<ContainerSystem, 'name' | 'ownImage'>,
  onProgress: OnProgress,
): Promise<OwnImage | undefined> {
  return image === undefined ? undefined : imageFrom(image, name, onProgress)
}

/** Returns the image reference of each role that has its own image. */
export async function roleImages(
  { name, roleImages: images = {} }: Pick<ContainerSystem, 'name' | 'roleImages'>,
  onProgress: OnProgress,
): Promise<{ readonly [role: string]: string }> {
  const references: { [role: string]: string } = {}
  for (const [role, image] of Object.entries(images))
    references[role] = (await imageFrom(image, `${name}-${role}`, onProgress)).reference
  return references
}

/**
 * Resolves an image source. A Dockerfile is built every time, which the engine's cache finishes within a second if
 * nothing has changed.
 *
 * Nodes are started from the image's id rather than its tag, because two branches of one repository may be tested on
 * one engine at once, and the later build takes the tag.
 */
async function imageFrom(image: ImageSource, name: string, onProgress: OnProgress): Promise<OwnImage> {
  if (typeof image === 'string') return { reference: image, name: image }
  const { docker } = await connectEngine()
  const tag = `ordeal-own/${name}:latest`
  onProgress(`building the image of ${name} from ${image.dockerfile}`)
  const reference = await buildFolder(docker, tag, {
    folder: dirname(image.dockerfile),
    dockerfile: basename(image.dockerfile),
    name,
  })
  return { reference, name: tag }
}
