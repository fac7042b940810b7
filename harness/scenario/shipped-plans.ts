/** The plans that come with ordeal. They are YAML files in the package, so that a user can read and copy them. */
import { readdirSync } from 'node:fs'
import { join, parse } from 'node:path'
import { packageRoot } from '../runtime/host/package-root.ts'

let shipped: ReadonlyMap<string, string> | undefined

/** Returns the file of each plan by its name, in alphabetical order. */
export function shippedPlans(): ReadonlyMap<string, string> {
  if (shipped !== undefined) return shipped
  const folder = join(packageRoot(), 'nemesis', 'plans')
  const files = readdirSync(folder).filter((file) => file.endsWith('.yaml'))
  shipped = new Map(files.sort().map((file) => [parse(file).name, join(folder, file)]))
  return shipped
}
