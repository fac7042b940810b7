/** `ordeal new` writes a working example of a plan or a plugin, and a test for it. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, relative, resolve, sep } from 'node:path'
import { UsageError } from '../../core/errors.ts'
import { unknownName } from '../../core/nearest.ts'
import { packageRoot } from '../../runtime/docker/package-root.ts'
import { EXIT } from '../exit-codes.ts'
import { print } from '../terminal/output.ts'

const KINDS = ['plan', 'system', 'workload', 'checker', 'model', 'nemesis', 'scenario']
/** The templates use this name, which is replaced with the name that the user chose. */
const PLACEHOLDER = /\bmine\b/g
const PLAN_SCHEMA = 'nemesis/plan.schema.json'

/** Throws UsageError for an unknown kind or an invalid name, and with the code EXISTS instead of overwriting a file. */
export function makeNew(kind: string, name: string): number {
  if (!KINDS.includes(kind)) throw unknownName('UNKNOWN_KIND', 'kind of file', kind, KINDS)
  if (!/^[a-z][a-z0-9-]*$/.test(name))
    throw new UsageError('NEW_NAME', `'${name}' cannot be its name: small letters, digits and dashes, a letter first`)
  const template = (ending: string): string =>
    readFileSync(join(packageRoot(), 'harness', 'templates', `${kind}${ending}.txt`), 'utf8')
      .replaceAll(PLACEHOLDER, name)
      .replace('SCHEMA_PATH', schemaPath)
  const endings = [
    kind === 'plan' ? '.yaml' : '.ts',
    '.test.ts',
    ...(kind === 'system' ? ['.server.mjs', '.client.mjs'] : []),
  ]
  const files = Object.fromEntries(endings.map((ending) => [`${name}${ending}`, template(ending)]))
  for (const file of Object.keys(files))
    if (existsSync(file))
      throw new UsageError('EXISTS', `there is a file ${file} already`, { hint: 'Take another name.' })
  for (const [file, text] of Object.entries(files)) writeFileSync(file, text)
  print(`${Object.keys(files).join('\n')}\n`)
  return EXIT.valid
}

/**
 * Returns the path from the working folder to the JSON Schema of plans. It prefers a path through `node_modules/ordeal`,
 * which may be a link, because that path also works for everybody else who checks out the user's project.
 */
function schemaPath(): string {
  const folders = createRequire(resolve('package.json')).resolve.paths('ordeal') ?? []
  const installed = folders.map((folder) => join(folder, 'ordeal', PLAN_SCHEMA)).find(existsSync)
  return relative('.', installed ?? join(packageRoot(), PLAN_SCHEMA)).replaceAll(sep, '/')
}
