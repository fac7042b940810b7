/**
 * Holds the simulator's clock, its event queue and the hash of past events. The clock is true time, in whole
 * microseconds since the simulation began.
 */
import { invariant } from '../../core/errors.ts'
import { EventHash } from './event-hash.ts'
import type { WorldEvent } from './events.ts'
import { EventHeap } from './heap.ts'
import type { Process } from './process.ts'

export class EventQueue {
  readonly hash = new EventHash()
  nowUs = 0
  /** The number of events processed so far. */
  count = 0
  readonly #events: EventHeap<WorldEvent>

  /** `maximum` limits how many events may be queued at once. */
  constructor(maximum: number | undefined) {
    this.#events = new EventHeap(maximum)
  }

  /** Queues an event. An event with a past time happens now, after those already queued for now. */
  push(timeUs: number, event: WorldEvent): void {
    this.#events.push(Math.max(timeUs, this.nowUs), event)
  }

  /** Queues an event before all ordinary events of its time, which is at least a microsecond from now. */
  pushFirst(timeUs: number, event: WorldEvent): void {
    this.#events.push(Math.max(timeUs, this.nowUs + 1), event, true)
  }

  after(delayUs: number, event: WorldEvent): void {
    this.#events.push(this.nowUs + delayUs, event)
  }

  /**
   * Returns the next event and moves the clock to it, or returns undefined if there is none. Obsolete events
   * (`isLeftover`) are skipped without being counted or moving the clock.
   */
  next(isLeftover: (event: WorldEvent, timeUs: number) => boolean): WorldEvent | undefined {
    for (;;) {
      const timeUs = this.#events.nextTimeUs
      const event = this.#events.pop()
      if (timeUs === undefined || event === undefined) return undefined
      if (isLeftover(event, timeUs)) continue
      invariant(timeUs >= this.nowUs, 'simulated time never goes back')
      this.nowUs = timeUs
      this.count++
      return event
    }
  }

  /** Adds an event to the hash. `digest` distinguishes events of the same kind at the same node and time. */
  happened(kind: number, process: Process, digest: number): void {
    this.hash.event(this.nowUs, kind, process.number, digest)
  }
}
