/**
 * `ordeal images` builds and lists container images. An image's tag depends on all of its inputs, so an existing image
 * is built again only on request.
 */

import { table } from '../../../reports/text/table.ts'
import { EnvironmentError } from '../../core/errors.ts'
import { imageRows, imagesNamed, type ListedImage } from '../../execute/machine/image-recipes.ts'
import { connectEngine } from '../../runtime/docker/engine/engine.ts'
import { buildImage } from '../../runtime/docker/images/build-image.ts'
import { getImage } from '../../runtime/docker/images/get-image.ts'
import { imagePolicy, mayPull } from '../../runtime/docker/images/image-policy.ts'
import { type Renewed, renewImages } from '../../runtime/docker/images/renew-images.ts'
import { EXIT } from '../exit-codes.ts'
import { BuildLog } from '../terminal/build-log.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { print, printMessage } from '../terminal/output.ts'
import type { StatusLine } from '../terminal/status-line.ts'

/** Without a terminal, progress is printed only once in this interval, because a build takes minutes. */
const PLAIN_INTERVAL_MS = 30_000

const OF_ONE_IMAGE = ['TOOL_MISSING', 'IMAGE_PREPARE_FAILED', 'IMAGE_BUILD_FAILED', 'IMAGE_MISSING']

export type BuildFlags = { readonly fresh?: boolean }

/**
 * Gets the missing images as a run would, always including the helper images. Without names, it gets the default version of every
 * system. With `fresh`, it builds them all anew, and prints which packages changed.
 */
export async function buildImages(names: readonly string[], { fresh = false }: BuildFlags = {}): Promise<number> {
  const images = imagesNamed(names)
  const recipes = images.map(({ recipe }) => recipe)
  const { docker } = await connectEngine()
  await interruptible(
    async (terminal) => {
      const { status, signal, onMessage } = terminal
      const log = await BuildLog.open()
      const options = { onProgress: showingOn(status, log), signal }
      const show = (result: string): void => {
        status.clear()
        print(result)
      }
      const get = async (image: ListedImage): Promise<string> => {
        const build = (): Promise<string> => buildImage(docker, image.recipe, options)
        // The user has asked for the image, so `never` does not forbid its build.
        return mayPull(imagePolicy()) ? (await getImage(docker, image, terminal, build)).reference : build()
      }
      const onRenewed = (one: Renewed): void => show(renewedText(one))
      try {
        if (fresh) await renewImages(docker, recipes, { ...options, onRenewed })
        else await getEach(images, async (image) => show(`${await get(image)}\n`), onMessage)
      } catch (error) {
        status.clear()
        // Keep the log of a failed build, unless the user interrupted it.
        const kept = signal.aborted ? undefined : await log.keep()
        if (kept !== undefined) printMessage(`all that the build printed: ${kept}`)
        throw error
      }
      await log.remove()
    },
    () => 'removing what was started',
  )
  return EXIT.valid
}

/**
 * Goes on after an image that cannot be built, since each system needs other tools, and then throws the first error. The
 * helper image comes first. If that fails, the fault lies with the engine or the base image, which all others need too.
 */
async function getEach(
  images: readonly ListedImage[],
  get: (image: ListedImage) => Promise<void>,
  onMessage: (line: string) => void,
): Promise<void> {
  const errors: EnvironmentError[] = []
  for (const [i, image] of images.entries()) {
    try {
      await get(image)
    } catch (error) {
      if (i === 0 || !(error instanceof EnvironmentError) || !OF_ONE_IMAGE.includes(error.code)) throw error
      errors.push(error)
      const { name, version } = image.recipe
      if (images.length > 2) onMessage(`not built: ${name}:${version}: ${error.message.split('\n')[0]}`)
    }
  }
  if (errors.length > 0) throw errors[0]
}

/** Returns a callback that writes each line of a build to the log, and shows the newest line as progress. */
function showingOn(status: StatusLine, log: BuildLog): (line: string) => void {
  const startMs = performance.now()
  return (line) => {
    log.write(line)
    const seconds = Math.round((performance.now() - startMs) / 1000)
    status.progress(() => `building images, ${seconds} s: ${line}`, PLAIN_INTERVAL_MS)
  }
}

function renewedText({ tag, changes }: Renewed): string {
  if (changes === undefined) return `${tag}: built\n`
  const lines = changes.map((change) => `  ${change}\n`).join('')
  return `${tag}: ${changes.length === 0 ? 'no package' : changes.length} changed\n${lines}`
}

export async function listImages(): Promise<number> {
  const { docker } = await connectEngine()
  const rows = await imageRows(docker)
  print(table(rows.map(({ name, tag, state }) => [name, tag, state])))
  return EXIT.valid
}
