/** Decides whether a variant of a directed scenario can run on a system, and with which settings and how many nodes. */
import { cut } from '../../../nemesis/families/cut.ts'
import { optionsOfSystem } from '../../contracts/file-system.ts'
import { resolveSettings, type Settings } from '../../contracts/options.ts'
import type { DirectedScenario, ScenarioForm } from '../../contracts/script.ts'
import type { System } from '../../contracts/system.ts'
import { acceptsAnyFunction, unsupported, type Workload } from '../../contracts/workload.ts'
import { nodeNames } from '../../core/node-names.ts'
import { nodesWithClients } from '../../core/roles.ts'
import type { AttachedCluster } from '../../core/scenario.ts'
import { readsRaftLogs } from '../../run/attempt/attempt-clients.ts'
import { familiesOf } from '../../run/attempt/attempt-on-runtime.ts'
import { lacking, whyNotInjected } from '../../scenario/possible-families.ts'
import { workloadOn } from '../../workloads/index.ts'

export type Chosen = { readonly scenario: DirectedScenario; readonly form: ScenarioForm }

/** A system, with what the user has chosen about its cluster. */
export type FormSubject = {
  readonly system: System
  readonly settings: Settings
  /** The number of nodes, if `--nodes` or a compose file fixes it. */
  readonly nodes: number | undefined
  readonly attached: AttachedCluster | undefined
}

/** Why a scenario variant does not fit the user's options. `reason` completes a sentence that begins with the variant's name. */
export type Misfit = { readonly code: string; readonly reason: string; readonly hint: string }

/** This setting makes a system in containers route the messages between its nodes through a proxy. */
const PROXIED: Settings = { peers: 'proxied' }

/** Returns the reason why the system cannot run the scenario variant with any settings or number of nodes, or undefined if it can. */
export function whyNot({ system, attached }: FormSubject, { scenario, form }: Chosen): string | undefined {
  if (scenario.systems !== undefined && !scenario.systems.includes(system.name))
    return `it is about ${scenario.systems.join(', ')}`
  const missing = scenario.functions.filter((f) => !system.functions.includes(f) && !acceptsAnyFunction(system))
  if (missing.length > 0) return `its client has no ${missing.join(', ')}`
  if (system.followsLeader === true && form.by !== 'outside')
    return 'its client follows the leader, and a script calls the nodes that it chooses'
  const { workload: name } = scenario
  const workload = name === undefined ? { plainValues: false } : workloadOn(system, name)
  const background = backgroundWorkload(system, scenario)
  const { reason } = unsupported(background ?? { ...workload, schema: {} }, system) ?? {}
  if (reason !== undefined) return reason
  if (form.by === 'outside')
    return lacking(cut, system, defaultsOf(system)).length > 0
      ? 'ordeal cannot cut the links between its nodes'
      : undefined
  const needsLogs = readsRaftLogs(scenario, background?.name)
  if (system.runtime === 'sim') {
    const isBlackBox =
      form.by !== 'messages' && !needsLogs && (background !== undefined || scenario.facts === undefined)
    return system.raft === undefined && !isBlackBox ? 'nothing understands its messages' : undefined
  }
  if (attached !== undefined && (needsLogs || form.by === 'messages'))
    return 'ordeal controls neither the timers nor the messages of a compose project'
  if (attached !== undefined && scenario.guarantee !== undefined && system.raftLog === undefined)
    return 'its log cannot be read'
  if (form.by === 'messages' && system.startPeerProxy === undefined) return 'nothing understands its messages'
  return needsLogs && system.raftLog === undefined ? 'its log cannot be read' : undefined
}

function defaultsOf(system: System): Settings {
  return resolveSettings(optionsOfSystem(system), {})
}

export function misfitOf(tested: FormSubject, chosen: Chosen): Misfit | undefined {
  const { system, settings, attached } = tested
  const { scenario, form } = chosen
  const against = Object.entries(neededBy(system, form)).find(([name, value]) => (settings[name] ?? value) !== value)
  if (against !== undefined)
    return {
      code: 'SETTING_NEEDED',
      reason: `needs ${against.join('=')}, not ${settings[against[0]]}`,
      hint: 'Leave out that setting, or name another form.',
    }
  if (form.asksFormerLeader && system.followsLeader)
    return {
      code: 'NOT_ON_SYSTEM',
      reason: 'must ask a deposed leader, but the client follows the leader',
      hint: 'Use a client that calls only its own node.',
    }
  const nodes = nodesFor(tested, form)
  const members = nodesWithClients(nodeNames(nodes), system.roles).length
  if (form.by === 'outside' ? members < form.nodes : nodes !== form.nodes && members !== form.nodes) {
    const counted = members === nodes ? 'nodes' : 'nodes that clients call'
    const hint =
      attached === undefined
        ? 'Change --nodes, or the nodes of the definition.'
        : 'Add services or replicas. If --port names a service, clients call only that one, so give just the number.'
    return { code: 'NODE_COUNT', reason: `needs ${form.nodes} ${counted}, but the cluster has ${members}`, hint }
  }
  if (form.hasFixedSize && members !== form.nodes) {
    const reason = `needs exactly ${form.nodes} nodes, but the cluster has ${members}`
    return { code: 'NODE_COUNT', reason, hint: 'Run it on a smaller cluster.' }
  }
  if (attached === undefined) return undefined
  const refused = familiesOf(scenario, form.name).find(
    (family) =>
      whyNotInjected(family, system, { settings: { ...defaultsOf(system), ...settings }, attached }).length > 0,
  )
  const reason = refused && `needs the fault '${refused.type}', which this compose project cannot get`
  const hint = 'docs/generated/clusters.md says which faults work on which kind of cluster.'
  return reason === undefined ? undefined : { code: 'NOT_ON_SYSTEM', reason, hint }
}

/** Returns the size of the cluster. A black-box scenario names only a minimum, so it takes the size that the system needs. */
export function nodesFor({ system, nodes }: FormSubject, form: ScenarioForm): number {
  if (form.by !== 'outside') return nodes ?? form.nodes
  return nodes ?? system.roles?.length ?? Math.min(Math.max(form.nodes, system.nodes.min), system.nodes.max)
}

export function neededBy(system: System, form: ScenarioForm): Settings {
  const isProxied = form.by === 'messages' && system.runtime === 'containers'
  return { ...form.settings, ...(isProxied ? PROXIED : {}) }
}

export function backgroundWorkload(system: System, { load }: DirectedScenario): Workload | undefined {
  return load === undefined ? undefined : workloadOn(system, typeof load === 'string' ? load : load.workload)
}
