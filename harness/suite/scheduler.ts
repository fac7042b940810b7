/**
 * Decides which run of a shard comes next. Required runs come before extra drawn seeds, and within each group the cell
 * that has used the least time goes first. The caller passes in all times, as milliseconds since the start of the
 * suite.
 */
import type { Shard } from '../core/results/suite-result.ts'
import type { Exploring, FollowUpOrder } from './runner-contract.ts'
import { drawnSeed, RUNS_MAX } from './seeds.ts'
import { type DealtCell, inOrderOfShard, requiredRuns } from './shard.ts'

export type ScheduleOptions = {
  readonly shard: Shard
  /**
   * The time that this shard of the suite may take. Without a budget, a cell (one set of run options) that lists no
   * seeds runs with at most one random seed.
   */
  readonly budgetMs: number | undefined
  readonly retries: number
  readonly firstSeed: number
  /** The most runs that may be under way at once. */
  readonly jobs?: number
  /** If given, a run begins beside others only while this returns true. It gets the number of runs under way. */
  readonly hasCapacity?: (running: number) => boolean
}

/** `leastMs` is the minimum time that a run of the cell takes. */
type ScheduledCell = DealtCell & {
  readonly leastMs: number
  readonly runsAlone?: boolean
  readonly exploration?: Pick<Exploring, 'guide'>
}

export type SuiteTurn = {
  readonly cell: number
  readonly seed: number
  /** The number of earlier attempts at this seed, all of which ended in an error. */
  readonly errors: number
  readonly startMs: number
  /** If present, the turn makes no new run of an exploration, but follows up a finding of this seed. */
  readonly followUp?: FollowUpOrder
}

export type TurnResult = 'verdict' | 'environment error' | 'other error'

type Progress = ScheduledCell & {
  readonly cell: number
  /** The runs that are still due, as a stack with the next run last. */
  waiting: Pick<SuiteTurn, 'seed' | 'errors'>[]
  skipped?: ReadonlySet<number>
  drawn: number
  running: number
  spentMs: number
  verdicts: number
  verdictsMs: number
  errorsInRow: number
  lastErrorMs: number
  notBeforeMs: number
  /** An exploration had no draw that fits into the rest of the budget. The end of one of its runs may still bring a follow-up. */
  isIdle?: boolean
}

/** An exploration looks this far ahead for a good seed. */
const CANDIDATES_MAX = 30
/** An exploration that has worked before outlasts some minutes of errors, such as a restart of the engine. */
export const EXPLORATION_ERRORS_MAX = 8
const FIRST_PAUSE_MS = 1_000
const LONGEST_PAUSE_MS = 60_000

export class Scheduler {
  readonly #cells: readonly Progress[]
  /** This order decides between cells that have had the same time. */
  readonly #order: readonly Progress[]
  readonly #options: ScheduleOptions
  #turns = 0

  constructor(cells: readonly ScheduledCell[], options: ScheduleOptions) {
    const { shard, firstSeed } = options
    const required = requiredRuns(cells, shard.total)
    this.#options = options
    this.#cells = cells.map((given, cell) => {
      const waiting = (required[cell] ?? [])
        .filter((run) => run.shard === shard.index && !this.#replacesSeeds(given))
        .map(({ seed = drawnSeed(shard, firstSeed, 0) }) => ({ seed, errors: 0 }))
        .reverse()
      return {
        ...given,
        cell,
        waiting,
        drawn: waiting.length,
        running: 0,
        spentMs: 0,
        verdicts: 0,
        verdictsMs: 0,
        errorsInRow: 0,
        lastErrorMs: 0,
        notBeforeMs: 0,
      }
    })
    // Cells that draw their seeds compete only with each other for the rest of the budget.
    const kinds = Map.groupBy(this.#cells, ({ seeds }) => shard.total > 1 && seeds === undefined)
    this.#order = [...kinds.values()].flatMap((alike) => inOrderOfShard(alike, shard))
  }

  get jobs(): number {
    return this.#options.jobs ?? 1
  }

  get cellsWithWork(): readonly number[] {
    return this.#cells.filter((cell) => this.#hasWork(cell)).map(({ cell }) => cell)
  }

  /** Leaves out the runs that a lost or interrupted execution of this shard has made, and counts their time as used by their cells. */
  skip(
    runs: readonly (Pick<SuiteTurn, 'cell' | 'seed'> & { readonly seconds?: number; readonly verdict?: string })[],
  ): void {
    for (const [cell, own] of Map.groupBy(runs, (run) => run.cell)) {
      const progress = this.#cells[cell] as Progress
      const skipped = new Set(own.map(({ seed }) => seed))
      progress.skipped = skipped
      progress.waiting = progress.waiting.filter(({ seed }) => !skipped.has(seed))
      progress.spentMs = own.reduce((sum, { seconds = 0 }) => sum + seconds * 1000, 0)
      // A further entry of a seed is a follow-up, and no run.
      const judged = Map.groupBy(
        own.filter(({ verdict }) => verdict !== undefined),
        ({ seed }) => seed,
      )
      progress.verdicts = judged.size
      progress.verdictsMs = judged.values().reduce((sum, [run]) => sum + (run?.seconds ?? 0) * 1000, 0)
    }
  }

  /**
   * Returns the next run to make (its cell, seed and start time), or undefined at the end, or if a run must finish first.
   * The start is in the future if all remaining cells are pausing after an error.
   */
  next(nowMs: number): SuiteTurn | undefined {
    const { budgetMs = Number.POSITIVE_INFINITY, jobs = 1, hasCapacity } = this.#options
    const busy = this.#cells.filter(({ running }) => running > 0)
    const underWay = busy.reduce((sum, { running }) => sum + running, 0)
    if (underWay >= jobs || (hasCapacity?.(underWay) === false && underWay > 0)) return undefined
    // Runs under way count too, and one that is alone uses the time of all jobs.
    const usedMs = (cell: Progress) =>
      (cell.spentMs + cell.running * (expectedMs(cell) || 1)) * (cell.runsAlone ? jobs : 1)
    const startOf = ({ notBeforeMs }: Progress) => Math.max(nowMs, notBeforeMs)
    // Jobs stand idle before each run that is alone, so those runs come last, like extra seeds, unless a budget could starve them.
    const defersAlone = jobs > 1 && budgetMs === Number.POSITIVE_INFINITY
    const isLater = ({ waiting, runsAlone = false }: Progress) =>
      Number(waiting.length === 0 || (runsAlone && defersAlone))
    const [chosen] = this.#order
      .filter((cell) => this.#hasWork(cell) && !cell.isIdle && startOf(cell) + this.#neededMs(cell) < budgetMs)
      .sort((a, b) => startOf(a) - startOf(b) || isLater(a) - isLater(b) || usedMs(a) - usedMs(b))
    if (chosen === undefined) return undefined
    if (busy.some(({ runsAlone }) => runsAlone || chosen.runsAlone)) return undefined
    const run = chosen.waiting.pop() ?? this.#choose(chosen, budgetMs - startOf(chosen))
    chosen.isIdle = run === undefined
    if (run === undefined) return this.next(nowMs)
    chosen.running += 1
    this.#turns += 1
    return { ...run, cell: chosen.cell, startMs: startOf(chosen) }
  }

  /** Records how a run ended. Only a run that ended in an environment error is queued for a retry. */
  finish({ cell, seed, errors, startMs, followUp }: SuiteTurn, ending: TurnResult, nowMs: number): void {
    const progress = this.#cells[cell] as Progress
    progress.running -= 1
    progress.isIdle = false
    progress.spentMs += nowMs - startMs
    if (followUp !== undefined) return
    if (ending === 'verdict') {
      progress.verdicts += 1
      progress.verdictsMs += nowMs - startMs
      progress.errorsInRow = 0
      return
    }
    // Runs that were under way together may have failed for one cause, so they count as one error.
    if (startMs >= progress.lastErrorMs) {
      progress.errorsInRow += 1
      progress.lastErrorMs = nowMs
    }
    if (this.#replacesSeeds(progress)) progress.notBeforeMs = nowMs + pauseAfter(progress.errorsInRow - 1)
    else if (ending === 'environment error' && errors < this.#options.retries) {
      progress.waiting.push({ seed, errors: errors + 1 })
      progress.notBeforeMs = nowMs + pauseAfter(errors)
    }
  }

  /** To an exploration that draws its seeds until the time is up, the next seed is worth as much as one that failed. */
  #replacesSeeds({ exploration, seeds }: ScheduledCell): boolean {
    return exploration !== undefined && seeds === undefined && this.#options.budgetMs !== undefined
  }

  /** Returns the time that must be left for the cell's next run. An exploration needs no estimate, since its guide skips a seed that would not fit. */
  #neededMs(cell: Progress): number {
    return this.#replacesSeeds(cell) && cell.verdicts > 0 ? 0 : expectedMs(cell)
  }

  #choose(progress: Progress, leftMs: number): Pick<SuiteTurn, 'seed' | 'errors' | 'followUp'> | undefined {
    const { budgetMs = 0 } = this.#options
    const guide = progress.exploration?.guide
    if (guide === undefined) return { seed: this.#draw(progress), errors: 0 }
    const followUp = guide.nextFollowUp(leftMs, budgetMs)
    if (followUp !== undefined) return { seed: followUp.run.seed, errors: 0, followUp }
    // Until a draw has had a verdict, an impossible one is better than none, since its error says what is wrong.
    const hasNoVerdictYet = progress.verdicts + progress.running === 0
    const rated: { seed: number; rating: string }[] = []
    while (rated.length < CANDIDATES_MAX && rated.at(-1)?.rating !== 'good') {
      const seed = this.#draw(progress)
      rated.push({ seed, rating: guide.rate(seed, leftMs, budgetMs) })
    }
    const best = (wanted: string) => rated.find(({ rating }) => rating === wanted)
    const { seed } = best('good') ?? best('poor') ?? (hasNoVerdictYet ? rated[0] : undefined) ?? {}
    return seed === undefined ? undefined : { seed, errors: 0 }
  }

  #draw(progress: Progress): number {
    for (;;) {
      const seed = drawnSeed(this.#options.shard, this.#options.firstSeed, progress.drawn++)
      if (!progress.skipped?.has(seed)) return seed
    }
  }

  #hasWork({ waiting, seeds, errorsInRow, exploration, verdicts }: Progress): boolean {
    const { retries, budgetMs, shard } = this.#options
    // Give up on the cell if every attempt at one seed failed and the next seed failed too, since the seed is not the
    // cause.
    if (errorsInRow >= (exploration && verdicts > 0 ? EXPLORATION_ERRORS_MAX : retries + 2)) return false
    return waiting.length > 0 || (seeds === undefined && budgetMs !== undefined && this.#turns < RUNS_MAX / shard.total)
  }
}

function expectedMs({ verdicts, verdictsMs, leastMs }: Progress): number {
  return verdicts === 0 ? leastMs : verdictsMs / verdicts
}

function pauseAfter(earlierErrors: number): number {
  return Math.min(FIRST_PAUSE_MS * 5 ** earlierErrors, LONGEST_PAUSE_MS)
}
