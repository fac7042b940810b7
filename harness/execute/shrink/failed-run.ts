/** Reads from the folder of a run what shrinking needs: its finding, its faults and settings, and how to run others in their place. */
import { existsSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { watchOf } from '../../../checkers/compose.ts'
import { faultFamily, isUsersFamily, MISHAPS } from '../../../nemesis/index.ts'
import type { FindingPeriod } from '../../../reports/suspects/suspect-faults.ts'
import { UsageError } from '../../core/errors.ts'
import type { History } from '../../core/history/history.ts'
import { unknownName } from '../../core/nearest.ts'
import { nodesOfScenario } from '../../core/node-names.ts'
import type { FaultPlan } from '../../core/plan/step.ts'
import { fileAndLine } from '../../core/plan/text.ts'
import { planText } from '../../core/plan/write.ts'
import { scenarioName } from '../../core/replay-command.ts'
import { anomaliesOf } from '../../core/results/case-result.ts'
import { findingNamed, findingsOfRun, type RunFinding } from '../../core/results/finding.ts'
import { leadingResults } from '../../core/results/lead-anomaly.ts'
import type { RunRecord } from '../../core/results/record.ts'
import { type Scenario, withoutRandomFaults } from '../../core/scenario.ts'
import { namesOf } from '../../core/verdict.ts'
import { loadPlanFile, parsePlanText } from '../../plugins/plan-file.ts'
import { requireTrustedCommands } from '../../plugins/trust.ts'
import { hidesReplicas } from '../../run/closing/epilogue.ts'
import { factsOfRun } from '../../run/judge/run-facts.ts'
import type { StoredRun } from '../../run/store/reader.ts'
import { PLAN_FILE, SHRUNK_FILE } from '../../run/store/store.ts'
import { writtenPlan } from '../../run/written-plan.ts'
import type { PreparedRun } from '../../scenario/prepare-run.ts'
import { isPlanEdited, prepareStoredRun } from '../../scenario/prepare-stored-run.ts'
import { type OpenedRun, recorded } from '../stored-folder.ts'
import { type RoleContext, stepsOf } from './roles.ts'
import { givenSettings, withOnlySettings } from './settings.ts'
import { endedBeforeTurns, periodOf, suspectOrder } from './suspects.ts'
import { compareSize, nodesOf, type SuspectStep, stepsIn, type Timeline, timelineOf } from './timeline.ts'
import { withTrigger } from './triggers.ts'

const NAME = 'shrunk'
/** Only an anomaly can be in the servers' final states. */
const HASTE = {
  skipsSlowEvidence: true,
  leftOut: ["any comparison of the servers' final states, which shrinking did not need"],
}

export type FailedRun = {
  readonly directory: string
  readonly isSimulated: boolean
  readonly finding: RunFinding
  readonly wasOverloaded: boolean
  readonly timeline: Timeline
  readonly period: FindingPeriod
  readonly planOf: (timeline: Timeline) => FaultPlan
  /** Returns the failed run's configuration, with the given faults and settings in place of its own. */
  readonly runOf: (timeline: Timeline) => PreparedRun
}

export type FailedRunOptions = { readonly anomaly?: string | undefined; readonly trustPlugins?: boolean | undefined }

/** Throws UsageError NOTHING_TO_SHRINK if the run has no finding or tested a service, and whatever `ordeal run FOLDER` would throw. */
export async function readFailedRun(run: OpenedRun, options: FailedRunOptions): Promise<FailedRun> {
  const folder = run.directory
  if (run.scenario.app !== undefined)
    throw new UsageError(
      'NOTHING_TO_SHRINK',
      `${folder} tested a service with --app, and ordeal cannot shrink such a run`,
      {
        hint: 'For a small case, run one step alone with --nemesis service-steps:STEP. `ordeal list nemeses service-steps` names the steps.',
      },
    )
  const stored = await prepareStoredRun(folder, options.trustPlugins === true, undefined, false)
  const { record, history } = recorded(run)
  const finding = chosenFinding(folder, record, options.anomaly)
  const isSimulated = stored.system.runtime === 'sim'
  const written = planOfRun(run, history, stored, isSimulated)
  if (options.trustPlugins !== true) requireTrustedCommands(folder, written, stored.families.filter(isUsersFamily))
  const period = periodOf(record, history, finding)
  const steps = suspectSteps(written, record, period, isSimulated)
  const flat = timelineOf(steps, written.timeNs ?? record.scenario.timeMs * 1e6, record.leaders ?? [])
  const ofAssertion = finding.words !== undefined && { faults: [], lines: faultLines(folder, record) }
  const cluster = shapeOf(stored)
  const planOf = (timeline: Timeline): FaultPlan => {
    // If no fault was shrunk, use the original plan, including the faults that it skipped, so that the simulator repeats the run exactly.
    const isOriginal =
      isSimulated && timeline.faults.length > 0 && compareSize({ ...timeline, settings: [] }, flat) === 0
    const timeNs = Math.ceil(timeline.timeNs / 1e6) * 1e6
    return { name: NAME, timeNs, body: isOriginal ? written.body : stepsOf(timeline, cluster) }
  }
  const skipsTurns = finding.kind === 'anomaly' && hasTurns(stored) && endedBeforeTurns(history, period)
  const shortcuts = {
    ...(stopsAt(finding, record, stored) && { stopOnViolation: true as const }),
    ...(skipsTurns && { skipsLeaderTurns: true as const }),
  }
  return {
    directory: realpathSync(folder), // The link `latest` will soon point to the shrunk run.
    isSimulated,
    finding,
    wasOverloaded: record.overload !== undefined,
    timeline: { ...flat, settings: givenSettings(stored), ...ofAssertion },
    period,
    planOf,
    runOf(timeline) {
      const { lines, settings } = timeline
      const skipped = ofAssertion ? ofAssertion.lines.filter((line) => !lines?.includes(line)) : undefined
      const changed = skipped ? withSkipped(stored, skipped) : withPlan(stored, planOf(timeline), shortcuts)
      return {
        ...withOnlySettings(changed, stored, settings),
        ...(finding.kind !== 'anomaly' && !isSimulated && HASTE),
      }
    },
  }
}

/** The written plan has one step for each fault of the record, in the same order. */
function suspectSteps(
  written: FaultPlan,
  record: RunRecord,
  period: FindingPeriod,
  isSimulated: boolean,
): SuspectStep[] {
  const order = suspectOrder(record, period).toReversed()
  return stepsIn(written.body).map((step, i) => {
    const fault = record.faults[i]?.fault ?? -1
    return { ...(isSimulated ? step : withTrigger(step, fault, record.steps)), suspicion: order.indexOf(fault) }
  })
}

/** Returns the lines of the user's plans that injected a fault. Throws UsageError NOTHING_TO_SHRINK if the plan's code was not stored. */
function faultLines(folder: string, { scenario, steps = [] }: RunRecord): NonNullable<Timeline['lines']> {
  requireStoredPlans(folder, scenario, 'NOTHING_TO_SHRINK')
  const lines = steps.flatMap(({ did, place, text }) =>
    did === 'inject' && place?.line !== undefined ? { place: fileAndLine(place), text } : [],
  )
  return lines.filter(({ place }, i) => lines.findIndex((each) => each.place === place) === i)
}

/** An assertion can fail again only if the run's folder has the code of its plan. */
export function requireStoredPlans(
  folder: string,
  { plans = [] }: Scenario,
  code: 'NOTHING_TO_SHRINK' | 'BAD_OPTION',
): void {
  if (plans.every(({ from }) => from !== undefined)) return
  throw new UsageError(code, `an assertion failed in ${folder}, but only your program has the code of its plan`, {
    hint: 'Put the plan into a file of its own, give that file as the nemesis, and run it again.',
  })
}

function withSkipped(stored: PreparedRun, lines: NonNullable<Timeline['lines']>): PreparedRun {
  const { expect, skippedFaults = [], ...scenario } = stored.scenario
  const skipped = [...skippedFaults, ...lines.map(({ place }) => place)]
  return {
    ...stored,
    scenario: { ...scenario, ...(skipped.length > 0 && { skippedFaults: skipped }) },
    faultPlans: (stored.faultPlans ?? []).map((plan) => ({ ...plan, skipped })),
  }
}

function shapeOf({ scenario, families }: PreparedRun): RoleContext {
  const nodes = nodesOfScenario(scenario)
  return {
    nodes,
    kindOf: (node) => scenario.roles?.[nodes.indexOf(node)]?.role,
    takesTime(action) {
      if (action.do === 'cut') return false
      const fault = { type: action.family, target: 'one', parameters: action.parameters } as const
      const steps = faultFamily(action.family, [...MISHAPS, ...families]).apply({
        id: 0,
        fault,
        hit: nodesOf(action),
        nodes,
      })
      return steps.some((step) => !('port' in step))
    },
  }
}

/** Reads the run's plan.yaml, or rebuilds the plan from the history if the user has edited the file or an earlier release wrote none. */
function planOfRun(run: StoredRun, history: History, { families }: PreparedRun, isSimulated: boolean): FaultPlan {
  const { directory, scenario, schedule = [], record } = run
  const file = join(directory, PLAN_FILE)
  if (existsSync(file) && !isPlanEdited(directory)) return loadPlanFile(file, families.filter(isUsersFamily))
  const scheduled = (fault: number) => schedule.find(({ id }) => id === fault)
  return writtenPlan(
    history,
    scenario,
    isSimulated && scenario.plans === undefined ? { scheduled } : { ...record, isReal: !isSimulated },
  )
}

/** Returns the finding of this name, or else the first. Throws UsageError NOTHING_TO_SHRINK or UNKNOWN_NAME. */
export function chosenFinding(
  folder: string,
  run: Pick<RunRecord, 'results' | 'verdict' | 'crashes'>,
  name?: string,
): RunFinding {
  const found = findingsOfRun(run)
  if (found[0] === undefined)
    throw new UsageError('NOTHING_TO_SHRINK', `${folder} has no finding: its verdict is ${run.verdict}`, {
      hint: 'A finding is an anomaly, a failed assertion, an exit, a crash in a log, or a system that did not work at the end.',
      facts: { directory: folder, verdict: run.verdict },
    })
  const chosen = name === undefined ? found[0] : findingNamed(run, name)
  if (chosen !== undefined) return chosen
  throw unknownName('UNKNOWN_NAME', 'finding of this run:', String(name), [...new Set(found.map((each) => each.name))])
}

/** Returns true if a rerun may stop at its first violation, because that is likely to be the anomaly being shrunk. */
function stopsAt({ kind, name }: RunFinding, record: RunRecord, { system, workload }: PreparedRun): boolean {
  if (kind !== 'anomaly') return false
  const { scenario } = record
  if (scenario.stopOnViolation === true) return true
  const isWatched = watchOf(workload.checkers, factsOfRun({ scenario, system, workload })) !== undefined
  return (
    isWatched && anomaliesOf({ results: leadingResults(record.results) }).every((each) => namesOf(each).includes(name))
  )
}

/** Returns true if a rerun would end by making each node the leader in turn, which can take longer than all the rest of it. */
function hasTurns(run: PreparedRun): boolean {
  return run.system.runtime !== 'sim' && hidesReplicas(run, { hasLeader: run.system.leader !== undefined })
}

/** The fault plan is serialized and parsed again, so that each rerun uses exactly the plan file that the user will get. */
function withPlan({ schedule: _, ...stored }: PreparedRun, plan: FaultPlan, shortcuts: Partial<Scenario>): PreparedRun {
  const { storedSchedule, untilPlansEnd, expect, stopOnMonitors, skippedFaults, ...rest } = withoutRandomFaults(
    stored.scenario,
  )
  const { familyFiles = [] } = stored
  const request = { name: NAME, from: SHRUNK_FILE, ...(familyFiles.length > 0 && { families: [...familyFiles] }) }
  const scenario = { ...rest, plans: [request], timeMs: (plan.timeNs as number) / 1e6 }
  const text = planText(plan)
  return {
    ...stored,
    scenario: { ...scenario, name: scenarioName(scenario), ...shortcuts },
    faultPlans: [parsePlanText(text, SHRUNK_FILE).read(stored.families.filter(isUsersFamily))],
    planFiles: [{ from: SHRUNK_FILE, files: [{ path: SHRUNK_FILE, text }] }],
  }
}
