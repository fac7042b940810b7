/**
 * The named timers of one incarnation of a simulated node. Nodes reset their timers at nearly every message, so each
 * timer keeps at most one valid event queued. A postponed timer is queued again only when its earlier event comes up.
 * Deadlines are by the node's own clock, and queued events by true time. A kill discards all timers, and their queued
 * events are then ignored.
 */
import type { SimClock } from './clock.ts'

const NEVER = -1

export type Timer = {
  readonly name: string
  /** The timer's index, in the order in which this incarnation first set its timers. */
  readonly number: number
  /** The time at which the timer is due by the node's clock, or NEVER. */
  deadlineUs: number
  /** The true time of the timer's valid queued event, or NEVER. Its other queued events are obsolete. */
  queuedUs: number
}

export class Timers {
  readonly #timers = new Map<string, Timer>()
  readonly #clock: SimClock

  constructor(clock: SimClock) {
    this.#clock = clock
  }

  /** Sets the timer's deadline. Returns the timer if the caller must queue an event for it at `queuedUs`. */
  set(name: string, deadlineUs: number): Timer | undefined {
    let timer = this.#timers.get(name)
    if (timer === undefined) {
      timer = { name, number: this.#timers.size, deadlineUs: NEVER, queuedUs: NEVER }
      this.#timers.set(name, timer)
    }
    timer.deadlineUs = deadlineUs
    return this.#mustQueue(timer) ? timer : undefined
  }

  cancel(name: string): void {
    const timer = this.#timers.get(name)
    if (timer !== undefined) timer.deadlineUs = NEVER
  }

  cancelAll(): void {
    for (const timer of this.#timers.values()) timer.deadlineUs = NEVER
  }

  /** Returns the timers that need an earlier event after the node's clock has changed. */
  afterClockChange(): readonly Timer[] {
    return [...this.#timers.values()].filter((timer) => timer.deadlineUs !== NEVER && this.#mustQueue(timer))
  }

  /**
   * Decides what to do with a timer's event that was just taken from the queue. Returns `due` if the timer has expired,
   * and `nothing` if the event is obsolete or the timer was cancelled. If the timer was postponed, it returns the time
   * for which the event must be queued again.
   */
  eventAt(timer: Timer, eventUs: number): 'due' | 'nothing' | { readonly againUs: number } {
    if (timer.queuedUs !== eventUs) return 'nothing'
    timer.queuedUs = NEVER
    if (timer.deadlineUs === NEVER) return 'nothing'
    const dueUs = this.#clock.whenUs(timer.deadlineUs)
    if (dueUs > eventUs) {
      timer.queuedUs = dueUs
      return { againUs: dueUs }
    }
    return 'due'
  }

  /**
   * Returns true, only once, if the timer fires now. A node that was paused may have reset the timer since its event
   * came up.
   */
  fires(timer: Timer, nowUs: number): boolean {
    if (timer.deadlineUs === NEVER || this.#clock.at(nowUs) < timer.deadlineUs) return false
    timer.deadlineUs = NEVER
    return true
  }

  #mustQueue(timer: Timer): boolean {
    const dueUs = this.#clock.whenUs(timer.deadlineUs)
    if (timer.queuedUs !== NEVER && timer.queuedUs <= dueUs) return false
    timer.queuedUs = dueUs
    return true
  }
}
