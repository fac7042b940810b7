/**
 * Shows in the progress line what a run on real servers is waiting for. A wait appears once it has lasted two seconds,
 * even if progress is otherwise printed less often.
 */
import type { System } from '../contracts/system.ts'
import { RUN_STAGES, type RunStage, type RunTimings } from '../core/results/timings.ts'
import { type RunStatus, statusText } from '../run/drive/progress.ts'
import { Stopwatch } from '../run/stopwatch.ts'
import type { Observer } from './observer.ts'

const LONG_MS = 2_000
const TICK_MS = 250

type Wait = { readonly what: string; readonly sinceMs: number; readonly isStep: boolean; isAnnounced: boolean }

export class Waits {
  /** The observer to give to the run. The latest text passed to its `onStep` is shown as what the run is waiting for. */
  readonly observer: Observer
  readonly #outer: Observer
  readonly #ticks = setInterval(() => this.#tick(), TICK_MS).unref()
  #wait: Wait | undefined

  constructor(outer: Observer) {
    this.#outer = outer
    this.observer = {
      ...outer,
      // Without `onMessage`, log messages would go to `onStep` below, and the progress line would show them as ongoing activities.
      onMessage: outer.onMessage ?? outer.onStep ?? (() => {}),
      onStep: (text) => {
        if (text === this.#wait?.what) return
        this.begin(text)
        outer.onStep?.(text)
      },
      // An image pull or build reports its own progress.
      onProgress: (text) => {
        this.#wait = undefined
        outer.onProgress?.(text)
      },
    }
  }

  /** Records what the run now waits for. The progress line shows it only if the wait becomes long. */
  begin(what: string): void {
    this.#note(what, true)
  }

  /** Shows the status of the clients and faults. The checking phase is shown at once, because the checkers block the event loop. */
  show(status: RunStatus): void {
    this.#note(status.waitsFor, false)
    this.#outer.onProgress?.(() => statusText(status), status.phase === 'checking' || this.#announce())
  }

  stop(): void {
    clearInterval(this.#ticks)
  }

  #note(what: string | undefined, isStep: boolean): void {
    if (what === this.#wait?.what) return
    this.#wait = what === undefined ? undefined : { what, sinceMs: performance.now(), isStep, isAnnounced: false }
  }

  /** Returns true only the first time that it is called after the current wait has lasted `LONG_MS` milliseconds. */
  #announce(): boolean {
    const wait = this.#wait
    if (wait === undefined || wait.isAnnounced) return false
    wait.isAnnounced = performance.now() - wait.sinceMs >= LONG_MS
    return wait.isAnnounced
  }

  #tick(): void {
    const wait = this.#wait
    if (wait?.isStep !== true) return
    const isUrgent = this.#announce()
    const seconds = Math.floor((performance.now() - wait.sinceMs) / 1000)
    if (wait.isAnnounced) this.#outer.onProgress?.(() => `${wait.what}, ${seconds} s`, isUrgent)
  }
}

/** The progress line shows these texts if a stage of the run is slow. The other stages report their own progress. */
const DOING: { readonly [stage in RunStage]?: string } = {
  images: 'looking for the images',
  start: 'preparing the cluster',
  evidence: 'collecting the logs and states of the nodes',
  removal: 'removing what the run created',
}

export type RunProgress = Observer & {
  onStage(stage: RunStage): void
  onStatus(status: RunStatus): void
  /** Receives the run's next activity, which is shown only if it is slow. */
  onWait(what: string): void
  timings(): { readonly timings?: RunTimings }
  stop(): void
}

/** Shows a run's progress, and times its stages. A simulated run waits for nothing, and its record must not depend on the wall clock. */
export function trackProgress({ runtime }: System, observer: Observer): RunProgress {
  let wasViolated = false
  const noted = (status: RunStatus): RunStatus => {
    if (status.isViolated && !wasViolated) observer.onViolation?.()
    wasViolated ||= status.isViolated === true
    return status
  }
  if (runtime === 'sim') {
    const onStatus = (status: RunStatus): void => {
      noted(status)
      observer.onProgress?.(() => statusText(status))
    }
    return { ...observer, onStatus, onStage() {}, onWait() {}, timings: () => ({}), stop() {} }
  }
  const stopwatch = new Stopwatch(RUN_STAGES, () => performance.now())
  const waits = new Waits(observer)
  const onStage = (stage: RunStage): void => {
    stopwatch.begin(stage)
    if (DOING[stage] !== undefined) waits.begin(DOING[stage])
  }
  onStage('images')
  return {
    ...waits.observer,
    onStage,
    onStatus: (status) => waits.show(noted(status)),
    onWait: (what) => waits.begin(what),
    timings: () => ({ timings: stopwatch.stop() }),
    stop: () => waits.stop(),
  }
}
