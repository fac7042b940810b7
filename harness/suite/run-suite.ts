/** Runs the cells of one shard of a suite. */
import { readdirSync, rmdirSync, rmSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { counted } from '../../reports/format.ts'
import { drawText } from '../../reports/suite/exploration/sentences.ts'
import { STATUS_SYMBOL } from '../../reports/suite/rows.ts'
import { EnvironmentError } from '../core/errors.ts'
import { quoted } from '../core/replay-command.ts'
import type { DrawRecord } from '../core/results/exploration.ts'
import { type JudgedRun, outcomeOfRun, type Shard } from '../core/results/suite-result.ts'
import { errorForReport } from '../execute/error-text.ts'
import { type Observer, prefixed } from '../execute/observer.ts'
import { hasHistory, mayHideViolation, mayRetry } from '../execute/recorded-before-error.ts'
import { isSystem } from './cell-options.ts'
import { GuaranteePages } from './guarantee-pages.ts'
import type { JournalEntry } from './journal.ts'
import type { CellRun } from './judged-run.ts'
import { countRun, isKept, KEPT, type KeptRuns, type OutcomeCounts } from './kept-runs.ts'
import type { Scheduler, SuiteTurn, TurnResult } from './scheduler.ts'
import { requiredRuns, UNSHARDED } from './shard.ts'
import { ShardClock } from './shard-clock.ts'
import { type RecordedShard, recorderOf } from './shard-recorder.ts'
import type { ReadyCell, ReadySuite } from './suite-plan.ts'

/** After this many passes of one configuration, a run gets a chart only if its folder is kept, so that suite results stay small. */
const CHARTS_MAX = 1_000
/** While a job is free, the scheduler is asked this often whether the machine has room for it. */
const CAPACITY_POLL_MS = 2_000

/**
 * The command that a report prints for repeating one run has this `--out` folder, so that it does not overwrite the
 * suite's reports.
 */
const REPEAT_OUT = 'runs/repeat'

/** One run as plain data, which another process can make. */
export type RunTask = Pick<SuiteTurn, 'cell' | 'seed' | 'followUp'> & {
  readonly out: string
  readonly keeping: KeptRuns
}

export type Execution = ReadySuite &
  RecordedShard & {
    readonly shard?: Shard
    /** Makes a run in another process. It is needed if the scheduler has several jobs. */
    readonly runInJob?: ((task: RunTask, observer: Observer) => Promise<CellRun>) | undefined
    /** The entries of this shard's lost or interrupted executions. Only what they left open is run. */
    readonly earlier?: readonly JournalEntry[] | undefined
    /** The part of the budget that those executions have used. */
    readonly spentMs?: number | undefined
    /** The command that runs the suite again, with the options that change its runs. */
    readonly command: string
    /** Lets the progress line show a failure as known if the baseline had it too. The stored run stays failed, as a merge may use another baseline. */
    readonly excuse?: ((attempt: JournalEntry) => JournalEntry) | undefined
  }

type Abortable = Observer & { readonly signal: AbortSignal }

/**
 * Executes the runs that the scheduler picks until the time budget is spent, and appends each outcome to the shard's
 * journal file. A cell's images are got just before its first run, and the budget's clock stands still meanwhile.
 */
export async function runShard(scheduler: Scheduler, execution: Execution, observer: Abortable): Promise<void> {
  const { cells, budgetMs, spentMs = 0, directory, shard = UNSHARDED, onEntry } = execution
  const failure = new AbortController()
  const signal = AbortSignal.any([observer.signal, failure.signal])
  const budget = new ShardClock(budgetMs, spentMs)
  const recorder = recorderOf(execution, budget)
  const imagesOf = imageGetter(cells, budget)
  const counts = takeOver(execution, scheduler)
  const firstShards = requiredRuns(cells, shard.total).map(([first]) => first?.shard)
  const withPages = { ...execution, pages: new GuaranteePages(directory) }
  const running = new Map<SuiteTurn, Promise<unknown>>()
  let done = 0
  const take = async (turn: SuiteTurn): Promise<void> => {
    const label = `${cells[turn.cell]?.name}, seed ${turn.seed}`
    const left = () => (budgetMs === undefined ? '' : `, ${Math.round(budget.leftMs / 1000)} s left`)
    const cellObserver = prefixed(observer, () => `${counted(done, 'run')} done${left()} · ${label} · `)
    cellObserver.onStep?.(turn.errors > 0 ? 'waiting to retry' : 'starting')
    const seen = counts[turn.cell] as OutcomeCounts
    // The cell's runs that are under way will probably pass and be kept.
    const passed = seen.passed + [...running.keys()].filter(({ cell }) => cell === turn.cell).length
    const keeping = { seen: { ...seen, passed }, shard, firstShard: firstShards[turn.cell] ?? 1 }
    // Wait until the run is due, even if that is now. The await lets signal handlers run, since a simulated run never
    // yields to the event loop.
    await sleep(Math.max(0, turn.startMs - budget.nowMs), undefined, { signal })
    const images = imagesOf(turn.cell, cellObserver)
    // `runTurn` records an error of the images.
    await images.then(
      (got) => recorder.begun(turn.cell, got),
      () => {},
    )
    const onInterim = (soFar: unknown): void => recorder.interim(interimEntry(turn, soFar, directory))
    const limited = { ...cellObserver, onInterim, signal: AbortSignal.any([signal, budget.timeUp]) }
    const { attempt: made, ending } = await runTurn(turn, keeping, withPages, limited, images)
    const attempt = withUnfit(made, unfit.get(turn.cell))
    signal.throwIfAborted()
    recorder.ended(attempt)
    cells[turn.cell]?.exploration?.guide.note(attempt)
    scheduler.finish(turn, ending, budget.nowMs)
    running.delete(turn)
    if ('status' in attempt && turn.followUp === undefined) done += 1
    if ('status' in attempt) countRun(seen, attempt)
    if (!onEntry) announce(label, attempt, seen, execution, observer)
  }
  const unfit = await prepareCells(scheduler, execution, imagesOf, observer)
  // The trial of an exploration uses its budget. Any other first run is due however little budget there is.
  const firstMs = unfit.size > 0 ? budget.nowMs : spentMs
  try {
    for (let turn = scheduler.next(firstMs); turn !== undefined || running.size > 0; ) {
      if (turn === undefined) await firstOf(running.values(), running.size < scheduler.jobs)
      else running.set(turn, take(turn))
      turn = budget.isSpent ? undefined : scheduler.next(budget.nowMs)
    }
  } catch (error) {
    // The other runs could not be recorded either, and must remove their clusters.
    failure.abort(error)
    await Promise.allSettled(running.values())
    throw error
  }
}

/**
 * The clock cannot stand still while other runs are under way, so several jobs get all images first. An exploration learns from that,
 * and from a trial, which seeds it must skip. Resolves with the workloads that each exploration leaves out.
 */
async function prepareCells(
  scheduler: Scheduler,
  { cells, directory, budgetMs }: Execution,
  imagesOf: ReturnType<typeof imageGetter>,
  observer: Observer,
): Promise<ReadonlyMap<number, DrawRecord['unfit']>> {
  const unfit = new Map<number, DrawRecord['unfit']>()
  for (const cell of scheduler.cellsWithWork) {
    const { exploration, seeds } = cells[cell] as ReadyCell
    if (scheduler.jobs > 1 || exploration) await imagesOf(cell, observer).catch(() => {})
    // Listed seeds are never skipped.
    if (exploration && seeds === undefined && budgetMs !== undefined)
      unfit.set(cell, await exploration.learn(directory, observer))
  }
  return unfit
}

function withUnfit(entry: JournalEntry, unfit: DrawRecord['unfit']): JournalEntry {
  return 'status' in entry && entry.draw && unfit?.length ? { ...entry, draw: { ...entry.draw, unfit } } : entry
}

/** Prints the line of a finished turn, if it has one. `seen` already counts it. */
function announce(
  label: string,
  attempt: JournalEntry,
  seen: OutcomeCounts,
  execution: Execution,
  { onMessage }: Observer,
): void {
  if ('error' in attempt) onMessage?.(`! ${label}: ${attempt.error.split('\n')[0]}`)
  if ('status' in attempt && isAnnounced(attempt, seen[outcomeOfRun(attempt)]))
    onMessage?.(`${progressText(label, attempt, execution)}, ${attempt.seconds.toFixed(1)} s`)
}

/** Tells the scheduler and the explorations of the earlier runs, and returns the counts of each cell's outcomes among them. */
function takeOver({ cells, earlier = [] }: Execution, scheduler: Scheduler): readonly OutcomeCounts[] {
  const counts = cells.map(() => ({ passed: 0, failed: 0, unknown: 0, known: 0, outageNs: -1 }))
  for (const run of earlier.filter((entry) => 'status' in entry)) {
    countRun(counts[run.cell] as OutcomeCounts, run)
    cells[run.cell]?.exploration?.guide.note(run)
  }
  scheduler.skip(earlier.filter((entry) => 'status' in entry || ('error' in entry && !entry.mayRetry)))
  return counts
}

/** Returns the entry of a follow-up that is still under way, so that Ctrl-C can report it. Only the final entry counts its seconds. */
function interimEntry({ cell }: SuiteTurn, soFar: unknown, directory: string): JournalEntry {
  const { kinds: _, forms: __, folder = directory, ...run } = soFar as CellRun
  return { cell, ...run, folder: relative(directory, folder), seconds: 0 }
}

/** Waits until one of the runs ends. With `polls`, it waits no longer than until the scheduler should be asked again. */
async function firstOf(runs: Iterable<Promise<unknown>>, polls: boolean): Promise<void> {
  await Promise.race([...runs, ...(polls ? [sleep(CAPACITY_POLL_MS, undefined, { ref: false })] : [])])
}

/** `alike` counts the cell's runs with the same outcome, including this one. Each draw of an exploration is another test. */
export function isAnnounced(run: JudgedRun, alike: number): boolean {
  return run.draw !== undefined || alike <= KEPT[outcomeOfRun(run)]
}

/** Gets each image once. A later run retries a failed pull, but not a failed build, which would take minutes outside the budget. */
function imageGetter(
  cells: readonly ReadyCell[],
  budget: ShardClock,
): (cell: number, observer: Observer) => Promise<unknown> {
  const begun = new Map<string, Promise<unknown>>()
  return (cell, observer) => {
    const { imagesKey, getImages } = cells[cell] as ReadyCell
    const images = begun.get(imagesKey) ?? budget.without(() => getImages(observer))
    begun.set(imagesKey, images)
    images.catch((error: unknown) => isFailedBuild(error) || begun.delete(imagesKey))
    return images
  }
}

export function progressText(
  label: string,
  attempt: JournalEntry & JudgedRun,
  { excuse }: Pick<Execution, 'excuse'>,
): string {
  const run = (excuse?.(attempt) ?? attempt) as JudgedRun
  const outcome = outcomeOfRun(run)
  if (run.draw !== undefined) return `${STATUS_SYMBOL[outcome]} ${label}: ${drawText(run.draw)}`
  const what = outcome === 'known' ? `known ${run.found?.join(', ')}` : (run.failure?.kind ?? run.verdict)
  const doubt = run.isUndecided ? ', but a check is undecided' : ''
  const note = run.excusedBy === undefined ? '' : ` (excused by the baseline's cell '${run.excusedBy}'${doubt})`
  return `${STATUS_SYMBOL[outcome]} ${label}: ${what}${note}`
}

/** Makes a run in this process. */
export function runHere(
  cells: readonly ReadyCell[],
  { cell, seed, followUp, out, keeping }: RunTask,
  observer: Observer,
): Promise<CellRun> {
  const runner = cells[cell] as ReadyCell
  const keeps = (run: JudgedRun): boolean => isKept(run, keeping)
  const context = { ...observer, testName: runner.name, out, root: dirname(out), keeps }
  return followUp && runner.exploration ? runner.exploration.followUp(followUp, context) : runner.run(seed, context)
}

function isFailedBuild(error: unknown): boolean {
  return error instanceof EnvironmentError && ['IMAGE_PREPARE_FAILED', 'IMAGE_BUILD_FAILED'].includes(error.code)
}

async function runTurn(
  { cell, seed, followUp }: SuiteTurn,
  keeping: KeptRuns,
  { cells, directory, command, pages, runInJob }: Execution & { readonly pages: GuaranteePages },
  observer: Abortable,
  images: Promise<unknown>,
): Promise<{ readonly attempt: JournalEntry; readonly ending: TurnResult }> {
  const { name, options, system, needsSuiteToRepeat, exploration } = cells[cell] as ReadyCell
  const run = runInJob ?? runHere.bind(undefined, cells)
  const startMs = performance.now()
  const seconds = () => Math.round(performance.now() - startMs) / 1000
  const repeat = `${command} --only ${quoted(name)} --seeds ${seed} --out ${REPEAT_OUT}`
  let begun: string | undefined
  let starts = 0
  const onBegun = (path: string) => {
    begun = path
    starts += 1
  }
  try {
    await images
    const {
      kinds: _,
      folder,
      failure,
      forms,
      figures: { chart, ...figures } = {},
      ...judged
    } = await run({ cell, seed, ...(followUp && { followUp }), out: directory, keeping }, { ...observer, onBegun })
    // A simulation redone because a fault never took effect replays only from its folder. Users may lack that, so print the suite command.
    const hasRestarted = system.runtime === 'sim' && starts > 1
    const needsSuite = needsSuiteToRepeat === true || isSystem(options.system) || hasRestarted
    const attempt = {
      cell,
      ...judged,
      ...(failure && {
        failure: { ...failure, ...(needsSuite && { repeat }), ...(!exploration && { suiteCommand: repeat }) },
      }),
      ...(folder && { folder: relative(directory, folder) }),
      ...(forms && { guarantees: pages.add(options, forms, observer) }),
      figures: { ...figures, ...(chart && (folder !== undefined || keeping.seen.passed < CHARTS_MAX) && { chart }) },
      seconds: seconds(),
    }
    return { attempt, ending: 'verdict' }
  } catch (error) {
    if (observer.signal.aborted && !mayHideViolation(error)) {
      const next = hasHistory(begun) ? { recorded: relative(directory, begun) } : { repeat }
      return { attempt: { cell, seed, cutOff: true, seconds: seconds(), ...next }, ending: 'other error' }
    }
    const attempt = { cell, seed, ...entryOfError(error), ...(exploration && { seconds: seconds() }) }
    return { attempt, ending: mayRetry(error) ? 'environment error' : 'other error' }
  }
}

function entryOfError(error: unknown): Omit<Extract<JournalEntry, { readonly error: string }>, 'cell' | 'seed'> {
  return {
    error: errorForReport(error),
    mayRetry: mayRetry(error),
    ...(mayHideViolation(error) && { mayHideViolation: true }),
  }
}

/**
 * Removes the `latest` symlinks from a shard's folder and its subfolders. They may point to a run that was deleted, and
 * CI tools that upload artifacts follow symlinks. A subfolder whose runs were all deleted is removed too.
 */
export function tidyShardFolder(directory: string): void {
  const entries = readdirSync(directory, { withFileTypes: true })
  const folders = entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(directory, name))
  for (const folder of [directory, ...folders]) rmSync(join(folder, 'latest'), { force: true })
  for (const folder of folders) if (readdirSync(folder).length === 0) rmdirSync(folder)
}
