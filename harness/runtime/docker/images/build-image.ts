/**
 * Builds the image of a recipe: first its base image, then its prepare script on the host, then its Dockerfile. It uses
 * dockerode, because testcontainers 12.2 discards the build's output, so that a failure reads only "Failed to build
 * image", and never settles if the engine refuses the request.
 */

import { type Dirent, existsSync, readdirSync, readFileSync } from 'node:fs'
import { cp, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { dirname, join, relative } from 'node:path'
import type { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import dockerignore from '@balena/dockerignore'
import type Docker from 'dockerode'
import { execa } from 'execa'
import { extract, pack } from 'tar-stream'
import type { ImageRecipe } from '../../../contracts/container-system.ts'
import { EnvironmentError, messageOf, UsageError } from '../../../core/errors.ts'
import { undoLater } from '../cleanup.ts'
import { PATIENCE } from '../engine/engine-connections.ts'
import { packageRoot } from '../package-root.ts'
import { makeTemporaryFolder } from '../temporary-folders.ts'
import { requireTools } from '../tools.ts'
import { imageTag } from './image-tag.ts'
import { imageExists, imageId } from './images.ts'
import { labelStages } from './unused-images.ts'

export type BuildOptions = {
  /** Receives the build's progress, one line at a time. */
  readonly onProgress?: (text: string) => void
  /**
   * If given, existing images are rebuilt from the newest packages, and an old image keeps its tag until the new one is
   * ready. The set collects the rebuilt tags, so that a shared base image is rebuilt only once.
   */
  readonly renewed?: Set<string>
}

const LAST_LINES = 20

/** Builds the image and its bases unless the engine already has them, and returns its tag. */
export async function buildImage(docker: Docker, recipe: ImageRecipe, options: BuildOptions = {}): Promise<string> {
  const tag = imageTag(recipe)
  const { renewed } = options
  if (renewed === undefined ? await imageExists(docker, tag) : renewed.has(tag)) return tag
  const onProgress = options.onProgress ?? (() => {})
  const base = recipe.base === undefined ? undefined : await buildImage(docker, recipe.base, options)
  if (recipe.prepare !== undefined) requireTools(recipe.prepare.tools, `building the image '${recipe.name}'`)

  const workspace = await makeTemporaryFolder('image')
  const removeWorkspace = undoLater(() => rm(workspace, { recursive: true, force: true }))
  try {
    onProgress(`building ${tag}`)
    const context = await assemble(recipe, workspace, onProgress)
    const how = {
      buildargs: { VERSION: recipe.version, ...(base && { BASE: base }) },
      ...(renewed && { nocache: true, pull: base === undefined }),
    }
    await build(docker, tag, context, how, onProgress)
    renewed?.add(tag)
    return tag
  } finally {
    await removeWorkspace()
  }
}

/**
 * Assembles the build context from the recipe's folder and the prepare script's output. The script's files take
 * precedence, including a Dockerfile.
 */
async function assemble(recipe: ImageRecipe, workspace: string, onProgress: (text: string) => void): Promise<string> {
  const folder = join(packageRoot(), recipe.directory)
  const context = join(workspace, 'context')
  const output = join(workspace, 'output')
  await cp(folder, context, { recursive: true })
  if (recipe.prepare !== undefined) {
    await mkdir(output)
    await prepare(recipe.name, folder, [recipe.prepare.script, recipe.version, output], onProgress)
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

async function prepare(
  name: string,
  folder: string,
  command: readonly string[],
  onProgress: (text: string) => void,
): Promise<void> {
  // The script's temporary files go into our workspace, so that they are removed even if the script is killed.
  const env = { TMPDIR: dirname(command.at(-1) ?? '') }
  // The script gets its own process group, so that all its children can be ended before the workspace is removed.
  const options = { cwd: folder, env, all: true, reject: false, stdin: 'ignore', detached: true } as const
  const subprocess = execa('sh', command, options)
  const end = undoLater(() => endGroup(subprocess))
  const lines: string[] = []
  const silent = setTimeout(() => {
    lines.push(`stopped, since it printed nothing for ${PATIENCE.buildMs / 60_000} min`)
    void end()
  }, PATIENCE.buildMs)
  for await (const line of subprocess.iterable({ from: 'all' })) {
    silent.refresh()
    keep(lines, line, onProgress)
  }
  clearTimeout(silent)
  const { failed, shortMessage } = await subprocess
  await end()
  if (!failed) return
  throw new EnvironmentError('IMAGE_PREPARE_FAILED', `preparing the image '${name}' failed:\n${lines.join('\n')}`, {
    hint: 'the lines above are the last of its script; it needs the network for packages',
    facts: { script: shortMessage ?? command.join(' '), lines },
  })
}

const END_MS = 5_000

/** A subprocess that leads a process group. The promise settles when it exits. */
type GroupLeader = PromiseLike<unknown> & { readonly pid?: number | undefined }

/** Sends SIGTERM so that the script and its children can clean up after themselves, then kills any that remain. */
async function endGroup(leader: GroupLeader): Promise<void> {
  signalGroup(leader, 'SIGTERM')
  const timer = setTimeout(() => signalGroup(leader, 'SIGKILL'), END_MS)
  await leader
  clearTimeout(timer)
  signalGroup(leader, 'SIGKILL')
}

function signalGroup({ pid }: GroupLeader, signal: NodeJS.Signals): void {
  try {
    if (pid !== undefined) process.kill(-pid, signal)
  } catch {
    // The process group has already exited.
  }
}

async function build(
  docker: Docker,
  tag: string,
  context: string,
  how: Docker.ImageBuildOptions,
  onProgress: (text: string) => void,
): Promise<void> {
  const before = await imageId(docker, tag)
  // Do not await anything between starting tar and passing its output to the engine, because output that nothing reads
  // yet is lost. The archive is not compressed, since it goes through a local socket. If tar fails, the engine gets a
  // truncated archive and reports the error.
  const tar = execa('tar', ['-C', context, '-c', '.'], {
    buffer: false,
    reject: false,
    env: { COPYFILE_DISABLE: '1' },
  })
  try {
    await askFor(docker, tag, tar.stdout, how, onProgress)
    if ((await imageId(docker, tag)) === before) throw failed(tag, ['the build ended without an image'])
  } finally {
    tar.kill()
  }
}

/** A user's folder to build. `name` goes into the labels of the image and its build stages. */
type OwnFolder = { readonly folder: string; readonly dockerfile: string; readonly name: string }

/**
 * Builds a user's folder, honouring its `.dockerignore` and adding only ordeal's labels. Returns the image's id,
 * because another build may take over the tag at any time.
 */
export async function buildFolder(
  docker: Docker,
  tag: string,
  { folder, dockerfile, name }: OwnFolder,
): Promise<string> {
  const path = join(folder, dockerfile)
  if (!existsSync(path)) throw new UsageError('NO_DOCKERFILE', `there is no file ${path}`)
  const labelled = labelStages(readFileSync(path, 'utf8'), name)
  const files = sentFrom(folder, dockerfile)
  const input = files.map((file) => `${file}\0`).join('')
  const tar = execa('tar', ['-C', folder, '--null', '-T', '-', '-c'], { input, buffer: false, reject: false })
  try {
    const context = replaceInTar(tar.stdout, dockerfile, labelled)
    const id = await askFor(docker, tag, context, { dockerfile }, () => {})
    if (id === undefined) throw failed(tag, ['the engine did not report the id of the image'])
    return id
  } finally {
    tar.kill()
  }
}

/**
 * Lists the files of the build context as docker does: the Dockerfile, and all files that `.dockerignore` does not
 * exclude.
 */
function sentFrom(folder: string, dockerfile: string): readonly string[] {
  const ignore = join(folder, '.dockerignore')
  const rules = dockerignore.default().add(existsSync(ignore) ? readFileSync(ignore, 'utf8') : '')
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
async function askFor(
  docker: Docker,
  tag: string,
  context: NodeJS.ReadableStream,
  how: Docker.ImageBuildOptions,
  onProgress: (text: string) => void,
): Promise<string | undefined> {
  const lines: string[] = []
  try {
    const stream = await docker.buildImage(context, { ...how, t: tag, forcerm: true })
    const { error, id } = await follow(docker, stream, (line) => keep(lines, line, onProgress))
    if (error !== undefined) throw new Error(error)
    return id
  } catch (cause) {
    if (lines.at(-1) !== messageOf(cause)) lines.push(messageOf(cause))
    throw failed(tag, lines, cause)
  }
}

function failed(tag: string, lines: readonly string[], cause?: unknown): EnvironmentError {
  return new EnvironmentError('IMAGE_BUILD_FAILED', `building ${tag} failed:\n${lines.join('\n')}`, {
    hint: 'the lines above are the last output of the engine',
    facts: { lines },
    cause,
  })
}

type BuildEvent = {
  readonly stream?: string
  readonly status?: string
  readonly error?: string
  readonly aux?: { readonly ID?: string }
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
      ({ stream: text, status, error, aux }: BuildEvent) => {
        firstError ??= error?.trim()
        id = aux?.ID ?? id
        for (const line of (error ?? text ?? status ?? '').split('\n')) onLine(line)
      },
    )
  })
}

function keep(lines: string[], text: string, onProgress: (text: string) => void): void {
  const line = text.trim()
  if (line === '') return
  onProgress(line)
  lines.push(line)
  if (lines.length > LAST_LINES) lines.shift()
}

/**
 * Returns a tar stream in which the file at `path` has this text, so that the source folder need not be modified.
 * Errors of `archive` propagate to the result.
 */
function replaceInTar(archive: Readable, path: string, text: string): Readable {
  const entries = extract()
  const result = pack()
  const copy = async (): Promise<void> => {
    for await (const entry of entries) {
      const isReplaced = entry.header.name === path
      if (isReplaced) {
        entry.resume()
        // Write the replaced file into the new tar archive as a regular file, even if the original was stored as a hard
        // link.
        const { linkname: _, ...header } = entry.header
        result.entry({ ...header, type: 'file', size: Buffer.byteLength(text) }, text)
      } else await pipeline(entry, result.entry(entry.header))
    }
    result.finalize()
  }
  archive.on('error', (error) => entries.destroy(error))
  archive.pipe(entries)
  copy().catch((error: Error) => result.destroy(error))
  return result as unknown as Readable
}
