/** The images of a user's own system: those that the engine holds, or built from Dockerfiles of theirs. */
import { basename, dirname } from 'node:path'
import type { ContainerSystem, ImageSource } from '../../../contracts/container-system.ts'
import { connectEngine } from '../engine/engine.ts'
import { buildFolder } from './build-image.ts'

/** `reference`: what nodes are started from. `name`: for people. */
export type OwnImage = { readonly reference: string; readonly name: string }

type OnProgress = (text: string) => void

/** Undefined for a system of ordeal's, which has recipes. */
export async function ownImage(
  { name, ownImage: image }: Pick<ContainerSystem, 'name' | 'ownImage'>,
  onProgress: OnProgress,
): Promise<OwnImage | undefined> {
  return image === undefined ? undefined : imageFrom(image, name, onProgress)
}

/** References of the images that roles have of their own. */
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
 * A Dockerfile is built each time: the engine knows what has changed since, and answers within a second if nothing has.
 *
 * Nodes are started from the id and not from the tag. Two branches of one repository may be tested on one engine at the same
 * time, and the later build takes the tag.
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
