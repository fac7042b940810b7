/** Looks up and removes images in the engine. build-image.ts builds them. */
import type Docker from 'dockerode'
import { EnvironmentError } from '../../../core/errors.ts'
import { statusOf, tolerating } from '../engine/engine-errors.ts'
import { DISK_IMAGE } from './disk-image.ts'
import { parseImageName } from './image-name.ts'
import { LINKS_IMAGE } from './links-image.ts'

/**
 * Matches the tags from image-tag.ts, which have a name, a version and a hash. A tag that a user typed may have only
 * the name.
 */
const OWN_TAG = /^ordeal\/([^:]+)(?::(.+)-[0-9a-f]{12}$)?/

export async function imageExists(docker: Docker, tag: string): Promise<boolean> {
  return (await imageId(docker, tag)) !== undefined
}

/**
 * Returns the image's content hash, which goes into a run's record, or undefined if the engine does not have the image.
 */
export async function imageId(docker: Docker, tag: string): Promise<string | undefined> {
  try {
    return (await docker.getImage(tag).inspect()).Id
  } catch (error) {
    if (statusOf(error) === 404) return undefined
    throw error
  }
}

export async function addTag(docker: Docker, image: string, name: string): Promise<undefined> {
  const { repository: repo, tag = '' } = parseImageName(name)
  await docker.getImage(image).tag({ repo, tag })
}

/** Removes an image that has lost its tag to a newer one, unless a container or another image is based on it. */
export async function removeReplaced(docker: Docker, id: string): Promise<void> {
  const image = docker.getImage(id)
  const remove = async (): Promise<void> => {
    // An image that a user has tagged is kept, because removing it would remove that tag too.
    if ((await image.inspect()).RepoTags.length === 0) await image.remove()
  }
  await tolerating([404, 409], remove())
}

/**
 * Returns the image's content hash, and never pulls. Throws EnvironmentError IMAGE_MISSING, whose hint gives the
 * command that gets the image.
 */
export async function requireImage(docker: Docker, tag: string): Promise<string> {
  const id = await imageId(docker, tag)
  if (id !== undefined) return id
  throw new EnvironmentError('IMAGE_MISSING', `the engine has no image '${tag}'`, {
    hint: howToGet(tag),
    facts: { image: tag },
  })
}

/**
 * Returns advice on getting a missing image. A helper's image has only one version, so its command omits the version.
 */
function howToGet(tag: string): string {
  if (tag.startsWith('sha256:')) return 'somebody removed it just after it was built: run the command again'
  const [, name, version] = OWN_TAG.exec(tag) ?? []
  if (name === undefined) return `get it first: docker pull ${tag}`
  const hasOneVersion = version === undefined || name === LINKS_IMAGE.name || name === DISK_IMAGE.name
  return `build it first: ordeal images build ${hasOneVersion ? name : `${name}:${version} --get-images build`}`
}
