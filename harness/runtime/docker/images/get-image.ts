/** Gets one image: it uses what the engine has, or else pulls it, or else builds it, as far as the policy allows. */
import type Docker from 'dockerode'
import type { ImageRecipe } from '../../../contracts/container-system.ts'
import { EnvironmentError } from '../../../core/errors.ts'
import { buildImage } from './build-image.ts'
import { isImageId, namesOf, parseImageName } from './image-name.ts'
import { GET_IMAGES, type ImagePolicy, imagePolicy, mayPull } from './image-policy.ts'
import { type ImageObserver, showing } from './image-progress.ts'
import { imageTag } from './image-tag.ts'
import { addTag, imageExists } from './images.ts'
import {
  ANSWER_MS,
  answerMsBefore,
  PULL_ADVICE,
  type PullFailure,
  pullFirst,
  pullImage,
  requireBuildAfter,
} from './pull-image.ts'

/** An image and its possible sources. At least one of `recipe` and `published` is given. */
export type WantedImage = {
  /** What the user calls the image, such as 'etcd 3.7.3'. */
  readonly title: string
  readonly recipe?: ImageRecipe | undefined
  /** The image's name in a registry, without a mirror. */
  readonly published?: string | undefined
}

export type FoundImage = {
  /** The engine knows the image by this name. */
  readonly reference: string
  /** The image's name on any machine: the tag of its recipe, or its published name without a mirror. */
  readonly name: string
}

/** Keeps the source, pull or build, that the policy prefers. An image with only one source is returned unchanged. */
export function chosenWays(wanted: WantedImage, { mode }: ImagePolicy): WantedImage {
  if (wanted.recipe === undefined || wanted.published === undefined) return wanted
  if (mode === 'pull') return { ...wanted, recipe: undefined }
  return mode === 'build' ? { ...wanted, published: undefined } : wanted
}

/** Returns the image if the engine has it. Ordeal's own build comes before the vendor's. */
export async function findImage(docker: Docker, { recipe, published }: WantedImage): Promise<FoundImage | undefined> {
  const built = recipe && imageTag(recipe)
  if (built && (await imageExists(docker, built))) return { reference: built, name: built }
  if (published === undefined) return undefined
  for (const reference of namesOf(published, imagePolicy().mirror))
    if (await imageExists(docker, reference)) return { reference, name: published }
  return undefined
}

/** Throws EnvironmentError IMAGE_MISSING, or the errors of a build. With `build`, the caller shows the build's progress itself. */
export async function getImage(
  docker: Docker,
  wanted: WantedImage,
  observer: ImageObserver,
  build?: () => Promise<string>,
): Promise<FoundImage> {
  const policy = imagePolicy()
  const chosen = chosenWays(wanted, policy)
  const found = await findImage(docker, chosen)
  if (found !== undefined) return found
  const { title, recipe, published } = chosen
  const built = recipe && imageTag(recipe)
  const names = published === undefined ? [] : namesOf(published, policy.mirror)

  // A user's name without a host may be private to the mirror, and belong to a stranger in the default registry.
  const mayLeaveMirror = (wanted.recipe ?? parseImageName(published ?? '').registry) !== undefined
  const toPull = mayPull(policy) && !isImageId(published ?? '') ? names.slice(0, mayLeaveMirror ? 2 : 1) : []
  const { pulled, why: notPulled } = await pullFirst(toPull, (name) =>
    pullShowing(docker, name, observer, answerMsBefore(recipe)),
  )
  if (pulled && published) return { reference: pulled, name: published }
  if (recipe === undefined || policy.mode === 'never') throw missing(wanted, policy, notPulled)
  requireBuildAfter(notPulled, recipe)
  if (built && published === undefined && policy.mirror && mayPull(policy)) {
    // A mirror may pass requests on to Docker Hub, where anybody could own the name `ordeal`, but not a name below `library`.
    const shared = `${policy.mirror}/library/${built}`
    if ((await pullShowing(docker, shared, observer, ANSWER_MS)) === undefined) {
      await addTag(docker, shared, built)
      return { reference: built, name: built }
    }
  }

  observer.onMessage?.(`building the image of ${title} from packages${notPulled ? `, since ${notPulled}` : ''}`)
  const { signal } = observer
  const tag = await (build?.() ??
    showing(`building ${title}`, observer, (onProgress) => buildImage(docker, recipe, { onProgress, signal })))
  return { reference: tag, name: tag }
}

export async function pullShowing(
  docker: Docker,
  name: string,
  observer: ImageObserver,
  answerMs: number,
): Promise<PullFailure | undefined> {
  const { signal } = observer
  const onAnswer = () => observer.onMessage?.(`pulling ${name}`)
  return showing(`pulling ${name}`, observer, (onProgress) =>
    pullImage(docker, name, { onAnswer, onProgress, signal, answerMs }),
  )
}

function missing(wanted: WantedImage, policy: ImagePolicy, notPulled: string): EnvironmentError {
  const { recipe, published = '' } = chosenWays(wanted, policy)
  const image = recipe === undefined ? published : imageTag(recipe)
  const details = (hint: string) => ({ hint, facts: { image } })
  if (notPulled !== '') {
    const build = wanted.recipe === undefined ? '' : '\n--get-images build builds it from packages instead.'
    return new EnvironmentError('IMAGE_MISSING', notPulled, details(PULL_ADVICE + build))
  }
  const forbidden = `--get-images ${policy.mode} (${GET_IMAGES}) forbids ${recipe === undefined ? 'pulling' : 'getting'} it.
Allow that with --get-images auto, or bring the image with docker load.`
  const hint = isImageId(image) ? 'An image cannot be pulled by its id. Give its name instead.' : forbidden
  return new EnvironmentError('IMAGE_MISSING', `the engine has no image '${image}'`, details(hint))
}
