/** Writes the faults of a finished run as a plan, with their times and the nodes that they hit. */

import { failCall } from '../../nemesis/families/fail-call.ts'
import { hold } from '../../nemesis/families/hold.ts'
import { power } from '../../nemesis/families/power.ts'
import { PLAN_TARGET } from '../../nemesis/interpreter/node-choice.ts'
import { FILE_SYSTEM, fileSystemOfSeed } from '../contracts/file-system.ts'
import { readAppliedDetail, TAKEN_OVER } from '../core/faults/applied-detail.ts'
import { REAL_FILE_SYSTEMS } from '../core/faults/disk-faults.ts'
import type { PlannedFault } from '../core/faults/fault.ts'
import { FILE_CHANGES, type FilePoint, type HeldCall } from '../core/faults/file-points.ts'
import type { HeldLine } from '../core/faults/held-lines.ts'
import { type History, nemesisOps } from '../core/history/history.ts'
import { type FaultOp, isFaultOp, isPhaseOp } from '../core/history/op.ts'
import type { Json } from '../core/json.ts'
import { BETWEEN_GROUPS } from '../core/plan/grammar.ts'
import { type Action, type FaultAction, type FaultPlan, IT, type NodeChoice, type PlanStep } from '../core/plan/step.ts'
import { asksForSweep } from '../core/plan/sweeps.ts'
import type { RunRecord } from '../core/results/record.ts'
import type { Scenario } from '../core/scenario.ts'

/** Exact fault timings that the history lacks. A run that was loaded from disk has only `steps`, the log of its plan's steps. */
export type Exactly = Pick<RunRecord, 'steps'> & {
  /** A real cluster loses power by the rules of a file system, which the plan then names. */
  readonly isReal?: boolean
  readonly timeNs?: number | undefined
  readonly overtimeEndNs?: number | undefined
  /** What ended the main phase before its time, such as the first violation. */
  readonly stopped?: object | undefined
  /** The targets of a sweep's faults, such as `leader` or `it`. A fault at a point is listed only if the replay must use the same node. */
  readonly provoking?: ReadonlyMap<number, NodeChoice> | undefined
  /** The time at which a sweep began the trial that showed a violation. The plan has that trial several times. */
  readonly violatingTrialNs?: number | undefined
  /** Looks up a fault in the schedule by its id in the history. Only simulated runs have this, since only they keep exact times. */
  scheduled?(fault: number): PlannedFault | undefined
}

/** In a replay, a line may come this much later than it did in the run, since elections take a random time. */
export const LINE_SLACK_NS = 3e9
const HEAD_START_NS = 5e8

/** Another thread's sync may commit the journal just before a point, so one try does not always reach the same state. */
const TRIES_OF_VIOLATION = 3

type Ops = { planned: FaultOp; applied?: FaultOp; healed?: FaultOp }
type TimedStep = {
  readonly step: PlanStep
  readonly beganNs: number
  readonly endNs: number
  readonly followsPoint: boolean
}
type Fields = { readonly [name: string]: Json }

/** Turns a run's faults into a plan with one parallel branch per fault. A fault that lasted to the end gets no duration (`for`). */
export function writtenPlan(history: History, scenario: Scenario, exactly: Exactly = {}): FaultPlan {
  const { faults, mainNs } = faultsOfMain(history)
  // On a real cluster, times are rounded to milliseconds. It cannot repeat them more exactly, and short numbers are easier to edit.
  const grainNs = exactly.scheduled === undefined ? 1e6 : 1e3
  const round = (timeNs: number): number => Math.ceil(timeNs / grainNs) * grainNs
  const wholeNs = Math.ceil(mainNs / 1e6) * 1e6
  // A sweep ends early if it can try nothing more.
  const isOpenEnded = scenario.untilPlansEnd === true || asksForSweep(scenario)
  const plannedNs = exactly.timeNs ?? (isOpenEnded ? wholeNs : scenario.timeMs * 1e6)
  const hadOvertime = scenario.nemeses.length > 0 && faults.some(({ planned }) => planned.time > plannedNs)
  const { overtimeEndNs = hadOvertime ? wholeNs : plannedNs } = exactly
  // A real cluster may miss the violation next time. The faults in force must not then last for all the time that this run never had.
  const latestNs = exactly.isReal && exactly.stopped ? wholeNs + LINE_SLACK_NS : Infinity
  const timeNs = Math.min(latestNs, Math.max(plannedNs, Math.min(overtimeEndNs, wholeNs)))
  const heals = new Map(exactly.steps?.flatMap(({ did, fault, beganNs }) => (did === 'heal' ? [[fault, beganNs]] : [])))
  const steps = faults.flatMap((ops): TimedStep[] => {
    const { fault } = ops.planned.value
    const planned = exactly.scheduled?.(fault)
    const scheduled = planned && (scenario.pace === 'adaptive' ? asExecuted(planned, ops, timeNs) : planned)
    const atNs = round(scheduled?.atNs ?? ops.planned.time)
    const healedNs =
      scheduled === undefined ? (heals.get(fault) ?? ops.healed?.time) : scheduled.atNs + scheduled.durationNs
    const { flapNs, held, heldCall } = readAppliedDetail(fieldsOf(ops.applied))
    const endNs = healedNs ?? (flapNs === undefined ? undefined : timeNs)
    const lasting = {
      ...(endNs !== undefined && { forNs: Math.max(round(endNs) - atNs, grainNs) }),
      ...(flapNs && { flapNs }),
    }
    // On a real cluster, a slow fault can hold up the next one until the main phase is over.
    if (atNs >= timeNs) return []
    const action = { ...(exactly.isReal ? withFileSystem(actionOf(ops), scenario) : actionOf(ops)), ...lasting }
    const timed = heldCall === undefined ? { atNs, action } : atHeldCall(action, heldCall, atNs, exactly.steps)
    const step = held === undefined ? timed : atHeldLine(action, held, round(held.sinceNs), timeNs)
    const written = exactly.provoking === undefined ? step : onAnyNode(step, exactly.provoking.get(fault), atNs)
    const followsPoint = exactly.provoking?.get(fault) === IT
    return [{ step: written, beganNs: atNs, endNs: atNs + (lasting.forNs ?? 0), followsPoint }]
  })
  const { violatingTrialNs = Infinity } = exactly
  const ofTrial = steps.filter(({ beganNs }) => beganNs >= violatingTrialNs)
  const periodNs = ofTrial.length === 0 ? 0 : round(timeNs - violatingTrialNs)
  for (let again = 1; again < TRIES_OF_VIOLATION; again++)
    steps.push(...ofTrial.map((each) => postponed(each, again * periodNs)))
  const body: readonly PlanStep[] = steps.length === 0 ? [] : [{ action: { do: 'steps', bodies: branchesOf(steps) } }]
  return { name: 'plan', timeNs: timeNs + (TRIES_OF_VIOLATION - 1) * periodNs, body }
}

function postponed({ step, beganNs, endNs, followsPoint }: TimedStep, byNs: number): TimedStep {
  return {
    step: { ...step, atNs: (step.atNs ?? 0) + byNs },
    beganNs: beganNs + byNs,
    endNs: endNs + byNs,
    followsPoint,
  }
}

/** A fault that follows another on the node that reached a point must be in the same branch, because only there `it` names that node. */
function branchesOf(steps: readonly TimedStep[]): readonly (readonly PlanStep[])[] {
  const branches: { readonly steps: PlanStep[]; endNs: number }[] = []
  for (const { step, endNs, followsPoint } of steps) {
    const ofPoint = followsPoint ? branches.findLast(({ steps: [first] }) => first?.when !== undefined) : undefined
    if (ofPoint === undefined) branches.push({ steps: [step], endNs })
    else {
      const { atNs = 0, action } = step
      ofPoint.steps.push({ action, ...(atNs > ofPoint.endNs && { afterNs: atNs - ofPoint.endNs }) })
      ofPoint.endNs = endNs
    }
  }
  return branches.map((branch) => branch.steps)
}

/** A fault that hit at a log line waits for that line again, since no time could repeat it. */
function atHeldLine(action: FaultAction, { node, pattern, flags }: HeldLine, atNs: number, endNs: number): PlanStep {
  const when = { on: 'log', pattern, ...(flags && { flags }), nodes: [node], isExact: true } as const
  const isHold = action.do === 'fault' && action.family === hold.type
  return { atNs, when, withinNs: endNs - atNs, action: isHold ? { ...action, nodes: IT, parameters: {} } : action }
}

/** A fault that hit at a call on a file waits for the same point of the same node. `beganNs` is the time at which it hit. */
function atHeldCall(action: FaultAction, call: HeldCall, beganNs: number, steps: Exactly['steps']): PlanStep {
  const { node, sinceNs, afterNs } = call
  const point = exactPoint(call)
  // Writes and syncs come all the time, so an earlier wait would catch another one. A change of a name is rare, and must not be missed.
  const isRare = FILE_CHANGES.some((change) => change === point.call)
  const atNs = Math.ceil((isRare ? withHeadStart(sinceNs, steps) : sinceNs) / 1e6) * 1e6
  const withinNs = Math.ceil((2 * (beganNs - atNs) + LINE_SLACK_NS) / 1e8) * 1e8
  const waits = { atNs, when: { on: 'file', ...point, nodes: [node] }, withinNs, ...(afterNs && { afterNs }) } as const
  if (action.do !== 'fault' || action.nodes !== node) return { ...waits, action }
  const { trap: _, ...given } = action.parameters
  return { ...waits, action: { ...action, nodes: IT, ...(action.family === failCall.type && { parameters: given }) } }
}

/**
 * Turns a point such as 'the 4th sync' into 'the 2nd sync of this file', which the syncs of other threads cannot shift. The disk names
 * that file by its kind of path, so a point with plain globs stays as it is.
 */
function exactPoint({ point, rank }: HeldCall): FilePoint {
  return point.isKind && point.of === undefined ? { ...point, ...rank } : point
}

/** Returns an earlier start for a wait, but none before the step that preceded it. That may have been a restart, which can be faster next time. */
export function withHeadStart(sinceNs: number, steps: Exactly['steps'] = []): number {
  const before = steps.findLast(({ beganNs }) => beganNs <= sinceNs)
  return Math.max(before?.beganNs ?? 0, sinceNs - HEAD_START_NS)
}

/**
 * Rewrites a step of a sweep for a cluster in which other nodes win the elections. The wait for a line is limited, so
 * that it does not catch a thread during a later step's fault.
 */
function onAnyNode(step: PlanStep, target: NodeChoice | undefined, beganNs: number): PlanStep {
  const { action, when, atNs = 0 } = step
  if (action.do !== 'fault') return step
  if (when?.on !== 'log' && when?.on !== 'file')
    return { ...step, action: { ...action, nodes: target ?? action.nodes } }
  const { nodes: _, ...anywhere } = when
  if (when.on === 'file') return target === undefined ? { ...step, when: anywhere } : step
  return { atNs, when: anywhere, withinNs: beganNs - atNs + LINE_SLACK_NS, action: { ...action, nodes: IT } }
}

/** Uses a random fault's actual times, as waiting for failover or recovery may shift them. A fault from a plan keeps its planned times. */
function asExecuted(scheduled: PlannedFault, { planned, healed }: Ops, endNs: number): PlannedFault {
  if ('origin' in scheduled) return scheduled
  return { ...scheduled, atNs: planned.time, durationNs: (healed?.time ?? endNs) - planned.time }
}

/** What the reader of a plan must know about the sweep that wrote it. `lowered` has the options that the sweep added. */
type OfSweep = { readonly repeatsTrial?: boolean; readonly lowered?: readonly string[] | undefined }

/** Returns the comment at the top of a written plan. */
export function planComment(
  { seed }: Scenario,
  isSimulated: boolean,
  ending?: 'early' | 'overtime',
  { repeatsTrial, lowered }: OfSweep = {},
): string {
  // A run with overtime skips some faults of its schedule, so their numbers have gaps. A plan numbers its faults without gaps.
  const exception = { early: ' up to its early end', overtime: ', except for the numbers of its faults' }
  return [
    'These are the faults of one run, each at its own time. To change them, edit a copy of this file and give it to --nemesis.',
    isSimulated
      ? `With --seed ${seed} and the other options of that run except --time, the unchanged plan gives the same history${ending ? exception[ending] : ''}.`
      : 'Another node may lead in the next cluster. To follow the role, write `leader` or `follower` in place of a name.',
    ...(lowered
      ? [`Also give ${lowered.join(' ')}, as the sweep did. Otherwise the servers may never reach these points.`]
      : []),
    ...(repeatsTrial
      ? [`The last trial showed the violation. It stands here ${TRIES_OF_VIOLATION} times, since one try may miss.`]
      : []),
  ].join('\n')
}

/** Names the rules that a power loss followed, so that the plan repeats it with any seed. Those of POSIX are only a setting. */
function withFileSystem(action: FaultAction, { settings, seed }: Scenario): FaultAction {
  if (action.do !== 'fault' || action.family !== power.type) return action
  const wanted = settings[FILE_SYSTEM] ?? action.parameters[FILE_SYSTEM] ?? fileSystemOfSeed(seed)
  const rules = REAL_FILE_SYSTEMS.find((name) => name === wanted)
  return rules === undefined ? action : { ...action, parameters: { ...action.parameters, [FILE_SYSTEM]: rules } }
}

function actionOf({ planned, applied }: Ops): Action & { readonly do: 'fault' | 'cut' } {
  const parameters = fieldsOf(planned)
  const { target } = planned.value
  if (BETWEEN_GROUPS.includes(planned.f) && target === PLAN_TARGET && 'oneWay' in parameters) {
    const { from, to, oneWay, delayUs, port } = parameters as {
      readonly from: string[]
      readonly to: string[]
      readonly oneWay: boolean
      readonly delayUs?: number
      readonly port?: number
    }
    return {
      do: 'cut',
      from: choiceOf(from),
      to: choiceOf(to),
      isOneWay: oneWay,
      ...(planned.f === 'reset-connections' && { resets: true }),
      ...(delayUs && { delayUs }),
      ...(port && { port }),
    }
  }
  const { chosen = applied?.value.nodes ?? [] } = readAppliedDetail(fieldsOf(applied))
  return {
    do: 'fault',
    family: planned.f,
    nodes: choiceOf(chosen),
    parameters,
    ...(target !== PLAN_TARGET && { was: target }),
  }
}

function choiceOf(nodes: readonly string[]): string | readonly string[] {
  return nodes.length === 1 ? (nodes[0] as string) : nodes
}

function fieldsOf(op: FaultOp | undefined): Fields {
  return (op?.value.detail ?? {}) as Fields
}

function faultsOfMain(history: History): { readonly faults: readonly Ops[]; readonly mainNs: number } {
  const faults = new Map<number, Ops>()
  let mainNs = 0
  let isMain = true
  for (const op of nemesisOps(history)) {
    if (isMain) mainNs = op.time
    if (isPhaseOp(op) && op.value.phase !== 'main') isMain = false
    // In a replay, a heal would start the server once more before the step that takes it over.
    if (!isFaultOp(op) || op.value.detail === TAKEN_OVER) continue
    const { fault, phase } = op.value
    const ops = faults.get(fault)
    if (phase === 'planned' && isMain) faults.set(fault, { planned: op })
    // A slow fault, such as an upgrade, may report its nodes only after the main phase.
    else if (ops !== undefined && (phase === 'applied' || (phase === 'healed' && isMain))) ops[phase] = op
  }
  // A fault that was never applied has no nodes. The reader of plans accepts that only for a random fault, which it then skips.
  const canBeWritten = ({ planned, applied }: Ops): boolean =>
    applied !== undefined || planned.value.target !== PLAN_TARGET
  return { faults: [...faults.values()].filter(canBeWritten), mainNs }
}
