/** Builds the command that repeats a run with the safe values of the settings that its result blames. */
import { defaultsOf } from '../harness/contracts/declared-by.ts'
import { impliedBy } from '../harness/contracts/settings-in-force.ts'
import type { System } from '../harness/contracts/system.ts'
import { assignmentsOf, partOf } from '../harness/core/configuration.ts'
import { flagsText, quoted } from '../harness/core/replay-command.ts'
import type { PromiseRow } from '../harness/core/results/declared.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { serverCount } from '../harness/core/roles.ts'
import type { Scenario } from '../harness/core/scenario.ts'
import { WORKLOADS } from '../harness/workloads/index.ts'
import { shippedSystem } from '../systems/lookup.ts'

type Repeated = Pick<RunRecord, 'scenario' | 'replay'>

/**
 * Returns `ordeal run FOLDER --set KEY=VALUE`, or undefined if no command can make all of these changes. A folder that this machine
 * wrote needs no `--trust-plugins`.
 */
export function safeRerunCommand(
  record: Repeated,
  folder: string | undefined,
  blamed: readonly PromiseRow[],
): string | undefined {
  const { scenario } = record
  const system = shippedSystem(scenario.system)
  // No option removes a key, but the row may have a value that is as good, such as a limit that no run reaches.
  const advice = blamed.flatMap(({ instead, removes, exposedBy }) => exposedBy?.safeValue ?? removes ?? instead ?? [])
  const pairs = [...new Set(advice)].map((each) => /^([\w.-]+)=(\S+)$/.exec(each)?.slice(1) ?? [])
  const set: Scenario['settings'] = Object.fromEntries(pairs)
  const names = Object.keys(set)
  if (folder === undefined || names.length === 0 || names.length < pairs.length) return undefined
  if (!isRepeatable(record, system) || !names.every((name) => canSet(name, scenario, system))) return undefined
  if (system !== undefined && refuses(system, scenario, set)) return undefined
  const flags = flagsText({ set: assignmentsOf(set) })
  return `ordeal run ${quoted(folder || '.')} ${flags}`
}

/** A folder lacks a system that a program gave as an object, and the secrets that were spelled out in a command. */
function isRepeatable({ scenario, replay }: Repeated, shipped: System | undefined): boolean {
  const hasSystem = (shipped ?? scenario.plugins ?? scenario.attached?.client) !== undefined
  return replay.startsWith('ordeal run ') && hasSystem && !JSON.stringify(scenario).includes('{secret:ORDEAL_')
}

/** The user's own servers and clients keep their configuration. */
function canSet(name: string, { settings, attached, producers, app }: Scenario, system: System | undefined): boolean {
  const part = partOf(name)
  const clientSettings = system?.runtime === 'containers' ? system.producers?.clientSettings : undefined
  if (attached && (part === 'server' || system?.configuration?.ofServers.includes(name))) return false
  if ((producers ?? app) && (part === 'client' || clientSettings?.includes(name))) return false
  return name in settings || (part !== undefined && system?.configuration?.parts[part] !== undefined)
}

/** A safe value may need another one, as Kafka's idempotence needs acks=all. */
function refuses(system: System, scenario: Scenario, set: Scenario['settings']): boolean {
  const implied = impliedBy(system.configuration?.aliases ?? [], set).flatMap(({ alias, value }) =>
    value === undefined ? [] : [[alias.setting, value]],
  )
  // The record of an earlier release lacks the settings that came later.
  const settings = { ...defaultsOf({ system }), ...scenario.settings, ...set, ...Object.fromEntries(implied) }
  const functions = Object.keys(WORKLOADS.find(({ name }) => name === scenario.workload)?.schema ?? {})
  return system.refuses?.({ ...scenario, nodes: serverCount(scenario), settings, functions }) !== undefined
}
