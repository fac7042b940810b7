/** Reads a suite from TypeScript, JavaScript, JSON or YAML, with the line of each value. */
import { statSync } from 'node:fs'
import { dirname, isAbsolute, relative, resolve } from 'node:path'
import { readHistoryText } from 'porcupine-ts/workers'
import { isNode, LineCounter, parseDocument } from 'yaml'
import { messageOf, UsageError } from '../core/errors.ts'
import { importPlugin, isPluginPath, isScript, type UserCode } from '../plugins/import-plugin.ts'
import type { Cell, Place } from './cells.ts'
import { literalLines } from './literal-lines.ts'

export type SuiteFile = {
  readonly definition: unknown
  readonly code: readonly UserCode[]
  /**
   * Returns the line in the suite's file of the value at this path of keys, or else of the nearest value that encloses
   * it.
   */
  readonly lineOf: (place: Place) => number
}

const BYTES_MAX = 2 ** 20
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
    return { definition: exported, code: [code], lineOf: nearest(literalLines(text)) }
  }
  const lineCounter = new LineCounter()
  // JSON is YAML too. With the failsafe schema every value stays text: the version 3.10 does not become 3.1.
  const options = { lineCounter, schema: 'failsafe', merge: true, prettyErrors: false, logLevel: 'error' } as const
  const document = parseDocument(/\.json[c5]?$/i.test(path) ? withoutComments(text) : text, options)
  const [error] = document.errors
  if (error !== undefined)
    throw new UsageError('BAD_SUITE', `${path}:${lineCounter.linePos(error.pos[0]).line}: ${error.message}`)
  const lineOf = nearest((place) => {
    const node = document.getIn(place, true)
    return isNode(node) && node.range ? lineCounter.linePos(node.range[0]).line : undefined
  })
  return { definition: orBadSuite(path, () => document.toJS()), code: [], lineOf }
}

function textIn(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats?.isFile() !== true)
    throw new UsageError('NO_SUITE', `there is no file ${path}`, {
      hint: 'docs/guide/suites.md shows how to write one.',
    })
  if (stats.size > BYTES_MAX) throw new UsageError('BAD_SUITE', `${path} is larger than 1 MiB`)
  return orBadSuite(path, () => readHistoryText(path))
    .replace(/^\uFEFF/, '')
    .replaceAll(/\r\n?/g, '\n')
}

function orBadSuite<Value>(path: string, read: () => Value): Value {
  try {
    return read()
  } catch (error) {
    throw new UsageError('BAD_SUITE', `${path}: ${messageOf(error)}`)
  }
}

/** Replaces the comments in JSON with spaces, so that every line keeps its number. */
function withoutComments(json: string): string {
  return json.replace(/"(?:\\.|[^"\\])*"|(\/\/.*|\/\*[\s\S]*?\*\/)/g, (text, comment) =>
    comment ? text.replace(/./g, ' ') : text,
  )
}

function nearest(exact: (place: Place) => number | undefined): SuiteFile['lineOf'] {
  const lineOf = (place: Place): number => exact(place) ?? (place.length === 0 ? 1 : lineOf(place.slice(0, -1)))
  return lineOf
}

/**
 * Converts the paths in a cell's options, which are relative to the suite's file, to be relative to the working folder.
 */
export function withPathsFromHere(options: Cell['options'], file: string): Cell['options'] {
  const moved = (value: string) =>
    isPluginPath(value.replace(/:[^/]*$/, '')) && !isAbsolute(value)
      ? `./${relative('.', resolve(dirname(file), value))}`
      : value
  const { system, workload, scenario, nemesis, plugin } = options
  return {
    ...options,
    ...(system && { system: moved(system) }),
    ...(workload && { workload: moved(workload) }),
    ...(scenario && { scenario: moved(scenario) }),
    ...(nemesis && {
      nemesis: nemesis
        .split(/\s*,\s*/)
        .map(moved)
        .join(),
    }),
    ...(plugin && { plugin: plugin.map(moved) }),
  }
}
