/** `ordeal new` writes a working example of a plugin, and a test for it. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { UsageError } from '../../core/errors.ts'
import { unknownName } from '../../core/nearest.ts'
import { packageRoot } from '../../runtime/docker/package-root.ts'
import { EXIT } from '../exit-codes.ts'
import { print } from '../terminal/output.ts'

const KINDS = ['system', 'workload', 'checker', 'model', 'nemesis', 'scenario']
/** The templates use this name, which is replaced with the name that the user chose. */
const PLACEHOLDER = /\bmine\b/g

/** Throws UsageError for an unknown kind or an invalid name, and with the code EXISTS instead of overwriting a file. */
export function makeNew(kind: string, name: string): number {
  if (!KINDS.includes(kind)) throw unknownName('UNKNOWN_KIND', 'kind of file', kind, KINDS)
  if (!/^[a-z][a-z0-9-]*$/.test(name))
    throw new UsageError('NEW_NAME', `'${name}' cannot be its name: small letters, digits and dashes, a letter first`)
  const template = (ending: string): string =>
    readFileSync(join(packageRoot(), 'harness', 'templates', `${kind}${ending}.txt`), 'utf8').replaceAll(
      PLACEHOLDER,
      name,
    )
  const endings = ['.ts', '.test.ts', ...(kind === 'system' ? ['.server.mjs', '.client.mjs'] : [])]
  const files = Object.fromEntries(endings.map((ending) => [`${name}${ending}`, template(ending)]))
  for (const file of Object.keys(files))
    if (existsSync(file))
      throw new UsageError('EXISTS', `there is a file ${file} already`, { hint: 'Take another name.' })
  for (const [file, text] of Object.entries(files)) writeFileSync(file, text)
  print(`${Object.keys(files).join('\n')}\n`)
  return EXIT.valid
}
