/**
 * Which images the engine holds.
 * Building one is build-image.ts.
 */
import type Docker from 'dockerode'
import { EnvironmentError } from '../../../core/errors.ts'
import { statusOf, tolerating } from '../engine/engine-errors.ts'
import { LINKS_IMAGE } from './links-image.ts'

/** As image-tag.ts makes it: the image's name, its version and a hash. A tag that a person typed may lack the latter. */
const OWN_TAG = /^ordeal\/([^:]+)(?::(.+)-[0-9a-f]{12}$)?/

export async function imageExists(docker: Docker, tag: string): Promise<boolean> {
  return (await imageId(docker, tag)) !== undefined
}

/** The image's content hash, which a record keeps; undefined if the engine does not hold it. */
export async function imageId(docker: Docker, tag: string): Promise<string | undefined> {
  try {
    return (await docker.getImage(tag).inspect()).Id
  } catch (error) {
    if (statusOf(error) === 404) return undefined
    throw error
  }
}

/** Removes an image that has lost its tag to a newer one, unless a container or another image is based on it. */
export async function removeReplaced(docker: Docker, id: string): Promise<void> {
  const image = docker.getImage(id)
  const remove = async (): Promise<void> => {
    // Its last tag may be one that a person gave it, which the engine would remove too.
    if ((await image.inspect()).RepoTags.length === 0) await image.remove()
  }
  await tolerating([404, 409], remove())
}

/** The image's content hash. Throws EnvironmentError IMAGE_MISSING, with the command that gets it. Never pulls. */
export async function requireImage(docker: Docker, tag: string): Promise<string> {
  const id = await imageId(docker, tag)
  if (id !== undefined) return id
  throw new EnvironmentError('IMAGE_MISSING', `the engine has no image '${tag}'`, {
    hint: howToGet(tag),
    facts: { image: tag },
  })
}

/** The helper image has one version, and its name alone. */
function howToGet(tag: string): string {
  if (tag.startsWith('sha256:')) return 'somebody removed it just after it was built: run the command again'
  const [, name, version] = OWN_TAG.exec(tag) ?? []
  if (name === undefined) return `get it first: docker pull ${tag}`
  const hasOneVersion = version === undefined || name === LINKS_IMAGE.name
  return `build it first: ordeal images build ${hasOneVersion ? name : `${name}:${version}`}`
}
