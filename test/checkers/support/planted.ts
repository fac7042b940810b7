/**
 * Loads a copy of porcupine-ts with an error planted in it. The copy exists only in memory and shares no module with the
 * real library or with another copy. Node needs --experimental-vm-modules for this.
 */
import { readFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { SourceTextModule } from 'node:vm'

const SOURCE = fileURLToPath(new URL('../../../checkers/porcupine-ts/src', import.meta.url))

/** A deliberate error, which is planted by replacing the text `from` in `file` with `to`. */
export type Plant = {
  readonly name: string
  readonly file: string
  readonly from: string
  readonly to: string
  /**
   * A second text replacement in the same file, for example in a hash function that would otherwise hide the planted
   * error.
   */
  readonly also?: { readonly from: string; readonly to: string }
}

/** Calls `use` with the exports of one module of the copy. Throws unless the file contains `from` exactly once. */
export async function withPlanted<Result>(
  plant: Omit<Plant, 'name'>,
  use: (copy: Record<string, unknown>) => Result,
  module = 'index.ts',
): Promise<Result> {
  const planted = stripTypeScriptTypes(plantedSource(plant))
  const modules = new Map<string, SourceTextModule>()
  const moduleAt = (path: string): SourceTextModule => {
    const text = path === join(SOURCE, plant.file) ? planted : stripped(path)
    const found = modules.get(path) ?? new SourceTextModule(text, { identifier: path })
    modules.set(path, found)
    return found
  }
  const entry = moduleAt(join(SOURCE, module))
  await entry.link((specifier, { identifier }) => moduleAt(join(dirname(identifier), specifier)))
  await entry.evaluate()
  return use(entry.namespace as Record<string, unknown>)
}

function plantedSource({ file, from, to, also }: Omit<Plant, 'name'>): string {
  let text = readFileSync(join(SOURCE, file), 'utf8')
  for (const change of also === undefined ? [{ from, to }] : [{ from, to }, also]) {
    if (text.split(change.from).length !== 2) throw new Error(`${file} does not hold '${change.from}' exactly once`)
    text = text.replace(change.from, () => change.to)
  }
  return text
}

const strippedByPath = new Map<string, string>()

/** Returns the file without its types. Each file is stripped once for all copies. */
function stripped(path: string): string {
  const text = strippedByPath.get(path) ?? stripTypeScriptTypes(readFileSync(path, 'utf8'))
  strippedByPath.set(path, text)
  return text
}
