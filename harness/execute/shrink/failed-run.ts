/** Reads from the folder of an invalid run what shrinking needs: its faults, its anomaly, and how to run other faults in its place. */
import { existsSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { watchOf } from '../../../checkers/compose.ts'
import { faultFamily, isUsersFamily, MISHAPS } from '../../../nemesis/index.ts'
import { UsageError } from '../../core/errors.ts'
import type { History } from '../../core/history/history.ts'
import { unknownName } from '../../core/nearest.ts'
import { nodesOfScenario } from '../../core/node-names.ts'
import type { FaultPlan } from '../../core/plan/step.ts'
import { planText } from '../../core/plan/write.ts'
import { rivalClaims } from '../../core/raft/terms.ts'
import { scenarioName } from '../../core/replay-command.ts'
import { ASSERTION_FAILED } from '../../core/results/assertion.ts'
import { anomaliesOf, type FoundAnomaly } from '../../core/results/case-result.ts'
import { leadAnomaly, leadingResults } from '../../core/results/lead-anomaly.ts'
import type { RunRecord } from '../../core/results/record.ts'
import { withoutRandomFaults } from '../../core/scenario.ts'
import { namesOf } from '../../core/verdict.ts'
import { loadPlanFile, parsePlanText } from '../../plugins/plan-file.ts'
import { requireTrustedCommands } from '../../plugins/trust.ts'
import { factsOfRun } from '../../run/judge/run-facts.ts'
import type { StoredRun } from '../../run/store/reader.ts'
import { PLAN_FILE, SHRUNK_FILE } from '../../run/store/store.ts'
import { writtenPlan } from '../../run/written-plan.ts'
import type { PreparedRun } from '../../scenario/prepare-run.ts'
import { isPlanEdited, prepareStoredRun } from '../../scenario/prepare-stored-run.ts'
import { type OpenedRun, recorded } from '../stored-folder.ts'
import { type RoleContext, stepsOf } from './roles.ts'
import type { Witnesses } from './suspects.ts'
import { compareSize, nodesOf, type Timeline, timelineOf } from './timeline.ts'

const NAME = 'shrunk'

export type FailedRun = {
  readonly directory: string
  readonly isSimulated: boolean
  readonly anomaly: FoundAnomaly
  readonly timeline: Timeline
  readonly witnesses: Witnesses
  readonly planOf: (timeline: Timeline) => FaultPlan
  /** Returns the failed run's configuration, with its faults replaced by the given ones. */
  readonly runOf: (timeline: Timeline) => PreparedRun
}

export type FailedRunOptions = { readonly anomaly?: string | undefined; readonly trustPlugins?: boolean | undefined }

/** Throws UsageError NOTHING_TO_SHRINK if the run is not invalid or tested a service, and whatever `ordeal run FOLDER` would throw. */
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
  const lead = leadAnomaly(leadingResults(record.results).flatMap(({ anomalies }) => anomalies))
  const anomaly = chosenAnomaly(folder, record, options.anomaly ?? lead?.name)
  if (anomaly.name === ASSERTION_FAILED)
    throw new UsageError('NOTHING_TO_SHRINK', `an assertion failed in ${folder}, and a shrunk plan has only faults`, {
      hint: 'Take steps out of your own plan, and run it again.',
    })
  const isSimulated = stored.system.runtime === 'sim'
  const written = planOfRun(run, history, stored, isSimulated)
  if (options.trustPlugins !== true) requireTrustedCommands(folder, written, stored.families.filter(isUsersFamily))
  const original = timelineOf(written, written.timeNs ?? record.scenario.timeMs * 1e6, record.leaders ?? [])
  const cluster = shapeOf(stored)
  const planOf = (timeline: Timeline): FaultPlan => ({
    name: NAME,
    timeNs: Math.ceil(timeline.timeNs / 1e6) * 1e6,
    // If nothing was shrunk, use the original plan, including the faults that it skipped, so that the simulator repeats the run exactly.
    body:
      compareSize(timeline, original) === 0 && timeline.faults.length > 0 ? written.body : stepsOf(timeline, cluster),
  })
  const stops = stopsAt(anomaly, record, stored)
  return {
    directory: realpathSync(folder), // The link `latest` will soon point to the shrunk run.
    isSimulated,
    anomaly,
    timeline: original,
    witnesses: witnessesOf(anomaly, record, history),
    planOf,
    runOf: (timeline) => withPlan(stored, planOf(timeline), stops),
  }
}

/** A second leader of a term has no operations as its witness, but marks the time at which the damage began. */
function witnessesOf({ name }: FoundAnomaly, { results, terms }: RunRecord, history: History): Witnesses {
  const [, rival] = rivalClaims(terms) ?? []
  const ofOperations = results
    .flatMap(({ anomalies }) => anomalies)
    .filter((each) => namesOf(each).includes(name))
    .map(({ ops }) => ops.map((index) => history.op(index)))
    .map((ops) => ops.map((op) => ({ timeNs: op.time, ...('node' in op && { node: op.node }) })))
  return rival === undefined ? ofOperations : [[{ timeNs: rival.fromNs, node: rival.node }], ...ofOperations]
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
  return writtenPlan(history, scenario, isSimulated && scenario.plans === undefined ? { scheduled } : { ...record })
}

/** Returns the anomaly of this name, or else the first. Throws UsageError NOTHING_TO_SHRINK or UNKNOWN_NAME. */
export function chosenAnomaly(
  folder: string,
  result: Pick<RunRecord, 'results' | 'verdict'>,
  name?: string,
): FoundAnomaly {
  const found = anomaliesOf(result)
  if (found.length === 0)
    throw new UsageError('NOTHING_TO_SHRINK', `${folder} shows no anomaly: its verdict is ${result.verdict}`, {
      facts: { directory: folder, verdict: result.verdict },
    })
  const chosen = found.find((each) => name === undefined || namesOf(each).includes(name))
  if (chosen !== undefined) return { ...chosen, name: name ?? chosen.name }
  throw unknownName('UNKNOWN_NAME', 'anomaly of this run:', String(name), [...new Set(found.map((each) => each.name))])
}

/** Returns true if a rerun may stop at its first violation, because that is likely to be the anomaly being shrunk. */
function stopsAt({ name }: FoundAnomaly, record: RunRecord, { system, workload }: PreparedRun): boolean {
  const { scenario } = record
  if (scenario.stopOnViolation === true) return true
  const isWatched = watchOf(workload.checkers, factsOfRun({ scenario, system, workload })) !== undefined
  return (
    isWatched && anomaliesOf({ results: leadingResults(record.results) }).every((each) => namesOf(each).includes(name))
  )
}

/** The fault plan is serialized and parsed again, so that each rerun uses exactly the plan file that the user will get. */
function withPlan({ schedule: _, ...stored }: PreparedRun, plan: FaultPlan, stops: boolean): PreparedRun {
  const { storedSchedule, untilPlansEnd, expect, stopOnMonitors, ...rest } = withoutRandomFaults(stored.scenario)
  const { familyFiles = [] } = stored
  const request = { name: NAME, from: SHRUNK_FILE, ...(familyFiles.length > 0 && { families: [...familyFiles] }) }
  const scenario = { ...rest, plans: [request], timeMs: (plan.timeNs as number) / 1e6 }
  const text = planText(plan)
  return {
    ...stored,
    scenario: { ...scenario, name: scenarioName(scenario), ...(stops && { stopOnViolation: true }) },
    faultPlans: [parsePlanText(text, SHRUNK_FILE).read(stored.families.filter(isUsersFamily))],
    planFiles: [{ from: SHRUNK_FILE, files: [{ path: SHRUNK_FILE, text }] }],
  }
}
