/** Runs the cells of one shard of a suite. */
import { readdirSync, rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { counted } from '../../reports/format.ts'
import { STATUS_SYMBOL } from '../../reports/suite/rows.ts'
import { TIMER_MAX_MS } from '../core/duration.ts'
import { EnvironmentError } from '../core/errors.ts'
import { quoted } from '../core/replay-command.ts'
import { type JudgedRun, outageNsOf, outcomeOfRun } from '../core/results/suite-result.ts'
import { errorForReport } from '../execute/error-text.ts'
import { type Observer, prefixed } from '../execute/observer.ts'
import { hasHistory, mayRetry } from '../execute/recorded-before-error.ts'
import { isSystem } from './cell-options.ts'
import { GuaranteePages } from './guarantee-pages.ts'
import { appendToJournal, type JournalEntry } from './journal.ts'
import type { Ending, Scheduler, Turn } from './scheduler.ts'
import type { ReadyCell, ReadySuite } from './suite-plan.ts'

/**
 * Each cell keeps the folders of its first runs of each outcome, and prints a line for each. A run with the
 * cell's longest outage so far is kept too. On real servers,
 * every run that did not pass is kept, because its seed does not reproduce it.
 */
const KEPT = { passed: 3, failed: 10, unknown: 10, known: 3 }
/** After this many passes of one configuration, a run gets a chart only if its folder is kept, so that suite results stay small. */
const CHARTS_MAX = 1_000

type Seen = typeof KEPT & { outageNs: number }

/**
 * The command that a report prints for repeating one run has this `--out` folder, so that it does not overwrite the
 * suite's reports.
 */
const REPEAT_OUT = 'runs/repeat'

export type Execution = ReadySuite & {
  /** The folder of the shard's journal and runs. */
  readonly directory: string
  /** The command that runs the suite again, with the options that change its runs. */
  readonly command: string
  /** Lets the progress line show a failure as known if the baseline had it too. The stored run stays failed, as a merge may use another baseline. */
  readonly excuse?: ((attempt: JournalEntry) => JournalEntry) | undefined
}

/** The clock of a shard's time budget. */
class Budget {
  readonly #budgetMs: number
  #startMs = performance.now()
  #stoppedAtMs: number | undefined
  #timeUp: AbortSignal | undefined

  constructor(budgetMs: number = Number.POSITIVE_INFINITY) {
    this.#budgetMs = budgetMs
  }

  get nowMs(): number {
    return (this.#stoppedAtMs ?? performance.now()) - this.#startMs
  }

  get leftMs(): number {
    return Math.max(0, this.#budgetMs - this.nowMs)
  }

  /** The abort signal is checked too, because its timer may fire just before `leftMs` reaches 0. */
  get isSpent(): boolean {
    return this.leftMs === 0 || this.#timeUp?.aborted === true
  }

  /** This signal aborts when the time budget is spent. Pausing the budget's clock replaces the signal with a new one. */
  get timeUp(): AbortSignal {
    this.#timeUp ??= AbortSignal.timeout(Math.ceil(Math.min(this.leftMs, TIMER_MAX_MS)))
    return this.#timeUp
  }

  /** Stops the clock until `work` settles. */
  async without(work: () => Promise<unknown>): Promise<void> {
    const stoppedAtMs = performance.now()
    this.#stoppedAtMs = stoppedAtMs
    try {
      await work()
    } finally {
      this.#startMs += performance.now() - stoppedAtMs
      this.#stoppedAtMs = undefined
      this.#timeUp = undefined
    }
  }
}

type Abortable = Observer & { readonly signal: AbortSignal }

/**
 * Executes the runs that the scheduler picks until the time budget is spent, and appends each outcome to the shard's
 * journal file. A cell's images are got just before its first run, and the budget's clock stands still meanwhile.
 */
export async function runShard(scheduler: Scheduler, execution: Execution, observer: Abortable): Promise<void> {
  const { cells, budgetMs, directory } = execution
  const { signal, onMessage = () => {} } = observer
  const budget = new Budget(budgetMs)
  const withImages = new Map<string, Promise<void>>()
  const counts = cells.map(() => ({ passed: 0, failed: 0, unknown: 0, known: 0, outageNs: -1 }))
  const withPages = { ...execution, pages: new GuaranteePages(directory) }
  let done = 0
  for (let turn = scheduler.next(0); turn !== undefined && !budget.isSpent; turn = scheduler.next(budget.nowMs)) {
    const label = `${cells[turn.cell]?.name}, seed ${turn.seed}`
    const left = () => (budgetMs === undefined ? '' : `, ${Math.round(budget.leftMs / 1000)} s left`)
    const cellObserver = prefixed(observer, () => `${counted(done, 'run')} done${left()} · ${label} · `)
    cellObserver.onStep?.(turn.errors > 0 ? 'waiting to retry' : 'starting')
    // Wait until the run is due, even if that is now. The await lets signal handlers run, since a simulated run never
    // yields to the event loop.
    await sleep(Math.max(0, turn.startMs - budget.nowMs), undefined, { signal })
    const seen = counts[turn.cell] as Seen
    const { imagesKey, getImages } = cells[turn.cell] as ReadyCell
    const images = withImages.get(imagesKey) ?? budget.without(() => getImages(cellObserver))
    withImages.set(imagesKey, images)
    // If getting the images fails, runTurn records the error. A later run retries a failed pull, but not a failed
    // build, because each build would take minutes outside the time budget.
    await images.catch((error: unknown) => isFailedBuild(error) || withImages.delete(imagesKey))
    const limited = { ...cellObserver, signal: AbortSignal.any([signal, budget.timeUp]) }
    const { attempt, ending } = await runTurn(turn, seen, withPages, limited, images)
    signal.throwIfAborted()
    appendToJournal(directory, attempt)
    scheduler.finish(turn, ending, budget.nowMs)
    if ('error' in attempt) onMessage(`! ${label}: ${attempt.error.split('\n')[0]}`)
    if (!('status' in attempt)) continue
    done += 1
    const outcome = outcomeOfRun(attempt)
    seen[outcome] += 1
    seen.outageNs = Math.max(seen.outageNs, outageNsOf(attempt))
    if (seen[outcome] <= KEPT[outcome])
      onMessage(`${progressText(label, attempt, execution)}, ${attempt.seconds.toFixed(1)} s`)
  }
}

function progressText(label: string, attempt: JournalEntry & JudgedRun, { excuse }: Execution): string {
  const run = (excuse?.(attempt) ?? attempt) as JudgedRun
  const outcome = outcomeOfRun(run)
  const what = outcome === 'known' ? `known ${run.found?.join(', ')}` : (run.failure?.kind ?? run.verdict)
  const doubt = run.isUndecided ? ', but a check is undecided' : ''
  const note = run.excusedBy === undefined ? '' : ` (excused by the baseline's cell '${run.excusedBy}'${doubt})`
  return `${STATUS_SYMBOL[outcome]} ${label}: ${what}${note}`
}

function isKept(run: JudgedRun, seen: Seen): boolean {
  return seen[outcomeOfRun(run)] < KEPT[outcomeOfRun(run)] || outageNsOf(run) > seen.outageNs
}

function isFailedBuild(error: unknown): boolean {
  return error instanceof EnvironmentError && ['IMAGE_PREPARE_FAILED', 'IMAGE_BUILD_FAILED'].includes(error.code)
}

async function runTurn(
  { cell, seed }: Turn,
  seen: Seen,
  { cells, directory, command, pages }: Execution & { readonly pages: GuaranteePages },
  observer: Abortable,
  images: Promise<unknown>,
): Promise<{ readonly attempt: JournalEntry; readonly ending: Ending }> {
  const { name, options, system, run, needsSuiteToRepeat } = cells[cell] as ReadyCell
  const startMs = performance.now()
  const seconds = () => Math.round(performance.now() - startMs) / 1000
  const repeat = `${command} --only ${quoted(name)} --seeds ${seed} --out ${REPEAT_OUT}`
  let begun: string | undefined
  let starts = 0
  try {
    await images
    const {
      kinds: _,
      folder,
      failure,
      forms,
      figures: { chart, ...figures } = {},
      ...judged
    } = await run(seed, {
      ...observer,
      out: directory,
      onBegun: (path) => {
        begun = path
        starts += 1
      },
      keeps: (result) => isKept(result, seen) || (result.status !== 'passed' && system.runtime !== 'sim'),
    })
    // A simulation redone because a fault never took effect replays only from its folder. Users may lack that, so print the suite command.
    const hasRestarted = system.runtime === 'sim' && starts > 1
    const needsSuite = needsSuiteToRepeat === true || isSystem(options.system) || hasRestarted
    const attempt = {
      cell,
      ...judged,
      ...(failure && { failure: { ...failure, ...(needsSuite && { repeat }) } }),
      ...(folder && { folder: relative(directory, folder) }),
      ...(forms && { guarantees: pages.add(options, forms, observer) }),
      figures: { ...figures, ...(chart && (folder !== undefined || seen.passed < CHARTS_MAX) && { chart }) },
      seconds: seconds(),
    }
    return { attempt, ending: 'verdict' }
  } catch (error) {
    if (observer.signal.aborted) {
      const next = hasHistory(begun) ? { recorded: relative(directory, begun) } : { repeat }
      return { attempt: { cell, seed, cutOff: true, seconds: seconds(), ...next }, ending: 'other error' }
    }
    return {
      attempt: { cell, seed, error: errorForReport(error), mayRetry: mayRetry(error) },
      ending: mayRetry(error) ? 'environment error' : 'other error',
    }
  }
}

/**
 * Removes the `latest` symlinks from a shard's folder and its subfolders. They may point to a run that was deleted, and
 * CI tools that upload artifacts follow symlinks.
 */
export function removeLatestLinks(directory: string): void {
  const folders = readdirSync(directory, { withFileTypes: true }).filter((entry) => entry.isDirectory())
  for (const { name } of [{ name: '.' }, ...folders]) rmSync(join(directory, name, 'latest'), { force: true })
}
