/**
 * Stores a user's code in the folder of the run that used it, so that the run can be checked and repeated after the
 * original files have changed or gone. Packages are not stored.
 *
 *     plugins.json       [{ "from": "./mykv.ts", "file": "plugins/mykv.ts" }]
 *     plugins/mykv.ts    the file as it was loaded but without secrets, beside the files that it imports
 *     plugins/2/...      the files of a second plugin
 *
 * Fault families have a separate list, `nemeses.json`, which includes each file's hash. ordeal 0.1.0 writes and reads
 * that format. TypeScript plans are in that list too. YAML plans are not code, so they have a third list, `plans.json`.
 */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { dirname, join, relative, sep } from 'node:path'
import * as v from 'valibot'
import { UsageError } from '../core/errors.ts'
import type { RunStore } from '../run/store/store.ts'
import { withoutSecretsInCode } from './code-secrets.ts'
import type { UserCode } from './import-plugin.ts'

/** The name of both the JSON list and the folder in which a run stores this kind of code. */
type Kind = 'plugins' | 'nemeses' | 'plans'

const listSchema = v.array(v.strictObject({ from: v.string(), file: v.string(), sha256: v.optional(v.string()) }))

/**
 * Copies the code into the run's folder, and returns where each main file lies in it. It writes nothing if there is no
 * code, and passes on the store's errors.
 */
export function keepCode(
  store: Pick<RunStore, 'writeJson' | 'writeText'>,
  kind: Kind,
  loaded: readonly UserCode[],
): ReadonlyMap<string, string> {
  const codes = loaded.filter(({ files }) => files.length > 0)
  if (codes.length === 0) return new Map()
  const list = codes.map(({ from, files }, i) => {
    const root = commonFolder(files.map(({ path }) => path))
    const places = files.map(({ path }) => join(kind, i === 0 ? '' : String(i + 1), relative(root, path)))
    const texts = files.map(({ text }) => withoutSecretsInCode(text))
    for (const [at, text] of texts.entries()) store.writeText(places[at] as string, text)
    const hash = kind === 'plugins' ? {} : { sha256: sha256(texts[0] ?? '') }
    return { from, file: places[0] as string, ...hash }
  })
  store.writeJson(`${kind}.json`, list)
  return new Map(list.map(({ from, file }) => [from, file]))
}

/**
 * Maps each plugin path, as it was typed, to its stored copy in the run's folder. Throws UsageError PLUGIN_LIST or
 * NEMESIS_LIST if the list cannot be read, and NEMESIS_CHANGED if a file's hash differs.
 */
export function codeKeptIn(directory: string, kind: Kind): ReadonlyMap<string, string> {
  return new Map(
    listIn(directory, kind).map(({ from, file, sha256: hash }) => {
      if (hash === undefined || (existsSync(file) && sha256(readFileSync(file, 'utf8')) === hash)) return [from, file]
      throw new UsageError('NEMESIS_CHANGED', `${file} is not what it was when the run was made`, {
        hint: `Its SHA-256 was ${hash}. To run another one, copy the replay command and name it there.`,
        facts: { file, sha256: hash },
      })
    }),
  )
}

/**
 * Reads a run's list of stored code, and makes its paths absolute. Throws UsageError PLUGIN_LIST or NEMESIS_LIST if the
 * list cannot be read.
 */
export function listIn(directory: string, kind: Kind): v.InferOutput<typeof listSchema> {
  const path = join(directory, `${kind}.json`)
  if (!existsSync(path)) return []
  try {
    const folder = realpathSync(directory) // Links are resolved now, because `latest` will soon point to another run.
    const list = v.parse(listSchema, JSON.parse(readFileSync(path, 'utf8')))
    return list.map((kept) => ({ ...kept, file: join(folder, kept.file) }))
  } catch (cause) {
    const code = kind === 'plugins' ? 'PLUGIN_LIST' : 'NEMESIS_LIST'
    throw new UsageError(code, `${path} is not a list of kept ${kind}`, { cause, facts: { path } })
  }
}

function commonFolder(files: readonly string[]): string {
  const folders = files.map((file) => dirname(file).split(sep))
  const [first = []] = folders
  const length = first.findIndex((part, i) => folders.some((folder) => folder[i] !== part))
  return first.slice(0, length === -1 ? first.length : length).join(sep) || sep
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex')
}
