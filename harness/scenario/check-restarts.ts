/** Refuses a step `restart` whose version the run does not have, or whose settings no server would get. */
import { isDeepStrictEqual } from 'node:util'
import type { ContainerSystem } from '../contracts/container-system.ts'
import type { Settings } from '../contracts/options.ts'
import { optionsOfRun } from '../contracts/workload.ts'
import { UsageError } from '../core/errors.ts'
import { noSuchVersion, type ServerChange } from '../core/faults/server-change.ts'
import { nodeNames } from '../core/node-names.ts'
import type { Scenario } from '../core/scenario.ts'
import { resolveAll } from './configure.ts'
import type { ResolvedScenario } from './parts.ts'

/** Throws UsageError. */
export function checkRestart(
  { version, settings }: ServerChange,
  { scenario, system, workload }: ResolvedScenario,
): void {
  if (system.runtime !== 'containers') return
  if (version !== undefined && version !== scenario.version && version !== scenario.upgradeTo)
    throw noSuchVersion(version)
  const functions = Object.keys(workload.schema)
  const place = { isAttached: false, isRestart: true, functions }
  const changed = resolveAll(system, optionsOfRun(system, workload), { ...scenario.settings, ...settings }, place)
  const refusal = system.refuses?.({ ...scenario, settings: changed, functions })
  if (refusal !== undefined) throw new UsageError('NOT_TOGETHER', refusal.message, { hint: refusal.hint })
  for (const [name, value] of Object.entries(settings)) {
    const isNew = value !== scenario.settings[name]
    if (isNew && isDeepStrictEqual(serversOf(system, scenario, { [name]: value }), serversOf(system, scenario, {})))
      throw new UsageError('BAD_OPTION', `${name}=${value} does not change how a server of ${system.name} starts`, {
        hint: 'Give such a setting to the whole run, with --set.',
      })
  }
}

function serversOf(system: ContainerSystem, scenario: Scenario, more: Settings): unknown {
  const { roles, version, settings } = scenario
  const nodes = nodeNames(scenario.nodes).map((name, i) => ({ name, address: name, ...roles?.[i] }))
  const layout = { run: 'rehearsal', nodes, settings: { ...settings, ...more }, ...(version && { version }) }
  return nodes.map((node) => system.container(layout, node))
}
