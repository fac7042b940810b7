/** The optional `ordeal.config.ts` of a folder: plugins whose names its commands then know. */

import { existsSync } from 'node:fs'
import * as v from 'valibot'
import { PluginError, UsageError } from '../core/errors.ts'
import { configFile } from './config-file.ts'
import { importPlugin, isPluginPath } from './import-plugin.ts'

export type Config = {
  /** Files or packages, relative to the folder, as for `--plugin`. */
  readonly plugins?: readonly string[]
}

const schema = v.strictObject({ plugins: v.optional(v.array(v.pipe(v.string(), v.minLength(1)))) })

/** Gives an editor the type of a config. */
export function defineConfig(config: Config): Config {
  return config
}

/** Of the working folder; empty where there is none. Rejects with PluginError CONFIG_SHAPE, and as importPlugin does. */
export async function readConfig(): Promise<Config> {
  const file = configFile()
  if (file === undefined) return {}
  const { exported } = await importPlugin(file)
  const result = v.safeParse(schema, exported)
  if (result.success) {
    const missing = result.output.plugins?.find((path) => isPluginPath(path) && !existsSync(path))
    if (missing === undefined) return exported as Config
    throw new UsageError('PLUGIN_MISSING', `${file} names ${missing}, and there is no such file`)
  }
  const [issue] = result.issues
  throw new PluginError('CONFIG_SHAPE', `${file}: ${v.getDotPath(issue) ?? 'its default export'}: ${issue.message}`, {
    hint: "export default defineConfig({ plugins: ['./mykv.ts'] })",
  })
}
