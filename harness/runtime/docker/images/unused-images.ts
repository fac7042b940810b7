/**
 * The images of ordeal that no container uses: those it tagged, and those without a tag: stages of builds, and images that
 * a newer build replaced. An image that another one was built on is in use if that one is.
 */
import type Docker from 'dockerode'
import { IMAGE_LABEL } from '../labels.ts'

/** Of recipes (image-tag.ts), and of Dockerfiles of the user's (own-image.ts). */
const OWN_TAG = /^(ordeal\/[^:]+:.+-[0-9a-f]{12}|ordeal-own\/[^:]+:latest)$/

export type UnusedImage = {
  /** Its tag, or its id if it has none. */
  readonly name: string
  readonly isTagged: boolean
  readonly sizeBytes: number
  readonly remove: () => Promise<unknown>
}

/** In the order in which they can be removed: an image before the one it was built on. */
export async function findUnusedImages(docker: Docker): Promise<readonly UnusedImage[]> {
  const [images, untagged, containers] = await Promise.all([
    docker.listImages(),
    docker.listImages({ filters: { dangling: ['true'], label: [IMAGE_LABEL] } }),
    docker.listContainers({ all: true }),
  ])
  const tagsOf = ({ RepoTags }: Docker.ImageInfo) => (RepoTags ?? []).filter((tag) => OWN_TAG.test(tag))
  const ours = images.filter((image) => tagsOf(image).length > 0 || untagged.some(({ Id }) => Id === image.Id))
  const usedIds = new Set(containers.map(({ ImageID }) => ImageID))
  const layersOf = async (id: string): Promise<readonly string[]> =>
    (await docker.getImage(id).inspect()).RootFS.Layers ?? []
  const usedLayers = await Promise.all([...usedIds].map((id) => layersOf(id).catch(() => []))) // removed by force
  const all = await Promise.all(ours.map(async (image) => ({ image, layers: await layersOf(image.Id) })))
  return all
    .filter(({ image, layers }) => !usedIds.has(image.Id) && !usedLayers.some((used) => isBuiltOn(used, layers)))
    .sort((a, b) => b.layers.length - a.layers.length)
    .flatMap(({ image }) => {
      const tags = tagsOf(image)
      return (tags.length === 0 ? [image.Id] : tags).map((name) => ({
        name,
        isTagged: tags.length > 0,
        sizeBytes: image.Size,
        remove: () => docker.getImage(name).remove(),
      }))
    })
}

function isBuiltOn(layers: readonly string[], base: readonly string[]): boolean {
  return base.length > 0 && base.every((layer, i) => layer === layers[i])
}

/** The Dockerfile with our label in each of its stages: a label given to the build gets into the last one alone. */
export function labelStages(dockerfile: string, name: string): string {
  const continues = /^#\s*escape\s*=\s*`/im.test(dockerfile) ? /`\s*$/ : /\\\s*$/
  let isContinued = false
  let isFrom = false
  const labelled = dockerfile.split('\n').flatMap((line) => {
    if (/^\s*#/.test(line)) return [line] // also within an instruction, which then continues on the next line
    if (!isContinued) isFrom = /^\s*FROM\s/i.test(line)
    isContinued = continues.test(line)
    return isFrom && !isContinued ? [line, `LABEL ${IMAGE_LABEL}=${name}`] : [line]
  })
  return labelled.join('\n')
}
