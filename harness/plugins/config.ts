/** Reads a folder's optional `ordeal.config.ts`, which lists the plugins that every command in that folder loads. */

import { existsSync } from 'node:fs'
import * as v from 'valibot'
import { PluginError, UsageError } from '../core/errors.ts'
import { configFile } from './config-file.ts'
import { importPlugin, isPluginPath } from './import-plugin.ts'

export type Config = {
  /** The plugins to load, as for `--plugin`: files relative to the folder, or packages. */
  readonly plugins?: readonly string[]
}

const schema = v.strictObject({ plugins: v.optional(v.array(v.pipe(v.string(), v.minLength(1)))) })

/** Returns the config unchanged. It exists so that editors know the config's type. */
export function defineConfig(config: Config): Config {
  return config
}

/**
 * Reads the working folder's config, which is empty if there is no file. Rejects with PluginError CONFIG_SHAPE or an
 * error of `importPlugin`.
 */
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
