/** What a suite, vitest and bisect need of a cell, whatever its kind. cell-runner.ts makes the runners. */
import type { System } from '../contracts/system.ts'
import type { ExplorationScope } from '../core/results/exploration.ts'
import type { CellIdentity, JudgedRun, TimedRun } from '../core/results/suite-result.ts'
import type { Scenario } from '../core/scenario.ts'
import type { Observer } from '../execute/observer.ts'
import type { UserCode } from '../plugins/import-plugin.ts'
import type { JournalEntry } from './journal.ts'
import type { CellRun } from './judged-run.ts'

export type CellContext = Observer & {
  readonly out: string
  /** The folder that CI uploads. If it is given, the commands on a run's page have paths from there. */
  readonly root?: string
  /**
   * Decides whether a finished run's folder is kept. It is called at most once per run. By default the
   * folder is kept.
   */
  readonly keeps?: (run: JudgedRun) => boolean
}

export type CellRunner = {
  readonly system: System
  readonly identity: CellIdentity
  /** An exploration's identity leaves out its options and plans. These are the identities of the runs that its draws vary. */
  readonly startsFrom?: readonly CellIdentity[]
  /** The user's source code that the cell needs. */
  readonly code: readonly UserCode[]
  /**
   * A lower bound on the real time that one run of this cell takes. It is the least length of an ordinary run on
   * real servers, and otherwise 0.
   */
  readonly leastMs: number
  /** True if other runs on the machine could change the verdict, by lengthening an outage or by delaying a script. */
  readonly runsAlone?: boolean
  /** The timeout of a vitest test is computed from these options. Only a cell with an ordinary run has them. */
  readonly length?: Pick<Scenario, 'timeMs' | 'untilPlansEnd' | 'nodes' | 'nemeses' | 'settings'>
  /** If this entry of the suite runs a scripted scenario, the number of alternative scripts that it runs for that scenario. */
  readonly forms?: number
  /** True if only `ordeal suite` can repeat a failure, because the fault plan is a TypeScript object that no CLI option can name. */
  readonly needsSuiteToRepeat?: boolean
  /** The settings from the user's configuration files, if any. They can change while the suite entry's own options stay the same. */
  readonly configured?: Scenario['settings']
  /** Suite entries with the same value here need the same container images. */
  readonly imagesKey: string
  /** Gets the images that the cell's runs need, so that the caller can keep that out of its time limits. */
  getImages(observer: Observer): Promise<unknown>
  /** Only an exploration has this. */
  readonly exploration?: Exploring
  /** Runs the cell with one seed. Rejects with the errors of `executeRun`, or with the signal's reason. */
  run(seed: number, context: CellContext): Promise<CellRun>
}

/** Asks to repeat and shrink one finding of a run. The run's `folder` is relative to that of its shard. */
export type FollowUpOrder = {
  readonly run: TimedRun
  readonly finding: string
  readonly budgetMs: number
  /** The labels of the findings that the exploration has already. A try that shows another one is kept. */
  readonly found: readonly string[]
}

/** Steers an exploration by what its runs have found. Only the process that schedules the runs uses it. */
export type Guide = {
  note(entry: JournalEntry): void
  /** A seed never changes its test, so steering can only skip it. A `poor` one is taken only if no good one follows. */
  rate(seed: number, leftMs: number, budgetMs: number): 'good' | 'poor' | 'impossible'
  /** Returns the follow-up that is due, if any. The caller must make it, and note its entry. */
  nextFollowUp(leftMs: number, budgetMs: number): FollowUpOrder | undefined
}

export type Exploring = {
  readonly scope: ExplorationScope
  readonly guide: Guide
  /** Tries the workloads below `out`, and resolves with those that the guide will skip. If no cluster starts, it skips none. */
  learn(out: string, observer: Observer): Promise<ExplorationScope['untested']>
  /** Resolves with the run of the order, to which it has added the follow-up. */
  followUp(order: FollowUpOrder, context: CellContext): Promise<CellRun>
}
