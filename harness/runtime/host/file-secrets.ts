/** Finds the secrets in a server's mounted files, so that they are hidden wherever it prints them. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { noteFound, noteSecret } from '../../core/hide-secrets.ts'
import { holdsSecret } from '../../core/recognise-secrets.ts'
import { secretsInCode, secretsInConfiguration } from '../../core/secrets-in-text.ts'
import { unlessThrown } from '../../core/unless-thrown.ts'

type Variables = { readonly [name: string]: string | null | undefined }
type Mount = { readonly source?: string | undefined; readonly target?: string | undefined }

/** A file larger than this is assumed to be neither a password nor a configuration. */
const FILE_BYTES_MAX = 65_536
/** A mounted folder may be a whole project or a server's data, so only about this many entries are searched, breadth first. */
const ENTRIES_MAX = 300
const NOT_SEARCHED = /^(node_modules|\.git|runs)$/
const CODE = /\.([cm]?[jt]s|py|rb|go|java|php|exs?|rs)$/
const CONFIGURATION = /\.(conf|config|cnf|cfg|ini|properties|env|ya?ml|json|toml|xml|hcl|acl|sh|sql|pem)$/
const PRIVATE_KEY = /(?<=-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----)[^-]+/g
/** Matches a user's password in the ACL of Redis. */
const IN_ACL = /(?<=^user .{0,999} >)\S+/gm

/** Returns the text of a small file, and otherwise an empty string. An unreadable file is reported by the code that needs it, and not here. */
export function textOf(file: string, bytesMax: number = FILE_BYTES_MAX): string {
  try {
    const stats = statSync(file)
    // A file of /proc has no size, and reading it may block.
    return stats.isFile() && stats.size > 0 && stats.size <= bytesMax ? readFileSync(file, 'utf8') : ''
  } catch {
    return ''
  }
}

/** Notes the secrets in what a container mounts from this machine. `variables` are those of the container. */
export function noteMounts(mounts: readonly Mount[], variables: Variables): void {
  for (const { source = '', target = '' } of mounts) {
    noteFile(source, basename(target))
    for (const file of filesBelow(source)) noteFile(file, basename(file))
    const isMounted = (path: string) => path === target || path.startsWith(`${target}/`)
    noteNamedFiles(variables, (path) => (isMounted(path) ? source + path.slice(target.length) : ''))
  }
}

/** A variable such as DB_PASSWORD_FILE names a file that holds nothing but the secret. `here` maps that path to the one on this machine. */
export function noteNamedFiles(variables: Variables, here: (path: string) => string = (path) => path): void {
  for (const [name, path] of Object.entries(variables)) {
    const [, ofSecret] = /^(.+)_(?:FILE|PATH)$/i.exec(name) ?? []
    if (path && ofSecret !== undefined && holdsSecret(ofSecret, '')) noteSecret(ofSecret, textOf(here(path)))
  }
}

export function noteConfiguration(text: string): void {
  const lines = text.split('\n').filter((line) => !/^\s*(#|;|\/\/)/.test(line))
  for (const found of secretsInConfiguration(lines.join('\n'))) noteFound(found)
  for (const pattern of [PRIVATE_KEY, IN_ACL])
    for (const [value] of text.matchAll(pattern)) noteSecret('password', value)
}

function noteFile(file: string, name: string): void {
  const text = textOf(file)
  if (text === '' || text.includes('\0')) return
  const stem = name.replace(/\.txt$/, '')
  if (/^\S+$/.test(text.trim()) && holdsSecret(stem, text.trim())) noteSecret(stem, text)
  if (CODE.test(name)) for (const found of secretsInCode(text)) noteFound(found)
  else noteConfiguration(text)
}

function filesBelow(top: string): readonly string[] {
  const paths = [top]
  for (const path of paths) {
    const names = paths.length < ENTRIES_MAX ? unlessThrown(() => readdirSync(path), []) : []
    const searched = names.filter((name) => !NOT_SEARCHED.test(name)).slice(0, ENTRIES_MAX)
    paths.push(...searched.map((name) => join(path, name)))
  }
  return paths.slice(1).filter((path) => CONFIGURATION.test(path) || CODE.test(path) || isNamedAsSecret(path))
}

function isNamedAsSecret(path: string): boolean {
  return holdsSecret(basename(path, '.txt'), '')
}
