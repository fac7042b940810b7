/**
 * Lets a repeated run use the very image of the first one, although a tag may move and a build may get newer packages.
 * A pin is NAME@DIGEST. The digest is the registry's if the image was pulled, and otherwise the image's id.
 */
import type Docker from 'dockerode'
import { chosenWays, type FoundImage, getImage, pullShowing, type WantedImage } from './get-image.ts'
import { isImageId, namesOf, parseImageName } from './image-name.ts'
import { imagePolicy, mayPull } from './image-policy.ts'
import type { ImageObserver } from './image-progress.ts'
import { isTagOf } from './image-tag.ts'
import { imageExists, imageId } from './images.ts'
import { ANSWER_MS, pullFirst } from './pull-image.ts'

/** An image with its pin (NAME@DIGEST). An image that is already named by its id or digest needs no pin. */
export type PinnedImage = FoundImage & { readonly pin?: string }

/**
 * Gets the exact image that an earlier run pinned, or gets the wanted image as usual if the pinned one is gone. A pin
 * applies only to its own image name, so a replay command whose version was edited does not run the old version.
 */
export async function getSameImage(
  docker: Docker,
  wanted: WantedImage,
  pins: readonly string[],
  observer: ImageObserver,
): Promise<PinnedImage> {
  const { recipe, published } = chosenWays(wanted, imagePolicy())
  const pin = pins.find((each) => nameIn(each) === published || (recipe !== undefined && isTagOf(recipe, nameIn(each))))
  const earlier = pin === undefined ? undefined : await findPinned(docker, pin, nameIn(pin) === published, observer)
  if (earlier !== undefined) return earlier
  const found = await getImage(docker, wanted, observer)
  const now = await pinOf(docker, found)
  return { ...found, ...(now && { pin: now }) }
}

function nameIn(pin: string): string {
  return pin.slice(0, pin.lastIndexOf('@'))
}

async function pinOf(docker: Docker, { name, reference }: FoundImage): Promise<string | undefined> {
  if (isImageId(name) || name.includes('@')) return undefined
  const { Id, RepoDigests } = await docker.getImage(reference).inspect()
  // Podman lists a repository with its registry, even if the name has none.
  const ending = `/${parseImageName(reference).repository}@`
  const ofRegistry = RepoDigests?.find((each) => `/${each}`.includes(ending))
  return `${name}@${ofRegistry === undefined ? Id : parseImageName(ofRegistry).digest}`
}

async function findPinned(
  docker: Docker,
  pin: string,
  isPublished: boolean,
  observer: ImageObserver,
): Promise<PinnedImage | undefined> {
  const policy = imagePolicy()
  const name = nameIn(pin)
  const { repository, digest = '' } = parseImageName(pin)
  const tags = isPublished ? namesOf(name, policy.mirror) : [name]
  const byDigest = namesOf(`${repository}@${digest}`, policy.mirror)
  const pinned = async (reference: string): Promise<PinnedImage> => {
    const id = await imageId(docker, reference)
    const ids = await Promise.all(tags.map((tag) => imageId(docker, tag)))
    const tag = tags[ids.indexOf(id)]
    // Warn that the pinned image is outdated, since the user may have rebuilt it to try a fix.
    if (tag === undefined && ids.some((other) => other !== undefined))
      observer.onMessage?.(`note: ${name} has changed, but this run uses the earlier image, which --same-image names`)
    return { name, pin, reference: tag ?? reference }
  }
  for (const reference of [digest, ...byDigest]) if (await imageExists(docker, reference)) return pinned(reference)
  const toPull = isPublished && mayPull(policy) ? byDigest : []
  const { pulled } = await pullFirst(toPull, (each) => pullShowing(docker, each, observer, ANSWER_MS))
  return pulled === undefined ? undefined : pinned(pulled)
}
