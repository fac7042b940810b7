/**
 * Finds a system by its name. A run needs one system, so this loads only systems/NAME/system.ts if that defines it. For any other
 * name it loads the whole registry, which is index.ts.
 */
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { fileURLToPath } from 'node:url'
import type { System } from '../harness/contracts/system.ts'
import { entryPoint } from '../harness/core/entry-points.ts'
import { PluginError } from '../harness/core/errors.ts'
import { unknownName } from '../harness/core/nearest.ts'

/** `all` also has the systems of plugins. */
type Candidates = { readonly shipped: readonly System[]; readonly all: readonly System[] }

let registry: Candidates | undefined

/** The registry calls this once it is loaded. Plugins add their systems to the list that it returns. */
export function register(shipped: readonly System[]): readonly System[] {
  registry = { shipped, all: [...shipped] }
  return registry.all
}

export function shippedSystem(name: string): System | undefined {
  return candidatesFor(name).shipped.find((system) => system.name === name)
}

export function isShipped(name: string): boolean {
  return shippedSystem(name) !== undefined
}

/** Finds the system that stored data names. Returns undefined if its plugin is not loaded, or if several systems have the name. */
export function knownSystem(name: string): System | undefined {
  const [system, other] = candidatesFor(name).all.filter((candidate) => candidate.name === name)
  return other === undefined ? system : undefined
}

/** Finds a system by name. Throws UsageError UNKNOWN_SYSTEM, which lists the valid names, or PluginError PLUGIN_TWICE. */
export function systemNamed(name: string, systems: readonly System[] = candidatesFor(name).all): System {
  const [system, other] = systems.filter((candidate) => candidate.name === name)
  if (other !== undefined)
    throw new PluginError(
      'PLUGIN_TWICE',
      `several systems named '${name}' are loaded, so the name does not say which is meant`,
      {
        hint: 'Give the file or the object of the system in place of its name, or rename one.',
      },
    )
  if (system !== undefined) return system
  const valid = [...new Set(systems.map((candidate) => candidate.name))]
  throw unknownName('UNKNOWN_SYSTEM', 'system', name, valid)
}

function candidatesFor(name: string): Candidates {
  if (registry !== undefined) return registry
  const alone = systemInFolder(name)
  if (alone !== undefined) return { shipped: [alone], all: [alone] }
  const { SHIPPED_SYSTEMS, SYSTEMS } = load(entryPoint('systems/index'))
  return { shipped: SHIPPED_SYSTEMS, all: SYSTEMS } as Candidates
}

function systemInFolder(name: string): System | undefined {
  if (!/^[a-z][a-z-]*$/.test(name)) return undefined
  const file = entryPoint(`systems/${name}/system`)
  const exported = existsSync(file) ? (Object.values(load(file)) as System[]) : []
  return exported.find((each) => each.name === name && 'runtime' in each)
}

/** The callers cannot wait, and `require` gives them the same module as `import` would. */
function load(file: URL): { readonly [name: string]: unknown } {
  return createRequire(file)(fileURLToPath(file))
}
