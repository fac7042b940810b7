/** Reads a suite from TypeScript, JavaScript, JSON or YAML, with the line of each value. */

import { statSync } from 'node:fs'
import { dirname, isAbsolute, join, relative, resolve } from 'node:path'
import { UsageError } from '../core/errors.ts'
import { type NamedRow, ROWS } from '../core/option-rows.ts'
import { quoted } from '../core/replay-command.ts'
import { isTemplateText } from '../core/service.ts'
import { parseData, type RefuseFile, readUsersText } from '../plugins/data-file.ts'
import { importPlugin, isPluginPath, isScript, type UserCode } from '../plugins/import-plugin.ts'
import { isInline, isPlanFile } from '../plugins/plan-file.ts'
import { isComposeFile } from '../scenario/attach-option.ts'
import { itemsOf } from '../scenario/nemesis-items.ts'
import type { Cell, ValuePath } from './cells.ts'
import { withInlinePlans } from './inline-plans.ts'
import { literalLines } from './literal-lines.ts'

export type SuiteFile = {
  readonly definition: unknown
  readonly code: readonly UserCode[]
  /**
   * Returns the line in the suite's file of the value at this path of keys, or else of the nearest value that encloses
   * it.
   */
  readonly lineOf: (place: ValuePath) => number
}

const ERRORS = {
  notLoaded: 'SUITE_NOT_LOADED',
  noDefault: 'SUITE_NO_DEFAULT',
  hint: 'export default defineSuite({ ... })',
}

/**
 * Reads and parses a suite's file. Rejects with UsageError NO_SUITE if it is missing, with BAD_SUITE if it is too large
 * or cannot be parsed, and with the errors of importPlugin if it is a script that cannot be loaded.
 */
export async function readSuiteFile(path: string): Promise<SuiteFile> {
  const text = textIn(path)
  if (isScript(path)) {
    const { exported, ...code } = await importPlugin(path, undefined, ERRORS)
    const lineOf = nearest(literalLines(text))
    return { definition: withInlinePlans(exported, { path, lineOf, typed: () => exported }), code: [code], lineOf }
  }
  const { value, lineOf } = parseData(text, path, 'failsafe', refusal(path))
  let core: unknown
  const typed = () => {
    core ??= parseData(text, path, 'core', refusal(path)).value
    return core
  }
  return { definition: withInlinePlans(value, { path, lineOf, typed }), code: [], lineOf }
}

function textIn(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats?.isFile() !== true)
    throw new UsageError('NO_SUITE', `there is no file ${path}`, {
      hint: 'docs/guide/suites.md shows how to write one.',
    })
  return readUsersText(path, refusal(path))
}

function refusal(path: string): RefuseFile {
  return (message, line, hint) =>
    new UsageError('BAD_SUITE', `${path}${line === undefined ? '' : `:${line}`}: ${message}`, { ...(hint && { hint }) })
}

function nearest(exact: (place: ValuePath) => number | undefined): SuiteFile['lineOf'] {
  const lineOf = (place: ValuePath): number => exact(place) ?? (place.length === 0 ? 1 : lineOf(place.slice(0, -1)))
  return lineOf
}

/**
 * Converts the paths in one test's options from relative to the suite file to relative to the working folder. Shell
 * commands in the options are made to run in the suite file's folder.
 */
export function withPathsFromHere(options: Cell['options'], file: string): Cell['options'] {
  const moved = (value: string) =>
    (isPluginPath(value.replace(/:[^/]*$/, '')) || isPlanFile(value)) && !isAbsolute(value) && !isInline(value)
      ? `./${relative('.', resolve(dirname(file), value))}`
      : value
  const folder = relative('.', dirname(file))
  const inFolder = (command: string) =>
    folder === '' ? command : `cd ${quoted(`./${folder}`)} || exit 127; ${command}`
  const fromHere = ({ name, kind, trust }: NamedRow, value: string): string => {
    if (name === 'nemesis') return itemsOf(value).map(moved).join() || value
    if (trust === 'command') return inFolder(value)
    if (trust === 'code' || ['system', 'workload', 'scenario'].includes(name)) return moved(value)
    const isFile =
      kind.form === 'files' ||
      (name === 'message' && !isTemplateText(value)) ||
      (trust === 'compose file' && isComposeFile(value))
    return isFile && !isAbsolute(value) ? `./${join(folder, value)}` : value
  }
  const changed = ROWS.flatMap((row) => {
    const value: unknown = Reflect.get(options, row.key)
    if (typeof value === 'string') return [[row.key, fromHere(row, value)]]
    return Array.isArray(value) ? [[row.key, value.map((each) => fromHere(row, each))]] : []
  })
  return { ...options, ...Object.fromEntries(changed) }
}
