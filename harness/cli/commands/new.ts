/** `ordeal new` writes a working example of a plan or a plugin, and a test for it. */
import { lstatSync } from 'node:fs'
import { UsageError } from '../../core/errors.ts'
import { unknownName } from '../../core/nearest.ts'
import { EXIT } from '../exit-codes.ts'
import { print, printMessage } from '../terminal/output.ts'
import { templateAt, writeIfNew } from './templates.ts'

const KINDS = ['plan', 'system', 'workload', 'checker', 'model', 'nemesis', 'scenario']
/** The templates use this name, which is replaced with the name that the user chose. */
const PLACEHOLDER = /\bmine\b/g

/** Throws UsageError for an unknown kind or an invalid name, and with the code EXISTS instead of overwriting a file. */
export function makeNew(kind: string, given: string): number {
  const name = given.replace(/\.ts$/, '')
  const isYaml = kind === 'plan' && name === given
  if (!KINDS.includes(kind)) throw unknownName('UNKNOWN_KIND', 'kind of file', kind, KINDS)
  if (!/^[a-z][a-z0-9-]*$/.test(name))
    throw new UsageError('NEW_NAME', `'${name}' cannot be its name: small letters, digits and dashes, a letter first`)
  const endings = [isYaml ? '.yaml' : '.ts', '.test.ts', ...(kind === 'system' ? ['.server.mjs'] : [])]
  const files = new Map(
    endings.map((ending) => [
      `${name}${ending}`,
      templateAt(`harness/templates/${kind}${ending}.txt`, (text) =>
        (isYaml ? text : text.replace('./mine.yaml', './mine.ts')).replaceAll(PLACEHOLDER, name),
      ),
    ]),
  )
  for (const file of files.keys())
    if (lstatSync(file, { throwIfNoEntry: false }) !== undefined)
      throw new UsageError('EXISTS', `there is a file ${file} already`, { hint: 'Take another name.' })
  for (const [file, text] of files) writeIfNew(file, text)
  // Programs read the names of the files from stdout, so the advice goes to stderr.
  print(`${[...files.keys()].join('\n')}\n`)
  const [command] = /(?<=npx )ordeal .*/.exec([...files.values()].join('\n')) ?? []
  printMessage(`\nNext, try it:\n  ${command}\nIts test needs vitest:\n  npx vitest run ${name}.test.ts`)
  return EXIT.valid
}
