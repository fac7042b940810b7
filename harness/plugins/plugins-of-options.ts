/**
 * Loads the plugins that a command's options name. `--system ./mine.ts` is short for `--plugin ./mine.ts --system
 * NAME`.
 */
import { existsSync } from 'node:fs'
import { systemNamed } from '../../systems/lookup.ts'
import type { System } from '../contracts/system.ts'
import { UsageError } from '../core/errors.ts'
import { quoted } from '../core/replay-command.ts'
import { readConfig } from './config.ts'
import { fileWithWord, isPluginPath } from './import-plugin.ts'
import { type LoadedPlugin, loadPlugins, refuseNamesakes, systemsOf } from './load-plugins.ts'
import { isPlanFile } from './plan-file.ts'

export type SystemOptions = {
  readonly system?: string
  /** The user's systems for this run, given as objects or in plugins. They take precedence over other systems of the same name. */
  readonly ownSystems?: readonly System[]
}

/** Returns the system of this name among a run's own, or else among the registered ones. Throws as `systemNamed` does. */
export function systemAmong(ownSystems: readonly System[] | undefined, name: string): System {
  return ownSystems?.find((system) => system.name === name) ?? systemNamed(name)
}

export type PluginOptions = SystemOptions & {
  readonly plugin?: readonly string[]
  readonly workload?: string
}

/**
 * Loads the plugins of the options and of the folder's config. Returns them, and the options with names in place of
 * paths. Rejects with the errors of `loadPlugins`.
 */
export async function loadNamed<Options extends PluginOptions>(
  options: Options,
): Promise<{ readonly options: Options & SystemOptions; readonly plugins: readonly LoadedPlugin[] }> {
  const { plugins: configured = [] } = await readConfig()
  const paths = [options.system, options.workload].filter((word) => word !== undefined && isPluginPath(word))
  const all = [...configured, ...(options.plugin ?? []), ...(paths as readonly string[])]
  if (all.length === 0) return { options, plugins: [] }
  const plugins = await loadPlugins(all)
  const ownSystems = [...(options.ownSystems ?? []), ...systemsOf(plugins)]
  refuseNamesakes(ownSystems, 'the option system')
  const nameIn = (kind: 'systems' | 'workloads', word: string | undefined) => {
    const plugin = plugins.find(({ from }) => from === word)
    if (plugin === undefined) return word
    const [name, ...others] = kind === 'systems' ? plugin.systems.map((system) => system.name) : plugin.workloads
    if (name !== undefined && others.length === 0) return name
    const count = name === undefined ? 'no' : 'several'
    throw new UsageError('PLUGIN_NAMES', `${plugin.from} holds ${count} ${kind}`, {
      hint: `To name one of several: --plugin ${plugin.from} --${kind.slice(0, -1)} ${name ?? 'NAME'}`,
    })
  }
  const [system, workload] = [nameIn('systems', options.system), nameIn('workloads', options.workload)]
  return {
    options: {
      ...options,
      ...(system !== undefined && { system }),
      ...(workload !== undefined && { workload }),
      ...(ownSystems.length > 0 && { ownSystems }),
      plugin: plugins.map(({ from }) => from),
    },
    plugins,
  }
}

/** Loads the comma-separated names and files in `--system`. Returns the names of the systems, and the remaining options. */
export async function loadNamedSystems<Options extends PluginOptions>({
  system,
  ...typed
}: Options): Promise<{ readonly systems: readonly string[]; readonly options: Omit<Options, 'system'> }> {
  if (system === undefined) return { systems: [], options: typed }
  // The path of a single file may have a comma in it.
  const listed = system.split(',').flatMap((word) => word.trim() || [])
  const words = existsSync(system) || listed.length === 0 ? [system] : listed
  const plugin = [...(typed.plugin ?? []), ...words.filter(isPluginPath)]
  const systems = new Set<string>()
  for (const word of words) systems.add((await loadNamed({ plugin, system: word })).options.system)
  return { systems: [...systems], options: { ...typed, plugin } }
}

/**
 * Loads the plugins for `ordeal guarantees`, and expands its arguments to names of directed scenarios. './mine.ts'
 * stands for all scenarios in the file, and './mine.ts:FORM' for one form of each.
 */
export async function loadNamedScripts<Options extends PluginOptions>(
  args: readonly string[],
  typed: Options,
): Promise<{ readonly names: readonly string[]; readonly options: Options }> {
  const data = args.find(isPlanFile)
  if (data !== undefined)
    throw new UsageError('PLUGIN_NAMES', `${data} is a YAML or JSON file, but a scenario is a script`, {
      hint: `Run a plan of faults with \`ordeal run --nemesis ${quoted(data)}\`, and a suite with \`ordeal suite ${quoted(data)}\`.`,
    })
  const files = args.flatMap((word) => fileWithWord(word)?.from ?? [])
  const { options, plugins } = await loadNamed({ ...typed, plugin: [...(typed.plugin ?? []), ...files] })
  const names = args.flatMap((word) => {
    const file = fileWithWord(word)
    if (file === undefined) return [word]
    const { scenarios = [] } = plugins.find(({ from }) => from === file.from) ?? {}
    if (scenarios.length === 0) throw new UsageError('PLUGIN_NAMES', `${file.from} holds no scenario`)
    return scenarios.map((name) => (file.word === undefined ? name : `${name}:${file.word}`))
  })
  return { names, options }
}
