/**
 * Decides whether the code in a run's folder was put there on this machine. A run may come from anybody, and repeating
 * it executes its plugins. Each run's code is therefore signed with a key that only this user on this machine has.
 */
import { createHash, createHmac, randomBytes, timingSafeEqual } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import { UsageError } from '../core/errors.ts'
import type { Scenario } from '../core/scenario.ts'
import type { RunStore } from '../run/store/store.ts'
import type { UserCode } from './import-plugin.ts'
import { keepCode, listIn } from './plugin-files.ts'

/** The folders of a run that contain code, and the lists that say which files are loaded. */
const CODE = ['nemeses', 'nemeses.json', 'plugins', 'plugins.json']
/** The scenario file counts as code if it contains a user's shell command. */
const SCENARIO = 'scenario.json'
export const SIGNATURE_FILE = 'code-signature.txt'

/**
 * Stores the user's code in the folder of the run that uses it, and signs it. It returns where each of `nemeses` lies in
 * the folder, and passes on the store's errors.
 */
export function keepSigned(
  store: Pick<RunStore, 'directory' | 'writeJson' | 'writeText'>,
  { nemeses = [], plugins }: { readonly nemeses?: readonly UserCode[]; readonly plugins: readonly UserCode[] },
): ReadonlyMap<string, string> {
  const copies = keepCode(store, 'nemeses', nemeses)
  keepCode(store, 'plugins', plugins)
  const signature = signatureOf(store.directory)
  if (signature !== undefined) store.writeText(SIGNATURE_FILE, `${signature}\n`)
  return copies
}

/**
 * Returns the signature of the code in this folder, or undefined if there is no code or the machine's key is
 * unavailable.
 */
export function signatureOf(directory: string): string | undefined {
  const files = codeIn(directory)
  const key = files.length === 0 ? undefined : machineKey()
  if (key === undefined) return undefined
  const signature = createHmac('sha256', key)
  for (const file of files) {
    const digest = createHash('sha256').update(readFileSync(file)).digest('hex')
    signature.update(`${sep}${relative(directory, file)}\0${digest}\n`)
  }
  return signature.digest('hex')
}

/** Throws UsageError PLUGINS_NOT_TRUSTED if the folder contains code that no run of this user on this machine wrote. */
export function requireTrust(directory: string): void {
  if (isTrusted(directory)) return
  throw notTrusted(directory)
}

/**
 * Throws UsageError PLUGINS_NOT_TRUSTED unless the file is among the signed code of the folder. A plan is plain data that
 * anybody may have written, so it must not be able to have other files executed.
 */
export function requireTrustedCode(directory: string, file: string): void {
  requireTrust(directory)
  if (existsSync(file) && codeIn(directory).some((code) => realpathSync(code) === realpathSync(file))) return
  throw new UsageError('PLUGINS_NOT_TRUSTED', `${directory} needs ${file}, which is not code that the run kept`, {
    hint: 'Read that file. To execute it, add --trust-plugins.',
    facts: { path: directory, file },
  })
}

/** Calls `requireTrustedCode` if the file lies in the folder, and so may have come with it. */
export function requireTrustedInside(directory: string, file: string): void {
  if (existsSync(file) && realpathSync(file).startsWith(`${realpathSync(directory)}${sep}`))
    requireTrustedCode(directory, file)
}

function notTrusted(path: string): UsageError {
  return new UsageError('PLUGINS_NOT_TRUSTED', `${path} holds code or commands that no run on this machine wrote`, {
    hint: `Read them, in its folders plugins and nemeses and in ${SCENARIO}. To execute them, add --trust-plugins.`,
    facts: { path },
  })
}

export function isTrusted(directory: string): boolean {
  if (codeIn(directory).length === 0) return true
  const file = join(directory, SIGNATURE_FILE)
  if (!existsSync(file)) return isCodeFromHere(directory)
  const expected = signatureOf(directory)
  if (expected === undefined) return false
  const found = Buffer.from(readFileSync(file, 'utf8').trim())
  return found.length === expected.length && timingSafeEqual(found, Buffer.from(expected))
}

/**
 * Returns whether the code of an unsigned run can be trusted. Runs of ordeal 0.1.0 (commit e811753) have no signature,
 * and their only code is fault families. That code is trusted if each file still exists unchanged in the working
 * folder, where the user could run it by name anyway.
 */
function isCodeFromHere(directory: string): boolean {
  try {
    const kept = listIn(directory, 'nemeses')
    const listed = [join(directory, 'nemeses.json'), ...kept.map(({ file }) => file)].map((file) => realpathSync(file))
    // Any unlisted file makes the run untrusted, because a listed file could import it.
    if (codeIn(directory).some((file) => !listed.includes(realpathSync(file)))) return false
    return kept.every(({ from, file }) => {
      const here = resolve(from)
      return !relative(process.cwd(), here).startsWith('..') && readFileSync(here).equals(readFileSync(file))
    })
  } catch {
    return false
  }
}

function codeIn(directory: string): readonly string[] {
  const scenario = join(directory, SCENARIO)
  const isCode = existsSync(scenario) && holdsCommands(readFileSync(scenario, 'utf8'))
  return [...CODE.flatMap((name) => filesAt(join(directory, name))), ...(isCode ? [scenario] : [])].sort()
}

/**
 * Returns whether the text of a scenario file contains shell commands. Text that cannot be parsed is assumed to contain
 * some.
 */
function holdsCommands(text: string): boolean {
  try {
    return hasCommands(JSON.parse(text.replace(/^\uFEFF/, '')) as Pick<Scenario, 'attached'>)
  } catch {
    return true
  }
}

/** Returns whether a scenario contains the user's shell commands for an attached cluster, or starts a compose file. */
function hasCommands({ attached = {} }: Pick<Scenario, 'attached'>): boolean {
  const { client, before, kill, start, compose } = attached
  return [client, before, kill, start, compose].some((command) => command !== undefined)
}

/**
 * Throws UsageError PLUGINS_NOT_TRUSTED if the scenario file contains shell commands and does not belong to a trusted
 * run.
 */
export function requireTrustedFile(file: string, scenario: Pick<Scenario, 'attached'>): void {
  const isOfRun = basename(file) === SCENARIO && existsSync(join(dirname(file), SIGNATURE_FILE))
  if (!hasCommands(scenario) || (isOfRun && isTrusted(dirname(file)))) return
  throw notTrusted(file)
}

function filesAt(path: string): readonly string[] {
  if (!existsSync(path)) return []
  if (!path.endsWith('.json'))
    return readdirSync(path, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name))
  return [path]
}

/**
 * Returns this user's signing key, and creates it on first use. Returns undefined if it can be neither read nor
 * written, and then no signed run is trusted.
 */
function machineKey(): Buffer | undefined {
  const file = join(process.env['XDG_STATE_HOME'] ?? join(homedir(), '.local', 'state'), 'ordeal', 'key')
  try {
    if (!existsSync(file)) {
      mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
      writeFileSync(file, randomBytes(32), { mode: 0o600, flag: 'wx' })
    }
    return readFileSync(file)
  } catch {
    return undefined
  }
}
