import { readdirSync, readFileSync } from 'node:fs'
import { join, parse } from 'node:path'
import { ROOT } from '../support/source-files.ts'

const FOLDER = join(ROOT, 'nemesis/plans')
export const NAMES = readdirSync(FOLDER).map((file) => parse(file).name)

/** Returns the arguments of the command that the comment of a plan suggests. */
export function suggested(name: string): readonly string[] {
  const [, args = ''] = /^# +npx ordeal (run .*)$/m.exec(readFileSync(join(FOLDER, `${name}.yaml`), 'utf8')) ?? []
  return args.split(' ')
}
