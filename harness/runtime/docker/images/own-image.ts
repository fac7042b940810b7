/** Builds the image of a user-defined system from the user's Dockerfile. */
import { basename, dirname } from 'node:path'
import type Docker from 'dockerode'
import { EnvironmentError } from '../../../core/errors.ts'
import { buildFolder } from './build-image.ts'
import type { FoundImage } from './get-image.ts'
import { GET_IMAGES, imagePolicy } from './image-policy.ts'
import { type ImageObserver, showing } from './image-progress.ts'

/**
 * A Dockerfile is built every time, which the engine's cache finishes within a second if nothing has changed.
 *
 * Nodes are started from the image's id rather than its tag, because two branches of one repository may be tested on
 * one engine at once, and the later build takes the tag.
 */
export async function buildOwnImage(
  docker: Docker,
  { dockerfile }: { readonly dockerfile: string },
  name: string,
  observer: ImageObserver,
): Promise<FoundImage> {
  if (imagePolicy().mode === 'never')
    throw new EnvironmentError('IMAGE_MISSING', `--get-images never (${GET_IMAGES}) forbids building ${dockerfile}`, {
      hint: 'Allow that with --get-images build, or name a ready image with --image.',
    })
  const tag = `ordeal-own/${name}:latest`
  const what = `building the image of ${name} from ${dockerfile}`
  observer.onStep?.(what)
  const folder = { folder: dirname(dockerfile), dockerfile: basename(dockerfile), name }
  const { signal } = observer
  const reference = await showing(what, observer, (onProgress) =>
    buildFolder(docker, tag, folder, { onProgress, signal }),
  )
  return { reference, name: tag }
}
