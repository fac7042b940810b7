/**
 * Signs a run's folder with a key that only this user on this machine has. The signature covers the folder's code and whatever a
 * replay would execute, start or touch. It omits other settings, so users may still edit the seed or the rate of their own run.
 */
import { createHash, createHmac, randomBytes } from 'node:crypto'
import {
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join, relative, sep } from 'node:path'
import { isSuspected, noteSecrets } from '../core/hide-secrets.ts'
import { numberedPlaceholder } from '../core/secrets.ts'
import { type RunStore, SCENARIO_FILE, SCRIPT_FILE } from '../run/store/store.ts'
import { withoutSecretsInCode } from './code-secrets.ts'
import { type Demanding, demandsOf, toExecute, toRunInNode, toStart } from './demands.ts'
import type { UserCode } from './import-plugin.ts'
import { keepCode, listIn } from './plugin-files.ts'

const KINDS = ['nemeses', 'plugins'] as const
export const SIGNATURE_FILE = 'code-signature.txt'
const COMMANDS_FILE = 'commands.json'

/** What a folder's signature covers: everything that its scenario would execute or touch, and the paths of its copies of code. */
export type Signed = { readonly demands: readonly string[]; readonly files: readonly string[] }

const NOTHING: Signed = { demands: [], files: [] }

type RunCode = {
  readonly plugins: readonly UserCode[]
  readonly nemeses?: readonly UserCode[]
  readonly planFiles?: readonly UserCode[] | undefined
}

/**
 * Copies the user's code and plans into the run's folder, and signs the code together with the `commands` that the fault plans run on
 * nodes. Returns the path of the copy of each of `nemeses`. Errors in writing the folder are passed on.
 */
export function keepSigned(
  store: Pick<RunStore, 'directory' | 'writeJson' | 'writeText' | 'writeAtEachSecret'>,
  { nemeses = [], plugins, planFiles = [] }: RunCode,
  commands: readonly (readonly string[])[] = [],
): ReadonlyMap<string, string> {
  noteSecrets(process.env)
  // Some secrets become known only when the nodes start, after the first copies are written. So the copies are written again for each new secret.
  return store.writeAtEachSecret(() => {
    const copies = keepCode(store, 'nemeses', nemeses)
    keepCode(store, 'plugins', plugins)
    keepCode(store, 'plans', planFiles)
    // The signature covers these commands, so they must be stored unchanged. Only definite secrets are hidden, and a plan with one is refused anyway.
    const unlessSuspected = (secret: string) =>
      isSuspected(secret) ? secret : numberedPlaceholder(secret, process.env)
    if (commands.length > 0)
      store.writeText(COMMANDS_FILE, withoutSecretsInCode(JSON.stringify(commands), unlessSuspected))
    const { directory } = store
    const demands = [...demandsIn(directory), ...commands.map(toRunInNode)]
    const signature = signatureOf(directory, { files: codeIn(directory), demands })
    if (signature !== undefined) store.writeText(SIGNATURE_FILE, `${signature}\n`)
    return copies
  })
}

/** Returns the files and actions that a run folder's signature marks as trusted: none if the folder was changed or signed elsewhere. */
export function signedIn(directory: string): Signed {
  try {
    const found = readFileSync(join(directory, SIGNATURE_FILE), 'utf8').trim()
    const matches = (signed: Signed) => signatureOf(directory, signed) === found
    const [files, demands] = [codeIn(directory), demandsIn(directory)]
    if (redirectsImports(directory, files)) return NOTHING
    const list = join(directory, COMMANDS_FILE)
    const commands: unknown[] = existsSync(list) ? JSON.parse(readFileSync(list, 'utf8')) : []
    const whole = { files, demands: [...demands, ...commands.map(toRunInNode)] }
    if (matches(whole)) return whole
    // Accept older signatures too. Up to commit 2fd3d661 they covered the code, plus the scenario file if that held a command.
    if (matches({ files: [...files, join(directory, SCENARIO_FILE)].sort(), demands: [] })) return { files, demands }
    if (!matches({ files, demands: [] })) return NOTHING
    return { files, demands: KINDS.flatMap((kind) => listIn(directory, kind)).map(({ from }) => toExecute(from)) }
  } catch {
    return NOTHING
  }
}

/** Packages, a package.json and symbolic links can all make signed code import unsigned files. No run writes any of them. */
function redirectsImports(directory: string, files: readonly string[]): boolean {
  const isLinked = (file: string) => realpathSync(file) !== join(realpathSync(directory), relative(directory, file))
  return ['node_modules', 'package.json'].some((name) => existsSync(join(directory, name))) || files.some(isLinked)
}

function signatureOf(directory: string, { files, demands }: Signed): string | undefined {
  const key = machineKey()
  if (key === undefined) return undefined
  const signature = createHmac('sha256', key)
  for (const file of files) {
    const digest = createHash('sha256').update(readFileSync(file)).digest('hex')
    signature.update(`${sep}${relative(directory, file)}\0${digest}\n`)
  }
  for (const demand of demands) signature.update(`${demand}\n`)
  return signature.digest('hex')
}

function demandsIn(directory: string): readonly string[] {
  return [SCENARIO_FILE, SCRIPT_FILE]
    .map((name) => join(directory, name))
    .filter((file) => existsSync(file))
    .map((file): Demanding => JSON.parse(readFileSync(file, 'utf8').replace(/^\uFEFF/, '')))
    .flatMap((spec) => [...demandsOf(spec), ...(spec.sameImages ?? []).map(toStart)])
}

/** Symbolic links are listed too, so that adding one breaks the signature. */
function codeIn(directory: string): readonly string[] {
  return KINDS.flatMap((kind) => [kind, `${kind}.json`])
    .map((name) => join(directory, name))
    .filter((path) => existsSync(path))
    .flatMap((path) =>
      statSync(path).isDirectory()
        ? readdirSync(path, { recursive: true, withFileTypes: true })
            .filter((entry) => !entry.isDirectory())
            .map((entry) => join(entry.parentPath, entry.name))
        : path,
    )
    .sort()
}

/** Returns the user's signing key, and creates it on first use. If the key cannot be stored, nothing is signed or trusted. */
function machineKey(): Buffer | undefined {
  const file = join(process.env['XDG_STATE_HOME'] || join(homedir(), '.local', 'state'), 'ordeal', 'key')
  try {
    if (!existsSync(file)) createKey(file)
    return readFileSync(file)
  } catch {
    return undefined
  }
}

/** Several runs may create the key at once. A hard link publishes the file atomically, so they all read the same complete key. */
function createKey(file: string): void {
  const draft = `${file}-${randomBytes(8).toString('hex')}`
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
  writeFileSync(draft, randomBytes(32), { mode: 0o600 })
  try {
    linkSync(draft, file)
  } catch (error) {
    if (!existsSync(file)) throw error
  } finally {
    rmSync(draft)
  }
}
