import { existsSync } from 'node:fs'

const NAMES = ['ordeal.config.ts', 'ordeal.config.mts', 'ordeal.config.js', 'ordeal.config.mjs']

/** Returns the name of the working folder's config file, if it has one. This check loads no schema and no plugin. */
export function configFile(): string | undefined {
  return NAMES.find((name) => existsSync(name))
}
