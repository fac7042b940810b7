import { existsSync } from 'node:fs'
import { join, relative } from 'node:path'
import { PLAN_FILE } from '../run/store.ts'

/** Returns a path relative to the working directory if it lies inside it, and otherwise the path unchanged. */
export function displayPath(path: string): string {
  const short = relative(process.cwd(), path)
  return short === '' || short.startsWith('..') ? path : short
}

/** Returns the path to show for the plan that a run wrote, or an empty object if the folder has none. */
export function planPathIn(directory: string): { readonly planPath?: string } {
  const path = join(directory, PLAN_FILE)
  return existsSync(path) ? { planPath: displayPath(path) } : {}
}
