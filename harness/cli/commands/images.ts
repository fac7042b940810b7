/**
 * `ordeal images` builds and lists container images. An image's tag depends on all of its inputs, so an existing image
 * is built again only on request.
 */

import { table } from '../../../reports/text/table.ts'
import type { ImageRecipe } from '../../contracts/container-system.ts'
import { EnvironmentError } from '../../core/errors.ts'
import { imageRows, recipesToBuild } from '../../execute/machine/image-recipes.ts'
import { connectEngine } from '../../runtime/docker/engine/engine.ts'
import { buildImage } from '../../runtime/docker/images/build-image.ts'
import { type Renewed, renewImages } from '../../runtime/docker/images/renew-images.ts'
import { EXIT } from '../exit-codes.ts'
import { BuildLog } from '../terminal/build-log.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { print, printMessage } from '../terminal/output.ts'
import type { StatusLine } from '../terminal/status-line.ts'

/** Without a terminal, progress is printed only once in this interval, because a build takes minutes. */
const PLAIN_INTERVAL_MS = 30_000

const OF_ONE_IMAGE = ['TOOL_MISSING', 'IMAGE_PREPARE_FAILED', 'IMAGE_BUILD_FAILED']

export type BuildFlags = { readonly fresh?: boolean }

/**
 * Builds the missing images, always including the helper images. Without names, it builds the default version of every
 * system. With `fresh`, it also rebuilds existing images and prints which packages changed.
 */
export async function buildImages(names: readonly string[], { fresh = false }: BuildFlags = {}): Promise<number> {
  const recipes = recipesToBuild(names)
  const { docker } = await connectEngine()
  await interruptible(
    async ({ status, signal, onMessage }) => {
      const log = await BuildLog.open()
      const options = { onProgress: showingOn(status, log), signal }
      const show = (result: string): void => {
        status.clear()
        print(result)
      }
      try {
        if (fresh) await renewImages(docker, recipes, { ...options, onRenewed: (one) => show(renewedText(one)) })
        else
          await buildEach(recipes, async (recipe) => show(`${await buildImage(docker, recipe, options)}\n`), onMessage)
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
async function buildEach(
  recipes: readonly ImageRecipe[],
  build: (recipe: ImageRecipe) => Promise<void>,
  onMessage: (line: string) => void,
): Promise<void> {
  const errors: EnvironmentError[] = []
  for (const [i, recipe] of recipes.entries()) {
    try {
      await build(recipe)
    } catch (error) {
      if (i === 0 || !(error instanceof EnvironmentError) || !OF_ONE_IMAGE.includes(error.code)) throw error
      errors.push(error)
      if (recipes.length > 2) onMessage(`not built: ${recipe.name}:${recipe.version}: ${error.message.split('\n')[0]}`)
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
  print(table(rows.map(({ name, tag, there }) => [name, tag, there ? 'built' : 'not built'])))
  return EXIT.valid
}
