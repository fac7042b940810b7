import { existsSync } from 'node:fs'
import { HISTORY_FILE, storedKind } from '../run/store/store.ts'

const NAMES = ['ordeal.config.ts', 'ordeal.config.mts', 'ordeal.config.js', 'ordeal.config.mjs']

/** Returns the name of the working folder's config file, if it has one. This check loads no schema and no plugin. */
export function configFile(): string | undefined {
  // No run writes a config, so one in a stored folder came with that folder, from anybody.
  if (existsSync(HISTORY_FILE) && storedKind('.') !== undefined) return undefined
  return NAMES.find((name) => existsSync(name))
}
