/**
 * The one way to run a scenario. The command line, suites, vitest, bisect and `run()` all call `executeRun`, which hands
 * the planned parts to the mechanism in harness/run.
 */

import { basename } from 'node:path'
import { compose, watchOf } from '../../checkers/compose.ts'
import { faultFamily, isUsersFamily } from '../../nemesis/index.ts'
import { isLocal } from '../contracts/system.ts'
import { workloadFor } from '../contracts/workload.ts'
import { EVENTUALLY } from '../core/eventually.ts'
import { limitArgs, repeatCommand } from '../core/replay-command.ts'
import { overdueWarnings } from '../core/results/overdue-steps.ts'
import { RUN_STAGES, type RunStage } from '../core/results/timings.ts'
import { nodesWithClients } from '../core/roles.ts'
import { keepCode } from '../plugins/plugin-files.ts'
import { keepSigned } from '../plugins/signature.ts'
import { clientFileOf } from '../plugins/vendor-config.ts'
import { statusText } from '../run/drive/progress.ts'
import { factsOfRun } from '../run/judge/run-facts.ts'
import { portsNeeded, type RunParts, type RunRuntime } from '../run/run-scenario.ts'
import { Stopwatch } from '../run/stopwatch.ts'
import { RunStore } from '../run/store/store.ts'
import { afterFirstHolder } from '../runtime/holders/first-holder.ts'
import { withHolders } from '../runtime/holders/with-holders.ts'
import { tryToStart } from '../runtime/sim/cluster.ts'
import { type RuntimeOptions, removeDeadRuns, startContainers } from '../runtime/start.ts'
import { leaderFactsIn, type Rehearsed, rehearsePlans } from '../scenario/check-plans.ts'
import { commandsOf, requireMishapsPossible } from '../scenario/mishap-steps.ts'
import { possiblePart, requirePossible, tryDisksIfNeeded, tryWhatIsNeeded } from '../scenario/possible-families.ts'
import type { PreparedRun } from '../scenario/prepare-run.ts'
import { keepPlanDigest } from '../scenario/prepare-stored-run.ts'
import { withClientChecked } from './check-new-client.ts'
import { checkersOf, raftLogOf } from './checkers-of-run.ts'
import { declareAhead } from './declare-ahead.ts'
import { displayPath } from './display-path.ts'
import { type FinishedRun, withBlame, withRecheck } from './finished-run.ts'
import { sayOnce, warnOfKnownBugs } from './known-bugs.ts'
import { lookForLeader } from './look-for-leader.ts'
import type { Observer } from './observer.ts'
import { withSettingsRead } from './read-settings.ts'
import { retryingMissed } from './retry-missed.ts'
import { retryingWithoutClocks } from './retry-without-clocks.ts'
import { runTraced } from './trace-run.ts'
import { ownVersions } from './version.ts'
import { Waits } from './waits.ts'
import { testedVersion, withImages } from './with-images.ts'

/**
 * Runs the plan in a new folder below `out`, and returns its finished record. The caller writes the reports, since a
 * suite discards most runs. Rejects as `runScenario` does.
 */
export function executeRun(plan: PreparedRun, out: string, observer: Observer): Promise<FinishedRun> {
  const execute = (each: PreparedRun, follower: Observer) => executeOnce(each, out, follower)
  return retryingMissed(plan, observer, (each) => retryingWithoutClocks(each, observer, execute))
}

async function executeOnce(plan: PreparedRun, out: string, observer: Observer): Promise<FinishedRun> {
  observer.signal?.throwIfAborted()
  const { system } = plan
  if (system.runtime !== 'containers')
    return runOn(plan, out, observer, { onStatus: (status) => observer.onProgress?.(() => statusText(status)) })
  const stopwatch = new Stopwatch(RUN_STAGES, () => performance.now())
  const waits = new Waits(observer)
  const onStage = (stage: RunStage): void => {
    stopwatch.begin(stage)
    const doing = DOING[stage]
    if (doing !== undefined) waits.begin(doing)
  }
  try {
    onStage('images')
    const finished = await runOn(plan, out, waits.observer, {
      onStage,
      onStatus: (status) => waits.show(status),
      onWait: (what) => waits.begin(what),
    })
    return { ...finished, record: { ...finished.record, timings: stopwatch.stop() } }
  } finally {
    waits.stop()
  }
}

/** The progress line's text for each stage of a run, shown only if the stage is slow. Stages not listed report their own progress. */
const DOING: { readonly [stage in RunStage]?: string } = {
  images: 'looking for the images',
  start: 'preparing the cluster',
  evidence: 'collecting the logs and states of the nodes',
  removal: 'removing what the run created',
}

/** `onWait` receives a description of the run's next activity, to be shown as progress only if that activity is slow. */
type Follower = Pick<RunParts, 'onStage' | 'onStatus'> & { readonly onWait?: (what: string) => void }

async function runOn(
  plan: PreparedRun,
  out: string,
  observer: Observer,
  { onWait = () => {}, ...follower }: Follower,
): Promise<FinishedRun> {
  const { signal = new AbortController().signal, onBegun } = observer
  const { onStep = () => {}, onMessage = onStep, compute = async (work) => work() } = observer
  const { system } = plan
  const workload = workloadFor(plan.workload, system)
  requirePossible(plan.scenario, system, plan.families) // Getting the images may take minutes.
  if (system.runtime === 'containers' && !isLocal(system) && plan.scenario.attached?.servers === undefined)
    await removeDeadRuns(onStep, onMessage)
  const functions = Object.keys(workload.schema)
  const { pinned: scenario, images } = await withImages(system, plan.scenario, functions, { ...observer, onMessage })
  follower.onStage?.('start')
  const run = { ...plan, scenario, workload }
  const rehearsed = rehearsePlans(run, run.faultPlans ?? [])
  const faults = await faultsOf(run, rehearsed, { ...observer, onMessage })
  const watch =
    scenario.stopOnViolation === true
      ? watchOf(workload.checkers, factsOfRun(run), system.runtime !== 'sim')
      : undefined
  const exposure = { ...scenario, functions, faults: faults.families.map(({ type }) => type) }
  const known = warnOfKnownBugs(system, { ...exposure, version: testedVersion(scenario, images) }, observer)
  if (scenario.attached !== undefined && scenario.limits !== undefined)
    sayOnce(observer, `warning: ${limitArgs(scenario.limits).join(' ')} is ignored: your own servers keep their limits`)
  const store = RunStore.create(out, scenario, new Date())
  const { directory } = store
  const familyFiles = keepFiles(store, plan, rehearsed)
  onBegun?.(directory)
  const options = { directory, signal, onProgress: onStep, onMessage, images, client: clientFileOf(system, scenario) }
  const runtime = runtimeOf(run, rehearsed, options, onWait)
  const { record, history } = await runTraced(system, {
    scenario,
    system,
    workload,
    ...faults,
    ...(familyFiles.length > 0 && { familyFiles }),
    runtime: withClientChecked(runtime, {
      system,
      schema: workload.schema,
      hasLateEffects: workload.checkers.includes(EVENTUALLY),
      settings: scenario.settings,
      roles: scenario.roles,
      key: `client-check-${basename(directory)}-${process.pid}`,
      onChecked: onMessage,
    }),
    store,
    check: (recorded, facts) => compute(() => compose(checkersOf(workload, facts), recorded, facts)),
    ...raftLogOf(system),
    ...(watch && { watch }),
    // The record maps the wall-clock start time to the monotonic clock, so both clocks are read together.
    startedAt: new Date(),
    versions: ownVersions(),
    replay: repeatCommand(scenario, displayPath(directory), familiesWithoutFile(run, rehearsed)),
    ...monotonicClock(),
    ...follower,
    signal,
  }).finally(() => keepPlanDigest(store))
  const judged = withRecheck(withBlame(record, history, plan.workload), history, plan.workload)
  const warnings = [...known, ...overdueWarnings(record.steps)]
  return { record: { ...judged, ...(warnings.length > 0 && { warnings }) }, history, directory }
}

/**
 * Returns the faults that this machine can inject. An unsupported fault type is left out of a random schedule. A plan
 * that needs one is rejected, because its remaining steps would test something else.
 */
async function faultsOf(
  run: PreparedRun,
  { plans, families: planned, triggers }: Rehearsed,
  observer: Observer,
): Promise<Pick<RunParts, 'families' | 'leftOut' | 'plans' | 'schedule'>> {
  const { scenario, system, faultPlans = [], schedule } = run
  const wanted = [...scenario.nemeses.map(({ family }) => faultFamily(family, run.families)), ...planned]
  const refusals = {
    ...(await tryWhatIsNeeded(system, wanted)),
    ...(await tryDisksIfNeeded(system, scenario, portsNeeded({ families: wanted, plans: { triggers } }), observer)),
  }
  // If the container engine cannot inject some fault, dry-run the plans, so that the error names the plan step that needs it.
  if (Object.keys(refusals).length > 0) rehearsePlans({ ...run, refusals }, faultPlans)
  const { families, leftOut } = requirePossible({ ...scenario, refusals }, system, run.families)
  return {
    families: [...new Set([...families, ...planned])],
    leftOut,
    ...(faultPlans.length > 0 && { plans: { plans, triggers } }),
    ...(schedule && { schedule: possiblePart(schedule, families) }),
  }
}

/** Names the fault families that the plans got as objects, and that no loaded file or plugin exports. */
function familiesWithoutFile(run: PreparedRun, { families }: Rehearsed): readonly string[] {
  return families.filter((family) => isUsersFamily(family) && !run.families.includes(family)).map(({ type }) => type)
}

/** Copies the user's plans and code into the run's folder. Returns the paths of the copies that define fault types, for plan.yaml. */
function keepFiles(
  store: RunStore,
  { nemeses, plugins, planFiles = [], familyFiles = [] }: PreparedRun,
  { mishaps }: Rehearsed,
): readonly string[] {
  keepCode(store, 'plans', planFiles)
  const copies = keepSigned(store, { nemeses, plugins }, commandsOf(mishaps))
  return [...copies].flatMap(([from, copy]) => (familyFiles.includes(from) ? `./${copy}` : []))
}

function runtimeOf(
  run: PreparedRun,
  rehearsed: Rehearsed,
  options: RuntimeOptions & { readonly onMessage: (line: string) => void },
  onWait: (what: string) => void,
): RunRuntime {
  const { system, scenario, workload } = run
  const { hasLeader, hasHolders } = leaderFactsIn(run)
  if (system.runtime === 'containers') {
    return {
      kind: 'containers',
      hasLeader,
      async start(ports) {
        let cluster = await startContainers(system, scenario, options, ports)
        try {
          await requireMishapsPossible(cluster, rehearsed)
          cluster = await lookForLeader(cluster, run, options)
          await declareAhead(cluster, system, workload, { ...options, onWait })
          onWait(hasHolders ? 'waiting for a client to become the first leader' : 'preparing the clients')
          await cluster.syncDisks?.() // The queues are part of the set-up, which a power loss must not undo.
        } catch (error) {
          await cluster.stop()
          throw error
        }
        cluster = await withSettingsRead(cluster, system, scenario, { onMessage: options.onMessage })
        return hasHolders
          ? afterFirstHolder(withHolders(cluster, nodesWithClients(cluster.nodes, scenario.roles)))
          : cluster
      },
    }
  }
  const { nodes, settings, seed } = scenario
  return { kind: 'sim', hasLeader, create: () => tryToStart(system, { nodes, settings, seed, keepTrace: false }) }
}

/**
 * Returns a monotonic clock that counts whole nanoseconds from this call. Nanoseconds since boot would lose precision
 * as a double after 104 days.
 */
function monotonicClock(): Pick<RunParts, 'monotonicNs' | 'machineNs'> {
  const start = process.hrtime.bigint()
  return {
    monotonicNs: () => Number(process.hrtime.bigint() - start),
    machineNs: (timeNs) => Number(start) + timeNs,
  }
}
