/**
 * Adds a user's systems, workloads, checkers, models, fault families and directed scenarios to the registries, for
 * `--system ./mine.ts`, `--workload ./mine.ts` and `--plugin ./mine.ts`. A file's default export is one such part or an
 * array of them. Each part is validated before anything starts.
 */

import { resolve } from 'node:path'
import type { System } from '../contracts/system.ts'
import { UsageError } from '../core/errors.ts'
import type { AddedParts } from './add-parts.ts'
import { readCopy } from './code-secrets.ts'
import { importPlugin, isPluginPath, type UserCode } from './import-plugin.ts'
import { nameTaken } from './shape.ts'

export type LoadedPlugin = UserCode & AddedParts

/** The plugins that are loading or loaded. Each stays registered for the life of the process. */
const loaded = new Map<string, Promise<LoadedPlugin>>()

/**
 * Loads each plugin once. `kept` maps a path to a stored copy to load in its place. Rejects with an error of
 * `importPlugin`, with PluginError PLUGIN_SHAPE (which names the field) or PLUGIN_TWICE (if a name is taken), or with
 * UsageError PLUGIN_CHANGED if different code was already loaded for the same path.
 */
export async function loadPlugins(
  paths: readonly string[],
  kept: ReadonlyMap<string, string> = new Map(),
): Promise<readonly LoadedPlugin[]> {
  const plugins: LoadedPlugin[] = []
  for (const from of new Set(paths)) {
    // Resolve the path, so that './mine.ts' and 'mine.ts' count as one plugin.
    const file = isPluginPath(from) ? resolve(from) : from
    const known = loaded.get(file)
    const loading = known ?? load(from, kept.get(from))
    loaded.set(file, loading)
    loading.catch(() => loaded.delete(file)) // A missing file may be there at the next call.
    const plugin = await loading
    if (known !== undefined) refuseOtherCode(plugin, kept.get(from))
    plugins.push({ ...plugin, from })
    refuseNamesakes(systemsOf(plugins), from)
  }
  return plugins
}

export function systemsOf(plugins: readonly LoadedPlugin[]): readonly System[] {
  return plugins.flatMap(({ systems }) => systems)
}

/** Throws PluginError PLUGIN_TWICE if two systems of one run share a name, because a stored run identifies systems by name. */
export function refuseNamesakes(systems: readonly System[], from: string): void {
  const second = systems.find((system) => systems.some((other) => other !== system && other.name === system.name))
  if (second !== undefined) throw nameTaken(from, 'system', second.name)
}

/**
 * Throws if the stored copy at `at` differs from the plugin file that is already loaded under the same path. Two stored
 * runs may hold different versions of a plugin, but a process loads each path only once.
 */
function refuseOtherCode({ from, files: [main] }: LoadedPlugin, at: string | undefined): void {
  if (at === undefined || main === undefined || readCopy(at, from) === main.text) return
  throw new UsageError('PLUGIN_CHANGED', `two of the runs were made with different versions of ${from}`, {
    hint: 'Run them one at a time.',
  })
}

async function load(from: string, at: string | undefined): Promise<LoadedPlugin> {
  const { exported, files } = await importPlugin(from, at)
  // This loads every registry, which a run without plugins does not need.
  const { addParts } = await import('./add-parts.ts')
  return { from, files, ...addParts(Array.isArray(exported) ? exported : [exported], from) }
}
