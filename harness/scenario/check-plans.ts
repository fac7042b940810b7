/** Rehearses the plans of a scenario, and refuses what could never work on its cluster, before that cluster starts. */
import { disk } from '../../nemesis/families/disk.ts'
import { hold } from '../../nemesis/families/hold.ts'
import { familyOn, whyNotSimulated } from '../../nemesis/families/real-files.ts'
import { faultFamily, isUsersFamily, PLAN_FAMILIES } from '../../nemesis/index.ts'
import { Mistake } from '../../nemesis/interpreter/mistake.ts'
import { rehearse } from '../../nemesis/interpreter/rehearse.ts'
import { infersLeader } from '../contracts/infers-leader.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import { isPlan } from '../contracts/plan.ts'
import type { Rehearsal } from '../contracts/rehearsal.ts'
import { workloadFor } from '../contracts/workload.ts'
import { DEFAULTS } from '../core/defaults.ts'
import { formatDurationMs } from '../core/duration.ts'
import { UsageError } from '../core/errors.ts'
import { dependsOnLeader } from '../core/faults/fault.ts'
import type { MishapStep } from '../core/faults/mishaps.ts'
import { unknownName } from '../core/nearest.ts'
import { nodesOfScenario } from '../core/node-names.ts'
import { duration } from '../core/option-values.ts'
import { planMistake } from '../core/plan/mistake.ts'
import { type FaultPlan, SETTLE_NS, type Trigger } from '../core/plan/step.ts'
import { placeText, triggerText } from '../core/plan/text.ts'
import type { StepRecord } from '../core/results/step-record.ts'
import type { Scenario } from '../core/scenario.ts'
import { instancesOf } from '../core/service.ts'
import { familyOfPlan } from '../plugins/load-nemeses.ts'
import { leaderFactsOf } from '../run/judge/election-of.ts'
import { whyNotWatched } from '../runtime/watchable.ts'
import { withAimedDrawn } from './aimed-nemesis.ts'
import { checkCrashPoints } from './check-crash-points.ts'
import { noteMishaps } from './mishap-steps.ts'
import type { Parts, ResolvedScenario } from './parts.ts'
import { withCodeRead } from './plan-code.ts'
import { whyNotInjected } from './possible-families.ts'
import { unrehearsedFamilies, unrehearsedTriggers } from './unrehearsed-steps.ts'

export type Rehearsed = Omit<Rehearsal, 'families'> & {
  readonly families: readonly FaultFamily[]
  /** The fault plans to run. `--nemesis aimed` (random faults triggered by events) is expanded here for the system and seed. */
  readonly plans: readonly FaultPlan[]
  readonly mishaps: readonly MishapStep[]
}

const IMPOSSIBLE_HINT = 'Take another fault for this step. `ordeal list nemeses` shows them all.'
const NO_PLANS: Rehearsed = {
  plans: [],
  mishaps: [],
  steps: [],
  families: [],
  triggers: [],
  lengthNs: 0,
  isEndless: false,
}

/** Says whether faults can target a leader. The store may have none, so one guessed from traffic counts only if a random fault needs it. */
export function leaderFactsIn(run: ResolvedScenario): ReturnType<typeof leaderFactsOf> {
  const { system, scenario } = run
  const isInferred = infersLeader(system, scenario) && scenario.nemeses.some(dependsOnLeader)
  return leaderFactsOf(run, system.leader !== undefined || isInferred)
}

/** Returns true if the fault plans need a known leader, which shows in their dry run failing without one. */
export function plansNeedLeader(run: ResolvedScenario, plans: readonly FaultPlan[]): boolean {
  try {
    rehearsePlans(run, plans, { mayInfer: false })
    return false
  } catch (error) {
    if (error instanceof UsageError) return true
    throw error
  }
}

/**
 * Returns what the plans would do. Throws UsageError PLAN_MISTAKE for a step that
 * cannot work, and so also for a fault or a trigger that the system or its runtime lacks.
 */
export function rehearsePlans(
  run: ResolvedScenario,
  given: readonly FaultPlan[],
  { mayInfer = infersLeader(run.system, run.scenario), needsMajority = false } = {},
): Rehearsed {
  if (given.length === 0) return NO_PLANS
  const { scenario, system, families, refusals } = run
  const { hasLeader } = leaderFactsIn(run)
  const plans = withAimedDrawn(run, given, hasLeader).map(withCodeRead)
  for (const plan of plans) checkSize(plan, scenario.nodes)
  checkCrashPoints(scenario, system, plans)
  const found = new Map<string, FaultFamily>()
  const family = (type: string) => {
    const known = found.get(type) ?? findFamily(type, plans, families)
    found.set(type, known)
    const [why] = whyNotInjected(known, system, { ...scenario, refusals })
    if (why === undefined) return known
    throw new Mistake(`'${type}' is not possible on ${system.name} here: ${why}`, IMPOSSIBLE_HINT)
  }
  const { roles, seed } = scenario
  for (const plan of plans) checkUses(plan, family)
  const mishaps: MishapStep[] = []
  const tried = (type: string) =>
    system.runtime === 'sim'
      ? refuseUnsimulated(family(type))
      : noteMishaps(familyOn('containers', family(type)), mishaps, run)
  const setting = {
    nodes: nodesOfScenario(scenario),
    instances: instancesOf(scenario),
    roles,
    hasLeader: hasLeader || mayInfer,
    followsLeader: system.followsLeader,
    reportsSync: (system.runtime === 'sim' ? system.raft : (system.inSync ?? system.status)) !== undefined,
    seed,
  }
  const rehearsal = rehearse(plans, { ...setting, family: tried, needsMajority })
  for (const trigger of rehearsal.triggers) checkTrigger(trigger, rehearsal.steps, run)
  const unrehearsed = unrehearsedFamilies(rehearsal, plans).filter((type) => isPossible(type, family))
  return {
    ...rehearsal,
    plans,
    mishaps,
    families: [...new Set([...rehearsal.families, ...unrehearsed])].map(family),
    triggers: [...rehearsal.triggers, ...unrehearsedTriggers(rehearsal, hasLeader)],
  }
}

function checkSize({ name, nodes: needed = 0, definedAt }: FaultPlan, nodes: number): void {
  if (nodes >= needed) return
  const hint = `Give --nodes ${needed}, if the system allows that. A cluster of your own needs so many in its compose file or its definition.`
  throw planMistake(definedAt, `the plan '${name}' needs ${needed} nodes, but the cluster has ${nodes}`, hint)
}

function isPossible(type: string, family: (type: string) => FaultFamily): boolean {
  try {
    family(type)
    return true
  } catch (error) {
    if (error instanceof Mistake || error instanceof UsageError) return false
    throw error
  }
}

/** Wraps a fault family so that it rejects the disk faults that the simulator cannot inject. */
function refuseUnsimulated(family: FaultFamily): FaultFamily {
  if (!family.needs.some((port) => port === 'disk' || port === 'data')) return family
  const apply: FaultFamily['apply'] = (applied) => {
    const why = whyNotSimulated(family, applied)
    if (why === undefined) return family.apply(applied)
    throw planMistake(undefined, why, 'Run this step on a system in containers.')
  }
  return { ...family, apply }
}

/** A TypeScript plan may pass a fault family as an object. Such a family is known only once the plan reaches that step. */
function findFamily(type: string, plans: readonly FaultPlan[], families: readonly FaultFamily[]): FaultFamily {
  // Look among the user's faults first: one may share a built-in name such as `cut`, and saved plans that use it must still get it.
  const own = families.findLast((family) => family.type === type && isUsersFamily(family))
  if (own !== undefined) return own
  for (const plan of plans) {
    const given = isPlan(plan) ? plan.families.find((family) => family.type === type) : undefined
    if (given !== undefined) return familyOfPlan(given, plan.name)
  }
  return PLAN_FAMILIES.find((family) => family.type === type) ?? faultFamily(type, families)
}

function checkUses({ name, uses = [] }: FaultPlan, family: (type: string) => FaultFamily): void {
  try {
    for (const type of uses) family(type)
  } catch (error) {
    if (!(error instanceof Mistake || error instanceof UsageError)) throw error
    throw planMistake(undefined, `\`uses\` of the plan '${name}': ${error.message}`, error.hint)
  }
}

function checkTrigger(trigger: Trigger, steps: readonly StepRecord[], run: ResolvedScenario): void {
  if (trigger.on === 'new-leader') return
  const why =
    trigger.on === 'operation'
      ? whyNoOperation(trigger, run)
      : (whyNotWatched(run.system, run.scenario, trigger.on) ??
        whyNoDisk(trigger, run) ??
        whyNoLauncher(trigger, run) ??
        whyNoMark(trigger, run))
  if (why === undefined) return
  const text = triggerText(trigger)
  const step = steps.find((each) => each.did === 'trigger' && each.text === text)
  throw planMistake(step?.place, `the step waits for ${text}, which this run can never see`, why)
}

function whyNoDisk({ on }: Trigger, { scenario, system, refusals }: ResolvedScenario): string | undefined {
  const [why] = on === 'file' ? whyNotInjected(disk, system, { ...scenario, refusals }) : []
  return why && `Only the file system behind disk faults sees such calls, and it cannot run here: ${why}`
}

function whyNoLauncher(trigger: Trigger, { scenario, system, refusals }: ResolvedScenario): string | undefined {
  if (trigger.on !== 'log' || trigger.isExact !== true) return undefined
  const [why] = whyNotInjected(hold, system, { ...scenario, refusals })
  return (
    why &&
    `\`exact\` needs the launcher, which cannot run here: ${why}. Without \`exact\`, the step acts soon after the line.`
  )
}

function whyNoMark(trigger: Trigger, { system }: Parts): string | undefined {
  if (trigger.on !== 'mark' || system.runtime !== 'sim' || system.marks.includes(trigger.name)) return undefined
  return `${system.name} has no such mark. ${unknownName('PLAN_MISTAKE', 'mark', trigger.name, system.marks).hint}`
}

function whyNoOperation(
  { f, nodes }: Trigger & { readonly on: 'operation' },
  { system, workload }: Parts,
): string | undefined {
  if (nodes !== undefined && system.followsLeader === true)
    return 'The client follows the leader, so an operation has no node. Leave out `node` and `nodes`.'
  const functions = Object.keys(workloadFor(workload, system).schema)
  if (f === undefined || functions.includes(f)) return undefined
  return `The workload '${workload.name}' has no function '${f}'. ${unknownName('PLAN_MISTAKE', 'function', f, functions).hint}`
}

/**
 * Returns the default length of a run, which is that of its longest plan. A plan lasts for its `time`, or else for as
 * long as its steps take.
 */
export function lengthOfPlans(
  run: ResolvedScenario,
  plans: readonly FaultPlan[],
): Pick<Scenario, 'timeMs' | 'untilPlansEnd'> {
  const givenMs = Math.max(...plans.map(({ timeNs = 0 }) => toMs(timeNs)))
  const open = plans.filter(({ timeNs }) => timeNs === undefined)
  if (open.length === 0) return { timeMs: givenMs }
  const { lengthNs, isEndless } = rehearsePlans(run, open)
  const usualMs = givenMs === 0 && (isEndless || run.scenario.nemeses.length > 0) ? duration('time', DEFAULTS.time) : 0
  return { timeMs: Math.max(givenMs, usualMs, toMs(lengthNs + SETTLE_NS)), untilPlansEnd: true }
}

/** Throws UsageError PLAN_TOO_LONG if the run would end before its plans can. */
export function requireTimeFor({ timeMs, untilPlansEnd }: Scenario, { steps, lengthNs }: Rehearsed): void {
  if (untilPlansEnd === true || toMs(lengthNs) <= timeMs) return
  const late = steps.find(({ plannedNs }) => plannedNs > timeMs * 1e6)
  const [needed, given] = [toMs(lengthNs), timeMs].map(formatDurationMs)
  throw new UsageError(
    'PLAN_TOO_LONG',
    `${prefixOf(late)}the plan takes at least ${needed}, but the run lasts ${given}`,
    {
      hint: "Give a longer time. Without --time and without the plan's `time`, a run lasts as long as its plans need.",
      facts: { neededMs: toMs(lengthNs), timeMs },
    },
  )
}

function prefixOf(step: StepRecord | undefined): string {
  return step?.place === undefined ? '' : `${placeText(step.place)}: `
}

function toMs(ns: number): number {
  return Math.ceil(ns / 1e6)
}
