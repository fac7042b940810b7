/** Runs candidate fault schedules for the shrinker, each as an ordinary run on a fresh cluster, within a total time budget. */
import { rmSync } from 'node:fs'
import { isPlanInDoubt } from '../../../reports/plan-steps.ts'
import { planSizeText } from '../../../reports/text/shrink.ts'
import { TIMER_MAX_MS } from '../../core/duration.ts'
import { EnvironmentError, UsageError } from '../../core/errors.ts'
import { planText } from '../../core/plan/write.ts'
import { showsFinding } from '../../core/results/finding.ts'
import { mayComeFromOverload } from '../../core/results/overload.ts'
import { executeRun } from '../execute-run.ts'
import type { FinishedRun } from '../finished-run.ts'
import { type Observer, prefixed } from '../observer.ts'
import type { FailedRun } from './failed-run.ts'
import type { TryOutcome } from './search.ts'
import { sizeOf, type Timeline } from './timeline.ts'

/** A cluster may fail to start once by chance. After this many failures in a row, more tries would only waste the budget. */
const FAILURES_MAX = 3

export type ExampleRun = Pick<FinishedRun, 'directory' | 'record'>

export type TryOptions = {
  readonly budgetMs: number
  /** This callback receives each try that reached a verdict, while its folder still exists. */
  readonly onTried?: (run: FinishedRun) => void
}

export class ShrinkTries {
  /** The number of tries that reached a verdict. */
  count = 0
  /** The error that stopped the tries before the time budget was used up. */
  failure: EnvironmentError | undefined
  readonly #failed: FailedRun
  readonly #folder: string
  readonly #observer: Observer
  readonly #onTried: TryOptions['onTried']
  readonly #endMs: number
  readonly #timeUp: AbortSignal
  readonly #examples = new Map<string, ExampleRun>()
  /** The sets of settings with which a cluster is known to start. */
  readonly #started: Set<string>
  /** The time that each try took beyond its main phase: to start the cluster, to let it recover, and to check. */
  readonly #overheadsMs: number[] = []

  /** Each run of a candidate fault schedule gets its own subfolder of `folder`. */
  constructor(failed: FailedRun, folder: string, { budgetMs, onTried }: TryOptions, observer: Observer) {
    this.#failed = failed
    this.#started = new Set([failed.timeline.settings.join()])
    this.#folder = folder
    this.#observer = observer
    this.#onTried = onTried
    this.#endMs = performance.now() + budgetMs
    this.#timeUp = AbortSignal.timeout(Math.min(Math.max(0, Math.floor(budgetMs)), TIMER_MAX_MS))
  }

  keyOf(timeline: Timeline): string {
    const { settings, lines } = timeline
    return JSON.stringify([lines ?? planText(this.#failed.planOf(timeline)), settings])
  }

  /** Returns the first run in which this fault schedule reproduced the finding. The folders of its other runs are deleted. */
  exampleOf(timeline: Timeline): ExampleRun | undefined {
    return this.#examples.get(this.keyOf(timeline))
  }

  hasTimeFor(timelines: readonly Timeline[]): boolean {
    const medianMs = this.#overheadsMs.toSorted((a, b) => a - b)[this.#overheadsMs.length >> 1] ?? 0
    const costsMs = timelines.map(({ timeNs }) => (this.#failed.isSimulated ? 0 : medianMs + timeNs / 1e6))
    return costsMs.reduce((sum, ms) => sum + ms, performance.now()) < this.#endMs
  }

  /** Whether the faults reproduce the finding, or undefined if time is up or clusters keep failing. Only runs with a verdict count. */
  async shows(timeline: Timeline): Promise<TryOutcome | undefined> {
    for (let failures = 1; ; failures++) {
      try {
        return await this.#run(timeline)
      } catch (error) {
        this.#observer.signal?.throwIfAborted()
        if (this.#timeUp.aborted) return undefined
        // Shrinking may leave a fault with nodes that its type cannot target, or remove a setting that a fault or the workload needs.
        const hasNewSettings = !this.#started.has(timeline.settings.join())
        if (error instanceof UsageError && (error.code === 'PLAN_MISTAKE' || hasNewSettings)) return 'impossible'
        if (!(error instanceof EnvironmentError)) throw error
        this.#observer.onMessage?.(`a try reached no verdict: ${error.message}`)
        if (failures < FAILURES_MAX) continue
        if (hasNewSettings) return 'impossible'
        this.failure = error
        return undefined
      }
    }
  }

  async #run(timeline: Timeline): Promise<TryOutcome> {
    const beganMs = performance.now()
    const { signal } = this.#observer
    const left = () => `${Math.max(0, Math.round((this.#endMs - performance.now()) / 1000))} s to go`
    const run = await executeRun(this.#failed.runOf(timeline), this.#folder, {
      ...prefixed(
        this.#observer,
        () => `try ${this.count + 1}, ${planSizeText(sizeOf(timeline), timeline.settings)}, ${left()}: `,
      ),
      signal: signal === undefined ? this.#timeUp : AbortSignal.any([signal, this.#timeUp]),
    })
    const { record, directory } = run
    this.#onTried?.(run)
    this.count += 1
    this.#started.add(timeline.settings.join())
    this.#overheadsMs.push(performance.now() - beganMs - (record.stopped?.timeNs ?? timeline.timeNs) / 1e6)
    const { finding, wasOverloaded } = this.#failed
    const isShown = showsFinding(record, finding)
    // If the machine was overloaded in this try but not in the first run, the load may have caused the finding, and not the faults.
    const isHit = isShown && (wasOverloaded || !mayComeFromOverload(record, finding))
    if (isHit && this.exampleOf(timeline) === undefined) this.#examples.set(this.keyOf(timeline), { record, directory })
    else rmSync(directory, { recursive: true, force: true })
    return isHit || ((isShown || isPlanInDoubt(record)) && 'incomplete')
  }
}
