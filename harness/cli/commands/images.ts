/**
 * `ordeal images build|list`: container images made from packages. Each is named by all that goes into it, so one that is
 * there is built again only if that is asked for.
 */

import { table } from '../../../reports/text/table.ts'
import { SYSTEMS } from '../../../systems/index.ts'
import type { ImageRecipe } from '../../contracts/container-system.ts'
import { hasImages } from '../../contracts/system.ts'
import { unknownName } from '../../core/nearest.ts'
import { connectEngine } from '../../runtime/docker/engine/engine.ts'
import { buildImage } from '../../runtime/docker/images/build-image.ts'
import { imageTag } from '../../runtime/docker/images/image-tag.ts'
import { imageExists } from '../../runtime/docker/images/images.ts'
import { LINKS_IMAGE } from '../../runtime/docker/images/links-image.ts'
import { type Renewed, renewImages } from '../../runtime/docker/images/renew-images.ts'
import { RUNNER, runnerImage } from '../../runtime/docker/images/runner-image.ts'
import { EXIT } from '../exit-codes.ts'
import { BuildLog } from '../terminal/build-log.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { print, say } from '../terminal/output.ts'
import type { StatusLine } from '../terminal/status-line.ts'

/** Where progress is printed line by line, one line in this time is enough: a build takes minutes. */
const PLAIN_INTERVAL_MS = 30_000

/** Every cluster in containers needs this one beside its system's. */
const HELPERS: readonly ImageRecipe[] = [LINKS_IMAGE]

const CONTAINER_SYSTEMS = SYSTEMS.filter(hasImages)

/** What can be built, by the names `ordeal images build` takes: 'etcd' is its default version, 'etcd:3.5.16' another. */
function recipesByName(names: readonly string[] = []): ReadonlyMap<string, ImageRecipe> {
  const recipes = new Map<string, ImageRecipe>()
  for (const system of CONTAINER_SYSTEMS) {
    for (const version of system.versions) recipes.set(`${system.name}:${version}`, system.image(version))
    const newest = system.versions[0]
    if (newest !== undefined) recipes.set(system.name, system.image(newest))
  }
  for (const helper of HELPERS) recipes.set(helper.name, helper)
  if (names.includes(RUNNER)) recipes.set(RUNNER, runnerImage())
  return recipes
}

export type BuildOptions = { readonly fresh?: boolean }

/**
 * Builds what is missing; without names, the default version of every system. Helpers are always included. `fresh` builds
 * also what is there, and says which packages changed.
 */
export async function buildImages(names: readonly string[], { fresh = false }: BuildOptions = {}): Promise<number> {
  const legal = recipesByName(names)
  const wanted = (names.length === 0 ? CONTAINER_SYSTEMS.map(({ name }) => name) : names).map((name) => {
    const recipe = legal.get(name)
    if (recipe === undefined) throw unknownName('UNKNOWN_IMAGE', 'image', name, [...new Set([...legal.keys(), RUNNER])])
    return recipe
  })
  const recipes = [...new Set([...HELPERS, ...wanted])]
  const { docker } = await connectEngine()
  await interruptible(
    async ({ status, signal }) => {
      const log = await BuildLog.open()
      const options = { onProgress: showingOn(status, log) }
      const show = (result: string): void => {
        status.clear()
        print(result)
      }
      try {
        if (fresh) await renewImages(docker, recipes, { ...options, onRenewed: (one) => show(renewedText(one)) })
        else for (const recipe of recipes) show(`${await buildImage(docker, recipe, options)}\n`)
      } catch (error) {
        status.clear()
        // After a signal nobody asks why the build ended.
        const kept = signal.aborted ? undefined : await log.keep()
        if (kept !== undefined) say(`all that the build printed: ${kept}`)
        throw error
      }
      await log.remove()
    },
    () => 'removing what was started',
  )
  return EXIT.valid
}

/** A person sees the newest line. */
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

export type ImageRow = { readonly name: string; readonly tag: string; readonly there: boolean }

export async function imageRows(docker: Parameters<typeof imageExists>[0]): Promise<readonly ImageRow[]> {
  const rows = [...recipesByName()].filter(([name]) => name.includes(':') || !isSystem(name))
  return Promise.all(
    rows.map(async ([name, recipe]) => {
      const tag = imageTag(recipe)
      return { name, tag, there: await imageExists(docker, tag) }
    }),
  )
}

function isSystem(name: string): boolean {
  return CONTAINER_SYSTEMS.some((system) => system.name === name)
}

export async function listImages(): Promise<number> {
  const { docker } = await connectEngine()
  const rows = await imageRows(docker)
  print(table(rows.map(({ name, tag, there }) => [name, tag, there ? 'built' : 'not built'])))
  return EXIT.valid
}
