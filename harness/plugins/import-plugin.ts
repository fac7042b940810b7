/**
 * Imports a user's file or package. Node strips TypeScript's types itself. Wherever the file lies, its imports of
 * `ordeal` and `valibot` resolve to this installation. The local files that it imports are recorded, so that a run can
 * store copies of them.
 */
import { existsSync, readFileSync, statSync } from 'node:fs'
import * as nodeModule from 'node:module'
import { dirname, join, relative, resolve, sep } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { isPlan } from '../contracts/plan.ts'
import { PluginError, UsageError } from '../core/errors.ts'
import { quoted } from '../core/replay-command.ts'
import { unlessThrown } from '../core/unless-thrown.ts'
import { lacksSecrets, noteSecretsOfCode, readCopy, requireSecretsOf } from './code-secrets.ts'
import { inFolder } from './define-system.ts'

/** A user's code, as it was when it was loaded. */
export type UserCode = {
  /** The path of the plugin, as the user typed it. */
  readonly from: string
  /** The plugin's file, followed by all local files that it imports. The list is empty if the plugin is a package. */
  readonly files: readonly { readonly path: string; readonly text: string }[]
}

/** The PluginError codes to use for one kind of plugin, and a hint that shows what its file should export. */
type Errors = { readonly notLoaded: string; readonly noDefault: string; readonly hint: string }

const ERRORS: Errors = {
  notLoaded: 'PLUGIN_NOT_LOADED',
  noDefault: 'PLUGIN_NO_DEFAULT',
  hint: 'export default defineSystem({ ... }), or a workload or a checker',
}

/** Returns whether the path names a JavaScript or TypeScript file. */
export function isScript(path: string): boolean {
  return /\.[cm]?[jt]s$/.test(path)
}

/** Returns whether an argument is the path of a plugin, and not a name. */
export function isPluginPath(word: string): boolean {
  return isScript(word) || /^\.{0,2}\//.test(word)
}

/**
 * Splits an argument such as './mine.ts' or './mine.ts:leader' into the path and the optional suffix. Returns undefined
 * if the argument is a name and not a file. The path itself may contain a colon before its extension.
 */
export function fileWithWord(text: string): { readonly from: string; readonly word?: string } | undefined {
  const [, from = text, word] = /^(.*\.[cm]?[jt]s)\s*:\s*([^/]*)$/.exec(text) ?? []
  return isScript(from) || from.includes('/') ? { from, ...(word === undefined ? {} : { word }) } : undefined
}

/**
 * The imported files of each plugin. They are cached, because Node executes a module, and reveals its imports, only
 * once.
 */
const imported = new Map<string, UserCode['files']>()

/** Maps the URL of each stored copy of the user's code to the URL of its original file. */
const originals = new Map<string | undefined, string>()

/** The URLs of the TypeScript files of a CommonJS project that were loaded as modules. They may import more such files later. */
const loadedAsModules = new Set<string | undefined>()

let noted: Set<string> | undefined
let isHooked = false

/** A stored copy takes its packages from the user's project, because the folders around the copy may come from anybody. */
const resolveImport: nodeModule.ResolveHookSync = (specifier, context, next) => {
  const { parentURL } = context
  const original = originals.get(parentURL)
  if (original === undefined) return next(specifier, context)
  if (specifier.startsWith('.')) {
    const found = next(specifier, context)
    originals.set(found.url, new URL(relative(dirname(parentURL ?? ''), found.url), original).href)
    return found
  }
  try {
    return next(specifier, { ...context, parentURL: original })
  } catch {
    // The command was typed outside the project, in which the run's folder may still lie.
    return next(specifier, { ...context, parentURL })
  }
}

function hook(): void {
  if (isHooked) return
  isHooked = true
  nodeModule.registerHooks({
    resolve: (specifier, context, next) => {
      if (/^(ordeal|valibot)(\/|$)/.test(specifier)) return next(specifier, { ...context, parentURL: import.meta.url })
      const found = resolveImport(specifier, context, next)
      const parent = context.parentURL?.startsWith('file:') === true ? fileURLToPath(context.parentURL) : ''
      if (noted?.has(parent) === true && found.url.startsWith('file:')) {
        const file = fileURLToPath(found.url)
        if (!file.includes(`${sep}node_modules${sep}`)) noteFile(noted, file)
      }
      if (!isModuleInCommonJs(found, context.parentURL)) return found
      loadedAsModules.add(found.url)
      return { ...found, format: 'module-typescript' }
    },
  })
}

/** Returns the text of a user's file, or that of a stored copy with its secrets. */
function textOf(file: string): string {
  const original = originals.get(pathToFileURL(file).href)
  return readCopy(file, original && fileURLToPath(original))
}

/**
 * Adds a file to those of the plugin. If it is a copy with placeholders, a load hook restores its secrets. Other files get no hook, because each hook
 * runs for every module that Node loads.
 */
function noteFile(files: Set<string>, file: string): void {
  if (files.has(file)) return
  files.add(file)
  if (!lacksSecrets(unlessThrown(() => readFileSync(file, 'utf8'), ''))) return
  nodeModule.registerHooks({
    load: (url, context, next) => {
      const loaded = next(url, context)
      return url.startsWith('file:') && fileURLToPath(url) === file ? { ...loaded, source: textOf(file) } : loaded
    },
  })
}

/** `npm init` writes "type": "commonjs", and Node then refuses `import` and `export` in a .ts file. Plugins may use them anyway. */
function isModuleInCommonJs({ url, format }: nodeModule.ResolveFnOutput, parentURL: string | undefined): boolean {
  if (format !== 'commonjs-typescript' || !(noted?.has(fileURLToPath(url)) || loadedAsModules.has(parentURL)))
    return false
  const text = readFileSync(new URL(url), 'utf8')
  // In a file that exports as CommonJS does, such a line belongs to a string, for example to a shell script.
  return (
    /^\uFEFF?(import|export) (?!type |interface |declare )/m.test(text) && !/^\uFEFF?(module\.)?exports\b/m.test(text)
  )
}

/**
 * Imports a plugin and returns its default export. `at` is the location of a stored copy to load instead of `path`.
 * Rejects with UsageError PLUGIN_MISSING or PLUGIN_NAMES, or with PluginError PLUGIN_NOT_LOADED or PLUGIN_NO_DEFAULT unless `errors`
 * gives other codes.
 */
export async function importPlugin(
  path: string,
  at?: string,
  errors = ERRORS,
): Promise<UserCode & { readonly exported: unknown }> {
  const { module, ...code } = await importModule(path, at, errors)
  refusePlan(module, path)
  return { ...code, exported: defaultExport(module, path, at ?? fileOf(path), errors) }
}

/** Refuses a plan file that was given as a plugin. A real plugin may still export plans by name beside its default export. */
function refusePlan(module: Module, path: string): void {
  const parts = module['default'] === undefined ? Object.values(module) : [module['default']].flat()
  if (!parts.some(isPlan)) return
  throw new UsageError('PLUGIN_NAMES', `${path} is a plan of faults, not a scenario or another plugin`, {
    hint: `Run it with: ordeal run --nemesis ${quoted(path)}`,
  })
}

export type Module = { readonly [name: string]: unknown }

/** Throws PluginError with the code `errors.noDefault` if the module has no default export. */
export function defaultExport(module: Module, path: string, file: string, errors: Errors): unknown {
  if (module['default'] !== undefined) return module['default']
  throw new PluginError(errors.noDefault, `${path} has no default export`, {
    hint: errors.hint,
    facts: { file, exports: Object.keys(module) },
  })
}

let lastImport: Promise<unknown> = Promise.resolve()

/**
 * Imports a file as `importPlugin` does, and returns all its exports. Files load one at a time, even for runs side by side,
 * because imports and the paths in a definition are attributed to the file that is being loaded.
 */
export function importModule(path: string, at: string | undefined, errors: Errors): ReturnType<typeof importAlone> {
  const importing = lastImport.then(() => importAlone(path, at, errors))
  lastImport = importing.catch(() => {})
  return importing
}

async function importAlone(
  path: string,
  at: string | undefined,
  errors: Errors,
): Promise<UserCode & { readonly module: Module }> {
  hook()
  const file = at ?? fileOf(path)
  if (at !== undefined && at !== resolve(path)) originals.set(pathToFileURL(at).href, pathToFileURL(path).href)
  // The files of a package are not stored, because its name is enough to find it again.
  const files = new Set<string>()
  if (isPluginPath(path)) noteFile(files, file)
  noted = files
  let module: Module
  try {
    module = await inFolder(dirname(resolve(path)), () => import(currentUrl(file)))
  } catch (cause) {
    // A copy may fail to load only because it lacks a secret.
    requireSecretsOf([...files].map((each) => ({ path: each, text: unlessThrown(() => textOf(each), '') })))
    // A mistake in a plan already names its file and line.
    if (cause instanceof UsageError && cause.code === 'PLAN_MISTAKE') throw cause
    if (cause instanceof PluginError) {
      const { code, message, hint, facts } = cause
      throw new PluginError(code, `${path}: ${message}`, { ...(hint && { hint }), facts: { ...facts, file } })
    }
    const why = cause instanceof Error ? cause.message : String(cause)
    const hint =
      /outside a module|Unexpected token 'export'/.test(why) &&
      'If your project is CommonJS, run `npm pkg set type=module`, or end the name of the file in .mts or .mjs.'
    throw new PluginError(errors.notLoaded, `${path} could not be loaded: ${why}`, {
      ...(hint && { hint }),
      facts: { file },
      cause,
    })
  } finally {
    noted = undefined
  }
  const code = imported.get(file) ?? [...files].map((each) => ({ path: each, text: textOf(each) }))
  for (const { text } of code) noteSecretsOfCode(text)
  imported.set(file, code)
  return { from: path, module, files: code }
}

/**
 * Returns the code that was imported from these paths. `kept` maps a path to the stored copy that was loaded in its
 * place.
 */
export function codeOf(paths: Iterable<string>, kept: ReadonlyMap<string, string> = new Map()): readonly UserCode[] {
  return [...paths].map((from) => ({ from, files: imported.get(kept.get(from) ?? resolve(from)) ?? [] }))
}

/** Resolves a plugin to a file: either a path relative to the working folder, or a package that is installed there. */
function fileOf(path: string): string {
  const file = resolve(path)
  if (existsSync(file)) return file
  if (!isPluginPath(path)) {
    try {
      return nodeModule.createRequire(join(process.cwd(), 'any.js')).resolve(path)
    } catch {
      // No such package is installed, so fall through to the error PLUGIN_MISSING.
    }
  }
  throw new UsageError(
    'PLUGIN_MISSING',
    `there is no file ${file}${isPluginPath(path) ? '' : ', and no package of that name'}`,
    {
      facts: { file },
    },
  )
}

const firstModified = new Map<string, number | undefined>()

/** Node imports a URL only once, so a plan that is edited during `ordeal up` needs a new one. */
function currentUrl(file: string): string {
  const modified = statSync(file, { throwIfNoEntry: false })?.mtimeMs
  if (!firstModified.has(file)) firstModified.set(file, modified)
  return `${pathToFileURL(file).href}${firstModified.get(file) === modified ? '' : `?edited=${modified}`}`
}
