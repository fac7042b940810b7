/**
 * Finds stranded work: inputs that a service never finishes although it handles later ones, as when it neither acknowledges nor rejects a message.
 * Ordeal's next restart would free such inputs, and so hide the bug. So the next fault waits for them. If an input gets its result only after a later
 * fault, that is the finding `stranded-work`.
 */
import { until, type Wait } from '../contracts/until.ts'
import { because, type Doubt } from '../core/doubts/doubt.ts'
import { Calm } from '../core/history/calm.ts'
import type { Op } from '../core/history/op.ts'
import type { InputEvent, TriedStep } from '../core/results/service.ts'
import { JUST_HEALED_NS } from '../run/drive/effect-waits.ts'
import type { Feed } from './feed.ts'
import type { SentInput } from './ledger.ts'
import type { Trails } from './trails.ts'

export const RESTARTED = 'restarted the service'
const LOOK_AGAIN_MS = 250
/** After these events, the instance to which a message was delivered no longer has it. */
const RELEASES: readonly InputEvent['what'][] = [
  'acknowledged',
  'rejected',
  'requeued',
  'terminated',
  'killed',
  'exited',
]

export type WorkingApp = {
  readonly feeds: readonly Feed[]
  readonly instances: readonly unknown[]
  readonly trails: Trails
  readonly isAutoAcking: boolean
  readonly mayHaveOutbox: boolean
  readonly recoveryMs: number
  readonly outboxPatienceMs: number
}

/** `step` is the index of the step that is blamed. `cure` is the last thing that ordeal did while the input still had no result. */
type Stranded = { readonly step: number; readonly waitedMs: number; readonly healedNs: number; cure: string }

export class StrandedWork {
  readonly #app: WorkingApp
  readonly #calm = new Calm()
  readonly #stranded = new Map<SentInput, Stranded>()
  /** The current period without a fault, or the last one while a fault is in force. The times are those of `performance.now()`. */
  #calmMs = { from: 0, to: Infinity }
  /** The start of that period on the history's clock. */
  #healedNs = 0

  constructor(app: WorkingApp) {
    this.#app = app
  }

  /** The caller passes every recorded op. */
  note(op: Op): void {
    if (this.#calm.note(op) !== undefined) this.#calmMs.to = performance.now()
    else if ((this.#calm.sinceNs ?? 0) > this.#healedNs) this.#calmMs = { from: performance.now(), to: Infinity }
    this.#healedNs = this.#calm.sinceNs ?? this.#healedNs
  }

  /** True while the next fault must wait. Once one input has used up its time, the run cannot pass, so later faults no longer wait. */
  get isDue(): boolean {
    if (this.#calmMs.to < Infinity || this.#calmMs.from === 0 || this.#stranded.size > 0) return false
    const awaited = this.#app.feeds.flatMap((feed) => this.#awaitedIn(feed).map((input) => ({ feed, input })))
    return awaited.length > 0 && !awaited.some(({ feed, input }) => this.#isOverdue(feed, input))
  }

  /** Waits until the awaited inputs have their results, or until their time is over. */
  async awaitResults(wait: Pick<Wait, 'signal' | 'progress'>): Promise<void> {
    await until({ ...wait, withinMs: Infinity, everyMs: LOOK_AGAIN_MS }, async () => {
      if (this.isDue) for (const feed of this.#app.feeds) if (!feed.followsResults) await feed.readResults()
      return !this.isDue
    })
  }

  /** Call this before anything that could free an input. `cure` says what that is, as in 'restarted the service'. */
  async noteCure(cure: string): Promise<void> {
    for (const feed of this.#app.feeds) {
      const { missing } = feed.ledger
      const isSuspect = (input: SentInput) =>
        this.#stranded.has(input) || this.#waitedMs(input) >= this.#patienceMs(input)
      // Only a fresh read can show that a result is still missing now.
      if (!missing.values().some(isSuspect) || !(await feed.readAgain())) continue
      for (const input of missing) {
        const found = {
          step: input.missingSince ?? 0,
          waitedMs: this.#waitedMs(input),
          healedNs: this.#healedNs,
          ...this.#stranded.get(input),
          cure,
        }
        if (this.#stranded.has(input) || this.#isOverdue(feed, input)) this.#stranded.set(input, found)
      }
    }
  }

  /** Returns a finding for each step whose stranded inputs got their results later. The checkers report the inputs that never got one. */
  doubts(
    steps: readonly Pick<TriedStep, 'name'>[],
    hasResult: (input: SentInput) => boolean = ({ results }) => results > 0,
  ): readonly Doubt[] {
    const freed = [...this.#stranded].flatMap(([input, stranded]) => (hasResult(input) ? stranded : []))
    return [...Map.groupBy(freed, ({ step }) => step)].map(([step, all]) => {
      const name = steps[step]?.name ?? 'faults'
      const inputs = all.length === 1 ? '1 input' : `${all.length} inputs`
      const seconds = Math.floor(all.reduce((least, { waitedMs }) => Math.min(least, waitedMs), Infinity) / 1000)
      const cures = [...new Set(all.map(({ cure }) => cure))].join(' or ')
      const fromNs = all[0]?.healedNs ?? 0
      const cause = name === 'faults' ? 'the faults' : `the step ${name}`
      const when = fromNs === 0 ? 'before the first fault' : `after ${cause}`
      const doubt = because(
        'stranded-work',
        `${when}, ${inputs} had no result for ${seconds} s with no fault in force, ` +
          `and got one only after ordeal had ${cures}`,
      )
      return { ...doubt, period: { fromNs, toNs: fromNs + seconds * 1e9 } }
    })
  }

  /**
   * Returns the inputs for which the next fault should wait. It leaves out those that no wait can help: an input that the service has dropped, and
   * one that the service has not reached while no further inputs are being sent.
   */
  #awaitedIn({ ledger, rate }: Feed): readonly SentInput[] {
    // Under load, some inputs are always in progress. So wait only for those that a fault may have hit, or that later inputs have overtaken.
    const lastMs = this.#calmMs.from + JUST_HEALED_NS / 1e6
    const isOfFault = ({ sentMs, missingSince }: SentInput) =>
      missingSince !== undefined || sentMs <= lastMs || rate === 0
    // A service that works out of order always has overtaken inputs. So wait for one only if it is later than any other has been since the heal.
    const usualMs = ledger.inputs
      .values()
      .reduce((most, { sentMs, lateMs = 0 }) => (sentMs > lastMs ? Math.max(most, lateMs) : most), 0)
    const isOvertaken = ({ passedMs = Infinity }: SentInput) => this.#endMs - passedMs > usualMs
    const mayCome = (input: SentInput) =>
      input.passedMs === undefined ? rate > 0 : this.#isHeld(input) || this.#mayBeInOutbox(input)
    return [...ledger.missing].filter((input) => (isOfFault(input) || isOvertaken(input)) && mayCome(input))
  }

  /** Returns true if an instance has received the input and not released it. A consumer in the test's process cannot be seen, so it may hold any. */
  #isHeld({ id }: SentInput): boolean {
    if (this.#app.instances.length === 0) return true
    const last = this.#app.trails.of(id).findLast(({ what }) => what === 'delivered' || RELEASES.includes(what))
    return last?.what === 'delivered' && !this.#app.isAutoAcking
  }

  /** Returns true if the input has used up its time. That never holds while the service still works through the backlog before that input. */
  #isOverdue({ ledger }: Feed, input: SentInput): boolean {
    const { passedMs } = input
    const isOutOfReach = passedMs !== undefined || this.#endMs - ledger.movedMs(input.id) >= this.#app.recoveryMs
    return isOutOfReach && this.#waitedMs(input) >= this.#patienceMs(input)
  }

  #patienceMs(input: SentInput): number {
    return this.#mayBeInOutbox(input) ? this.#app.outboxPatienceMs : this.#app.recoveryMs
  }

  #mayBeInOutbox(input: SentInput): boolean {
    return input.passedMs !== undefined && !this.#isHeld(input) && this.#app.mayHaveOutbox
  }

  /** Returns how long the input has waited without a fault. For an outbox, that counts only from when a later input showed that the service works. */
  #waitedMs(input: SentInput): number {
    const passedMs = this.#mayBeInOutbox(input) ? input.passedMs : undefined
    return this.#endMs - Math.max(this.#calmMs.from, passedMs ?? input.sentMs)
  }

  get #endMs(): number {
    return Math.min(this.#calmMs.to, performance.now())
  }
}
