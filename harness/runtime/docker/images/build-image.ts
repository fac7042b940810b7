/**
 * Builds the image of a recipe: first its base image, then its prepare script on the host, then its Dockerfile. It uses
 * dockerode, because testcontainers 12.2 discards the build's output, so that a failure reads only "Failed to build
 * image", and never settles if the engine refuses the request.
 */
import { type Dirent, existsSync, readdirSync, readFileSync } from 'node:fs'
import { cp, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join, relative } from 'node:path'
import type { Readable } from 'node:stream'
import dockerignore from '@balena/dockerignore'
import type Docker from 'dockerode'
import type { ImageRecipe } from '../../../contracts/container-system.ts'
import { until } from '../../../contracts/until.ts'
import { EnvironmentError, messageOf, withHint } from '../../../core/errors.ts'
import { undoLater } from '../../host/cleanup.ts'
import { packageRoot } from '../../host/package-root.ts'
import { makeTemporaryFolder } from '../../host/temporary-folders.ts'
import { requireTools } from '../../host/tools.ts'
import { traitsOf } from '../engine/engine.ts'
import { buildProxy } from './build-proxy.ts'
import { textOfTrace, withBuildKit } from './buildkit.ts'
import { namesOf } from './image-name.ts'
import { imagePolicy, mayPull } from './image-policy.ts'
import { imageTag } from './image-tag.ts'
import { addTag, imageExists } from './images.ts'
import { runPrepareScript } from './prepare-script.ts'
import { answerMsBefore, pullFirst, pullImage, requireBuildAfter } from './pull-image.ts'
import { tarOf } from './tar-of.ts'
import { Transcript } from './transcript.ts'
import { labelStages } from './unused-images.ts'

export type BuildOptions = {
  /** Receives the build's progress, one line at a time. */
  readonly onProgress?: (text: string) => void
  /**
   * If given, existing images are rebuilt from the newest packages, and an old image keeps its tag until the new one is
   * ready. The set collects the rebuilt tags, so that a shared base image is rebuilt only once.
   */
  readonly renewed?: Set<string>
  /** Aborting this signal ends the build, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined
}

/** The tags that this process is building. */
const underWay = new Set<string>()
const LOOK_AGAIN_MS = 200

/** Builds the image and its bases unless the engine already has them, and returns its tag. It first waits for a build of the same image. */
export async function buildImage(docker: Docker, recipe: ImageRecipe, options: BuildOptions = {}): Promise<string> {
  const tag = imageTag(recipe)
  // The turn is taken in the same step in which it is seen to be free, since several callers may wait for it.
  const takeTurn = () => !underWay.has(tag) && underWay.add(tag)
  await until({ withinMs: Infinity, everyMs: LOOK_AGAIN_MS, signal: options.signal }, takeTurn)
  return buildAlone(docker, recipe, tag, options).finally(() => underWay.delete(tag))
}

async function buildAlone(docker: Docker, recipe: ImageRecipe, tag: string, options: BuildOptions): Promise<string> {
  const { renewed, onProgress } = options
  const isDone = async () => (renewed === undefined ? imageExists(docker, tag) : renewed.has(tag))
  if (await isDone()) return tag
  const { published, prepare, name } = recipe
  const notPulled = published === undefined ? [] : await takePublished(docker, recipe, published, options)
  if (notPulled !== undefined) {
    // Check that the build tools are installed before building the base image, which takes minutes.
    requireTools(prepare?.tools ?? [], `building the image '${name}'`, notPulled)
    const base = recipe.base === undefined ? undefined : await buildImage(docker, recipe.base, options)
    const workspace = await makeTemporaryFolder('image')
    const removeWorkspace = undoLater(() => rm(workspace, { recursive: true, force: true }))
    try {
      onProgress?.(`building ${tag}`)
      const context = await assemble(docker, recipe, workspace, options)
      const { version, server } = recipe
      const buildargs = { VERSION: version, ...(base && { BASE: base }), ...(server && { SERVER: server }) }
      // Another process may have built the image meanwhile, and its cluster may already run on it.
      if (!(await isDone())) await build(docker, tag, tarOf(context), { buildargs, nocache: !!renewed }, options)
    } catch (error) {
      throw error instanceof EnvironmentError ? withHint(error, ...notPulled) : error
    } finally {
      await removeWorkspace()
    }
  }
  renewed?.add(tag)
  return tag
}

/**
 * Pulls a published image if necessary, and gives it the tag of the image that ordeal would otherwise build. Resolves
 * with undefined on success, and otherwise with advice on how the image could be pulled.
 */
async function takePublished(
  docker: Docker,
  recipe: ImageRecipe,
  published: string,
  { renewed, signal, onProgress = () => {} }: BuildOptions,
): Promise<readonly string[] | undefined> {
  const policy = imagePolicy()
  const take = (name: string) => addTag(docker, name, imageTag(recipe))
  if (renewed === undefined)
    for (const name of namesOf(published, policy.mirror)) if (await imageExists(docker, name)) return take(name)
  if (!mayPull(policy))
    return [`Or let ordeal pull ${published} once in its place: ordeal images build links --get-images auto`]
  const answerMs = answerMsBefore(recipe)
  const { pulled, why } = await pullFirst(namesOf(published, policy.mirror), (name) =>
    pullImage(docker, name, { signal, answerMs, onProgress: (text) => onProgress(`pulling ${name}: ${text}`) }),
  )
  if (pulled !== undefined) return take(pulled)
  requireBuildAfter(why, recipe)
  onProgress(why)
  return [`Or name a registry that has ${published} with --registry-mirror, or load that image with docker load.`, why]
}

/**
 * Assembles the build context from the recipe's folder and the prepare script's output. The script's files take
 * precedence, including a Dockerfile.
 */
async function assemble(
  docker: Docker,
  recipe: ImageRecipe,
  workspace: string,
  options: BuildOptions,
): Promise<string> {
  const folder = join(packageRoot(), recipe.directory)
  const context = join(workspace, 'context')
  const output = join(workspace, 'output')
  await cp(folder, context, { recursive: true, verbatimSymlinks: true })
  if (recipe.prepare !== undefined) {
    await mkdir(output)
    const { Arch: architecture } = await docker.version()
    await runPrepareScript({ ...recipe, script: recipe.prepare.script, folder, output, architecture }, options)
    for (const entry of await readdir(output)) {
      await rm(join(context, entry), { recursive: true, force: true })
      await rename(join(output, entry), join(context, entry))
    }
  }
  const dockerfile = join(context, 'Dockerfile')
  // Label each stage of the Dockerfile. A missing Dockerfile is left for the engine to report.
  if (existsSync(dockerfile)) await writeFile(dockerfile, labelStages(await readFile(dockerfile, 'utf8'), recipe.name))
  return context
}

/**
 * A user's folder to build. `text` is sent in place of its Dockerfile, and `name` goes into the labels of the image and
 * its build stages.
 */
type OwnFolder = {
  readonly folder: string
  readonly dockerfile: string
  readonly text: string
  readonly name: string
  readonly usesBuildKit?: boolean
}

/**
 * Builds a user's folder, honouring its `.dockerignore` and adding ordeal's labels. Returns the image's id,
 * because another build may take over the tag at any time.
 */
export async function buildFolder(
  docker: Docker,
  tag: string,
  { folder, dockerfile, text, name, usesBuildKit }: OwnFolder,
  options: BuildOptions = {},
): Promise<string> {
  const context = tarOf(folder, sentFrom(folder, dockerfile), { [dockerfile]: labelStages(text, name) })
  const buildWith = (how: object) => build(docker, tag, context, { ...how, dockerfile }, options)
  const id = await (usesBuildKit ? withBuildKit(docker, buildWith) : buildWith({}))
  if (id === undefined) throw failed(tag, ['the engine did not report the id of the image'])
  return id
}

/**
 * Lists the files of the build context as docker does: the Dockerfile, and all files that `.dockerignore` does not
 * exclude.
 */
export function sentFrom(folder: string, dockerfile: string): readonly string[] {
  const ignore = [dockerfile, ''].map((name) => join(folder, `${name}.dockerignore`)).find(existsSync)
  const rules = dockerignore.default().add(ignore === undefined ? '' : readFileSync(ignore, 'utf8'))
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true })
  const pathOf = ({ parentPath, name }: Dirent) => relative(folder, join(parentPath, name))
  // Leave out the files below a symlink to a folder, such as runs/latest. Node lists them, but the engine rejects them.
  const links = entries.filter((entry) => entry.isSymbolicLink()).map((link) => `${pathOf(link)}/`)
  const files = entries.filter((entry) => !entry.isDirectory()).map(pathOf)
  return files.filter(
    (file) => file === dockerfile || !(rules.ignores(file) || links.some((link) => file.startsWith(link))),
  )
}

/** Sends the build context to the engine and waits for the build. Returns the image's id, if the engine reports one. */
async function build(
  docker: Docker,
  tag: string,
  context: Readable,
  how: Docker.ImageBuildOptions,
  { onProgress, signal }: BuildOptions,
): Promise<string | undefined> {
  const transcript = new Transcript(onProgress)
  const proxy = buildProxy(traitsOf(docker)?.isRemote === true)
  try {
    const buildargs = { ...proxy?.buildargs, ...how.buildargs }
    const request = { ...how, buildargs, t: tag, forcerm: true, ...(signal && { abortSignal: signal }) }
    const { error, id } = await follow(docker, await docker.buildImage(context, request), (line) =>
      transcript.add(line),
    )
    if (error !== undefined) throw new Error(error)
    if (!(await imageExists(docker, tag))) throw new Error('the build ended without an image')
    return id
  } catch (cause) {
    signal?.throwIfAborted()
    const { lastLines } = transcript
    const lines = lastLines.at(-1) === messageOf(cause) ? lastLines : [...lastLines, messageOf(cause)]
    throw withHint(failed(tag, lines, cause), ...(proxy === undefined ? [] : [proxy.sentence]))
  } finally {
    context.destroy()
  }
}

function failed(tag: string, lines: readonly string[], cause?: unknown): EnvironmentError {
  return new EnvironmentError('IMAGE_BUILD_FAILED', `building ${tag} failed:\n${lines.join('\n')}`, {
    hint: 'The lines above are the last output of the engine. A build that downloads anything needs the network.',
    facts: { lines },
    cause,
  })
}

type BuildEvent = {
  readonly stream?: string
  readonly status?: string
  /** API 1.48 deprecates this field in favour of `errorDetail`. */
  readonly error?: string
  readonly errorDetail?: { readonly message?: string }
  /** BuildKit sends its progress here, as a string. */
  readonly aux?: string | { readonly ID?: string }
}
type BuildEnd = { readonly error?: string | undefined; readonly id?: string | undefined }

/**
 * Resolves at the end of the build stream with the image id and any error in the stream, which followProgress treats as
 * ordinary progress.
 */
function follow(docker: Docker, stream: NodeJS.ReadableStream, onLine: (line: string) => void): Promise<BuildEnd> {
  let firstError: string | undefined
  let id: string | undefined // The last id is the image's. Earlier ones may belong to build stages.
  return new Promise((resolve, reject) => {
    docker.modem.followProgress(
      stream,
      (error) => (error ? reject(error) : resolve({ error: firstError, id })),
      ({ aux, ...event }: BuildEvent) => {
        const error = event.errorDetail?.message ?? event.error
        firstError ??= error?.trim()
        if (typeof aux !== 'string') id = aux?.ID ?? id
        const text = typeof aux === 'string' ? textOfTrace(aux) : (event.stream ?? event.status)
        for (const line of (error ?? text ?? '').split('\n')) onLine(line)
      },
    )
  })
}
