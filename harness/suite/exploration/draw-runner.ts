/** Runs the cell of an exploration. Each seed draws a whole test, which then runs like any other. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { listed } from '../../../reports/format.ts'
import { doubtsOf, isFinding } from '../../core/doubts/doubt.ts'
import { HarnessError, invariant } from '../../core/errors.ts'
import type { DrawnTest, DrawRecord, ExplorationScope, Occurrence } from '../../core/results/exploration.ts'
import { hasUnacceptedViolation } from '../../core/results/known.ts'
import { DiskBudget } from '../../execute/disk-budget.ts'
import type { FinishedRun } from '../../execute/finished-run.ts'
import type { PreparedAttempt } from '../../execute/guarantees/prepare-attempts.ts'
import { withHiddenInRun } from '../../execute/hidden-anomalies.ts'
import { warnOfUnknownNames } from '../../execute/known-names.ts'
import type { Observer } from '../../execute/observer.ts'
import { getImages } from '../../execute/prepare-cluster.ts'
import { executeKeepingViolation } from '../../execute/recorded-before-error.ts'
import { withReports } from '../../execute/write-reports.ts'
import { type Drawn, LONGEST_TEST_MS, SHORTEST_TEST_MS } from '../../scenario/exploration/draw-test.ts'
import { refusedFaults } from '../../scenario/exploration/refused-faults.ts'
import { subjectOf } from '../../scenario/exploration/scope.ts'
import type { SearchSpace } from '../../scenario/exploration/search-space.ts'
import { loadRunPreparer } from '../../scenario/prepare-run.ts'
import { identityOf, identityOfRun } from '../cell-identity.ts'
import type { Cell } from '../cells.ts'
import { assertionsOf, type CellRun } from '../judged-run.ts'
import { figuresOfRun } from '../run-figures.ts'
import type { CellContext, CellRunner, FollowUpOrder } from '../runner-contract.ts'
import { unfitWorkloads } from './fitting-workloads.ts'
import { type Followed, FollowUpOfFinding } from './follow-up.ts'
import { repeatForm, runForm } from './form-draws.ts'
import { ExplorationGuide } from './guide.ts'
import { failsExploration, judgedDraw } from './judged-draw.ts'
import { measuredIn } from './measured-draw.ts'
import { occurrencesIn } from './occurrences.ts'
import { type Draw, type DrawnSearch, searchOf } from './search.ts'
import { eventsIn } from './seen-events.ts'

/** Each exploration learns for itself what the machine lacks, so none shares its preparation with another. */
let explorations = 0

/** Checks every option, but needs no engine. Rejects with UsageError or PluginError. */
export async function drawRunner(options: Cell['options']): Promise<CellRunner> {
  const search = await searchOf(options)
  const { space, scope, drawOf } = search
  const { system, code } = space.preparer
  const { scenario } = space.starts[0].run
  const impossible = new Set<string>()
  const guide = new ExplorationGuide({
    ...search,
    testOf: (seed) => drawOf(seed).test,
    isPossible: (seed) => isPossible(drawOf(seed).test, impossible),
    lacksMemory: (seed) => lacksMemory(drawOf(seed)),
  })
  const hasOwnTime = options.time !== undefined
  return {
    system,
    code,
    // A finding stays the same when the version changes, so a baseline knows an exploration by its cluster alone.
    identity: identityOf({ explores: system.name, compose: scenario.attached?.compose, image: scenario.image }),
    startsFrom: space.starts.map(({ run }) => identityOfRun(run)),
    leastMs: hasOwnTime ? scenario.timeMs : SHORTEST_TEST_MS,
    length: { ...scenario, timeMs: hasOwnTime ? scenario.timeMs : LONGEST_TEST_MS },
    runsAlone: scenario.maxOutageMs !== undefined,
    ...(scenario.configuration && { configured: scenario.settings }),
    imagesKey: `exploration ${++explorations}`,
    getImages: (observer) => prepareMachine(space, impossible, observer),
    run: (seed, context) => runDraw(search, seed, context),
    exploration: {
      scope,
      guide,
      learn: (out, observer) => learnWhatFits(space, impossible, out, observer),
      followUp: (order, context) => runFollowUp(search, order, context),
    },
  }
}

/** `impossible` has the faults, versions and workloads that cannot be had. */
function isPossible({ faults, upgradeTo = '', workload, form }: DrawnTest, impossible: ReadonlySet<string>): boolean {
  return form !== undefined || ![...faults, upgradeTo, `workload ${workload}`].some((each) => impossible.has(each))
}

function lacksMemory(draw: Draw): boolean {
  return 'run' in draw && !new DiskBudget(draw.run, '.').fitsMemory()
}

async function learnWhatFits(
  space: SearchSpace,
  impossible: Set<string>,
  out: string,
  observer: Observer,
): Promise<ExplorationScope['untested']> {
  const unfit = await unfitWorkloads(space, out, observer).catch((error: unknown) => {
    if (!(error instanceof HarnessError) || observer.signal?.aborted) throw error
    // The draws will meet the same error, and report it with their logs.
    return []
  })
  for (const { what, why } of unfit) {
    impossible.add(`workload ${what[0]}`)
    observer.onMessage?.(`note: the workload ${what[0]} is left out. ${why}`)
  }
  return unfit
}

/** Gets every image that a draw may need, and adds the faults and versions that this machine cannot have to `impossible`. */
async function prepareMachine(space: SearchSpace, impossible: Set<string>, observer: Observer): Promise<object> {
  const { system } = space.preparer
  const images = {}
  const skip = (what: readonly string[], why: string): void => {
    for (const each of what) impossible.add(each)
    observer.onMessage?.(`note: this machine cannot run the seeds that draw ${listed(what)}, because ${why}`)
  }
  for (const { run } of space.starts) Object.assign(images, await getImages(system, run.scenario, observer))
  for (const { faults, why } of await refusedFaults(space, observer)) skip(faults, why)
  const { upgradeTo } = space
  if (upgradeTo !== undefined)
    try {
      Object.assign(images, await getImages(system, { ...space.starts[0].run.scenario, upgradeTo }, observer))
    } catch (error) {
      if (!(error instanceof HarnessError) || observer.signal?.aborted) throw error
      skip([upgradeTo], `its image cannot be had: ${error.message.split('\n')[0]}`)
    }
  return images
}

function runDraw(search: DrawnSearch, seed: number, context: CellContext): Promise<CellRun> {
  const draw = search.drawOf(seed)
  return 'form' in draw ? runDrawnForm(search, seed, draw.form, context) : runRandomTest(search, seed, draw, context)
}

async function runDrawnForm(
  search: DrawnSearch,
  seed: number,
  form: PreparedAttempt,
  context: CellContext,
): Promise<CellRun> {
  const { out, root: _, keeps = () => true, ...observer } = context
  const { record, folder, draw, operations } = await runForm(
    form,
    { out, known: search.known, events: search.space.variations.events },
    observer,
  )
  const run = judgedDraw(
    { seed, verdict: record.verdict, figures: { operations } },
    { ...draw, subject: search.scope.subject },
    search,
  )
  if (keeps(run)) return { ...run, folder }
  rmSync(folder, { recursive: true, force: true })
  return run
}

async function runRandomTest(
  search: DrawnSearch,
  seed: number,
  { options, test }: Drawn,
  context: CellContext,
): Promise<CellRun> {
  const { out, root, keeps = () => true, ...observer } = context
  const prepared = await (await loadRunPreparer(options)).prepare(seed, observer)
  const isFailure = (stopped: FinishedRun) =>
    hasUnacceptedViolation(withHiddenInRun(stopped, prepared), undefined, search.known)
  const ran = await executeKeepingViolation(prepared, out, observer, isFailure)
  const finished = { ...ran, record: withHiddenInRun(ran, prepared) }
  const { verdict } = finished.record
  // The analysis lists the crashes itself. Outages and caveats depend on the test, which each seed draws anew.
  const { crashes, warning, risks, notChecked, ...figures } = figuresOfRun(finished.record)
  const run = judgedDraw(
    { seed, verdict, figures, ...assertionsOf([finished.record]) },
    recordOfDraw(finished, test, search),
    search,
  )
  warnOfUnknownNames(search.known, run.kinds, observer)
  if (keeps(run)) return { ...run, folder: withReports(finished, root, observer) }
  rmSync(finished.directory, { recursive: true, force: true })
  return run
}

function recordOfDraw(finished: FinishedRun, test: DrawnTest, { space, known }: DrawnSearch): DrawRecord {
  const { preparer, variations } = space
  const { record, directory } = finished
  const doubt = doubtsOf(record).find((each) => !isFinding(each))
  return {
    test,
    subject: subjectOf(record.scenario),
    command: record.replay,
    events: eventsIn(finished, variations.events),
    clientSeconds: (record.timings?.mainMs ?? 0) / 1000,
    findings: occurrencesIn(finished, preparer.system, known),
    ...measuredIn(directory, record.faults, doubt),
  }
}

async function runFollowUp(
  search: DrawnSearch,
  { run, finding: name, budgetMs, found }: FollowUpOrder,
  { out, root: _, keeps: __, ...context }: CellContext,
): Promise<CellRun> {
  const { draw } = run
  const finding = draw?.findings.find((each) => each.name === name)
  invariant(draw !== undefined && finding !== undefined && run.folder !== undefined, 'a follow-up has a kept run')
  const folder = join(out, run.folder)
  const runWith = ({ followed, others }: Followed): CellRun => {
    const kept = draw.findings.filter((each) => !others.some((other) => other.name === each.name))
    const findings = [...kept.map((each) => (each === finding ? followed : each)), ...others]
    return { ...judgedDraw(run, { ...draw, findings, followedUp: name }, search), folder }
  }
  // The tries are no runs of the suite, so nobody needs to hear of their folders.
  const observer = { ...context, onBegun() {} }
  const drawn = search.drawOf(run.seed)
  const fails = (each: Occurrence): boolean => failsExploration(each, search)
  const parts = { folder, found, fails, known: search.known }
  if ('form' in drawn) return runWith(await repeatForm(drawn.form, finding, { ...parts, budgetMs }, observer))
  const { system } = search.space.preparer
  const onProgress = (soFar: Followed): void => observer.onInterim?.(runWith(soFar))
  return runWith(await new FollowUpOfFinding(finding, { ...parts, system, onProgress }).run(budgetMs, observer))
}
