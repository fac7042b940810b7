/**
 * Checks that this version of ordeal can run a scenario. The same checks apply to a scenario made from options and to
 * one read from a file, which another version or an editor may have written.
 */

import { isDeepStrictEqual } from 'node:util'
import { watchOf } from '../../checkers/compose.ts'
import { checkerNamed, modelNamed } from '../../checkers/index.ts'
import { faultFamily, isUsersFamily, targetOf } from '../../nemesis/index.ts'
import { resolveTarget } from '../../nemesis/targets.ts'
import { chosenFileSystem, FILE_SYSTEM } from '../contracts/file-system.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import { requireVersion } from '../contracts/require-version.ts'
import type { System } from '../contracts/system.ts'
import type { Combination } from '../contracts/system-facts.ts'
import { sparedBy, WHY_SPARED } from '../contracts/takes-out.ts'
import { optionsOfRun, unsupported, workloadFor } from '../contracts/workload.ts'
import { UsageError } from '../core/errors.ts'
import { EVENTUALLY } from '../core/eventually.ts'
import { LIMIT_OPTIONS } from '../core/node-limits.ts'
import { nodeNames, nodesOfScenario } from '../core/node-names.ts'
import { SHORTEST_OUTAGE_NS, showsOutages } from '../core/outages/requests.ts'
import { isOwnCode } from '../core/own-code.ts'
import type { FaultPlan } from '../core/plan/step.ts'
import { Random } from '../core/random.ts'
import type { Schedule } from '../core/results/record.ts'
import { namesIn, nodesNamed, nodesWithClients, type Roles, serverCount } from '../core/roles.ts'
import type { Scenario } from '../core/scenario.ts'
import { factsOfRun } from '../run/judge/run-facts.ts'
import { scheduleOf } from '../run/schedule-of.ts'
import { WORKLOADS } from '../workloads/index.ts'
import { leaderFactsIn, rehearsePlans, requireTimeFor } from './check-plans.ts'
import { checkUpgrade } from './check-upgrade.ts'
import { checkClients, withClientRecovery } from './client-options.ts'
import { resolveAll } from './configure.ts'
import { retirementOf } from './long-run.ts'
import type { Parts, ResolvedScenario } from './parts.ts'
import { wasRunning } from './possible-families.ts'
import { checkService } from './service-options.ts'

/**
 * Returns the scenario with all settings filled in, since a stored one lacks those that later releases added. `plans` holds the
 * scenario's plans. Throws UsageError for the first value that is unknown, out of range or in conflict with another.
 */
export function checkScenario(given: Scenario, parts: Parts, plans: readonly FaultPlan[] = []): Scenario {
  const { system, workload } = parts
  if (isOwnCode(given))
    throw new UsageError('BAD_OPTION', `ordeal cannot run '${given.workload}', because your own code was the client`, {
      hint: "Run your test again. To repeat its faults with ordeal's clients, give its plan.yaml to --nemesis.",
    })
  if (given.skippedFaults !== undefined && plans.length === 0)
    throw new UsageError('BAD_OPTION', '--skip-fault names a line of a plan, but this run has no plan', {
      hint: 'Give the plan with --nemesis, or leave out --skip-fault.',
    })
  const scenario = withClientRecovery(withAllSettings(given, parts))
  const run = { ...parts, scenario }
  // The upper limit is about the clusters that ordeal can configure, so it does not apply to the user's own.
  if (scenario.attached === undefined || scenario.nodes < system.nodes.min) checkNodeCount(system, scenario.nodes)
  checkService(run, plans)
  checkRoles(scenario, system)
  checkVersion(scenario, system)
  checkFileSystem(scenario, system)
  const drawn = drawnFamilies(run)
  const rehearsed = rehearsePlans(run, plans)
  requireTimeFor(scenario, rehearsed)
  checkUpgrade(scenario, system, [...drawn, ...rehearsed.families], rehearsed.mishaps)
  checkStandIn(scenario)
  checkWorkload(run)
  retirementOf(run, [...drawn, ...rehearsed.families])
  checkClients(run, leaderFactsIn(run).hasHolders)
  const functions = Object.keys(workloadFor(workload, system).schema)
  checkCombination(system, { ...scenario, functions })
  checkConcurrency(scenario, workload.minWorkersPerNode?.(functions) ?? 0)
  // The schedule is drawn only to raise its errors early, before a folder is created and a cluster is started.
  tryOwnFamilies(drawSchedule(run, drawn), drawn.filter(isUsersFamily), nodeNames(scenario.nodes))
  return scenario
}

/** A stored scenario lacks the settings that a later release added, and those that its user deleted. They get their defaults. */
export function withAllSettings(given: Scenario, { system, workload }: Parts): Scenario {
  const place = { isAttached: given.attached !== undefined, functions: Object.keys(workload.schema) }
  return { ...given, settings: resolveAll(system, optionsOfRun(system, workload), given.settings, place) }
}

export function checkNodeCount({ name, nodes: { min, max } }: System, got: number): void {
  if (got >= min && got <= max) return
  throw new UsageError('NODE_COUNT', `${name} runs on ${min} to ${max} nodes, not on ${got}`, {
    facts: { min, max, got },
  })
}

export function checkFileSystem({ attached, settings }: Pick<Scenario, 'attached' | 'settings'>, system: System): void {
  if (!wasRunning(attached) || chosenFileSystem(system, settings) === undefined) return
  throw new UsageError('NOT_TOGETHER', 'ordeal holds the data only of containers that it starts', {
    hint: `Leave out the setting ${FILE_SYSTEM}, or let ordeal start the nodes. --image takes your own image.`,
  })
}

function checkConcurrency({ concurrency, nodes, roles, workload }: Scenario, perNode: number): void {
  const needed = perNode * nodesWithClients(nodeNames(nodes), roles).length
  if (concurrency >= needed) return
  throw new UsageError(
    'BAD_OPTION',
    `the workload '${workload}' needs ${needed} clients to ask every node, not ${concurrency}`,
    {
      hint: 'Leave out --concurrency.',
    },
  )
}

/**
 * Throws UsageError ROLES if the scenario's node roles (such as store and worker) differ from the system's. A stored
 * scenario may come from an older definition of the system.
 */
function checkRoles({ roles, attached }: Scenario, system: System): void {
  if (attached !== undefined || isDeepStrictEqual(roles, system.roles)) return
  throw new UsageError('ROLES', `the nodes of ${system.name} have other roles than those of the scenario`, {
    hint: 'The definition was changed since. Start a run from options.',
  })
}

/**
 * Throws UsageError SIMULATED if a simulated system is given a version, an image or limits. Throws UNKNOWN_VERSION for
 * a version that ordeal can neither build nor ask the vendor for.
 */
export function checkVersion(
  { version, image, limits }: Pick<Scenario, 'version' | 'image' | 'limits'>,
  system: System,
): void {
  if (system.runtime === 'sim') {
    if (limits !== undefined)
      throw new UsageError('SIMULATED', `${system.name} is simulated: its nodes use no memory, processes or logs`, {
        hint: `Leave out ${Object.values(LIMIT_OPTIONS).join(', ')}.`,
      })
    if (version === undefined && image === undefined) return
    const option = version === undefined ? 'image' : 'version'
    throw new UsageError('SIMULATED', `${system.name} is simulated: it has no ${option}`, {
      hint: `Leave out --${option}.`,
    })
  }
  if (version !== undefined && image === undefined) requireVersion(system, version)
}

function checkStandIn({ attached, workload }: Scenario): void {
  if (attached?.standIn === undefined) return
  if (workload !== EVENTUALLY)
    throw new UsageError('NOT_TOGETHER', `the stand-in for EventBridge needs the workload ${EVENTUALLY}`, {
      hint: `Use --workload ${EVENTUALLY}. The workload '${workload}' would take a message that is still on its way for a lost one.`,
    })
  if (attached.before !== undefined || attached.client === undefined)
    throw new UsageError('NOT_TOGETHER', "--before and a plugin's client keep your credentials, and could reach AWS", {
      hint: 'With the stand-in for EventBridge, use --client, and set things up in a job of the compose file.',
    })
}

function checkWorkload(run: ResolvedScenario): void {
  const { scenario, system, workload } = run
  const refusal = unsupported(workload, system)
  if (refusal !== undefined)
    throw new UsageError(
      'WORKLOAD_UNSUPPORTED',
      `${system.name} cannot run the workload '${workload.name}': ${refusal.reason}`,
      {
        hint: `Workloads that run there: ${workloadsOf(system).join(', ')}`,
        facts: { missing: refusal.missing, functions: system.functions },
      },
    )
  // Look up the workload's checkers and model now, so that an unknown name in a plugin is reported before the run.
  for (const checker of workload.checkers) checkerNamed(checker)
  if (workload.model !== undefined) modelNamed(workload.model)
  if (scenario.maxOutageMs !== undefined && !showsOutages(Object.keys(workload.schema)))
    throw new UsageError(
      'BAD_OPTION',
      `--max-outage cannot judge '${workload.name}', in which nodes answer without a leader too`,
      {
        hint: 'Leave it out. The report of an election gives the time without a leader.',
      },
    )
  if (scenario.probes && workload.probes === undefined)
    throw new UsageError('BAD_OPTION', `the workload '${workload.name}' has no probes`, { hint: 'Leave out --probes.' })
  if ((scenario.maxOutageMs ?? Infinity) * 1e6 < SHORTEST_OUTAGE_NS)
    throw new UsageError(
      'BAD_OPTION',
      `--max-outage must be at least ${SHORTEST_OUTAGE_NS / 1e6}ms, since no shorter outage is measured`,
    )
  if (scenario.stopOnViolation === true && watchOf(workload.checkers, factsOfRun(run)) === undefined)
    throw new UsageError('NOT_WATCHED', `the workload '${workload.name}' is judged only when the run is over`, {
      hint: 'Leave out --stop-on-violation, or take a workload that is held against a model, such as register.',
    })
}

function workloadsOf(system: System): readonly string[] {
  return WORKLOADS.filter((workload) => unsupported(workload, system) === undefined).map(({ name }) => name)
}

/** Throws UsageError NOT_TOGETHER if the system does not support this combination of choices. */
export function checkCombination(
  system: System,
  combination: Combination & { readonly roles?: Roles | undefined },
): void {
  const { nodes, roles } = combination
  const refusal = system.refuses?.({ ...combination, ...(nodes && { nodes: serverCount({ nodes, roles }) }) })
  if (refusal !== undefined) throw new UsageError('NOT_TOGETHER', refusal.message, { hint: refusal.hint })
}

/** Draws the scenario's random faults as the real run would, but only from the given fault families. */
export function drawSchedule(run: ResolvedScenario, families: readonly FaultFamily[]): Schedule {
  const { scenario, system } = run
  const nemeses = scenario.nemeses.flatMap(({ family: type, target, role = target }) => {
    const family = families.find((each) => each.type === type)
    if (family === undefined) return []
    if (role !== undefined) refuseStandIn(scenario, family, role)
    return { family: type, ...(role !== undefined && targetOf(family, role, namesIn(scenario))) }
  })
  const runtime = { kind: system.runtime, hasLeader: leaderFactsIn(run).hasLeader }
  return scheduleOf({ scenario: { ...scenario, nemeses }, system, workload: run.workload, families, runtime })
}

function refuseStandIn(scenario: Scenario, family: FaultFamily, role: string): void {
  const [nodes, { roles }] = [nodesOfScenario(scenario), scenario]
  const spared = sparedBy(family, nodes, roles)
  if (nodesNamed(nodes, roles, role).some((node) => spared.includes(node)))
    throw new UsageError('IMPOSSIBLE_FAULT', `${family.type} cannot hit ${role}, the stand-in for EventBridge`, {
      hint: WHY_SPARED,
    })
}

/**
 * Dry-runs `apply`, `verify` and `heal` of each user-defined fault family, once for each kind of target in the
 * schedule, such as the leader. A bug in them then throws PluginError before the run starts.
 */
function tryOwnFamilies(schedule: Schedule, own: readonly FaultFamily[], nodes: readonly string[]): void {
  const tried = new Set<string>()
  for (const { id, fault } of schedule) {
    const family = own.find(({ type }) => type === fault.type)
    const hit = resolveTarget(fault.target, nodes, nodes[0], Random.stream(id, 'try'))
    const name = `${fault.type} ${fault.target}`
    if (family === undefined || hit === undefined || tried.has(name)) continue
    tried.add(name)
    const applied = { id, fault, hit, nodes }
    family.apply(applied)
    family.verify(applied)
    family.heal(applied)
  }
}

/** Returns the families of the run's random faults. */
export function drawnFamilies({ scenario, families }: ResolvedScenario): readonly FaultFamily[] {
  return scenario.nemeses.map(({ family }) => faultFamily(family, families))
}
