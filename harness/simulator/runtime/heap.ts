/**
 * The simulator's event queue is a binary heap ordered by time and then by insertion, so the next event is always
 * deterministic. Keys are stored in typed arrays. Its size is bounded, since a queue that grows without limit indicates
 * a bug.
 *
 * Most events are messages and syncs, which are due long before the timers and deadlines that fill the heap. An event
 * that precedes the whole heap therefore waits in a short sorted list, which is much cheaper.
 */
import { InternalError } from '../../core/errors.ts'

const INITIAL_CAPACITY = 1024
const EVENT_QUEUE_MAX = 4_000_000
/** Subtracted from an event's sequence number to run it before others due at the same time. A double holds the result exactly. */
const FIRST = 2 ** 52
const SOON_MAX = 32

export class EventHeap<Item> {
  readonly #maximum: number
  #times = new Float64Array(INITIAL_CAPACITY)
  #sequences = new Float64Array(INITIAL_CAPACITY)
  readonly #items: Item[] = []
  #nextSequence = 0
  /** The short sorted list of events that are due before all those in the heap. Its earliest event is last. */
  readonly #soonTimes = new Float64Array(SOON_MAX)
  readonly #soonSequences = new Float64Array(SOON_MAX)
  readonly #soonItems: (Item | undefined)[] = Array.from({ length: SOON_MAX })
  #soon = 0

  constructor(maximum: number = EVENT_QUEUE_MAX) {
    this.#maximum = maximum
  }

  get size(): number {
    return this.#items.length + this.#soon
  }

  /** The time of the next event, or undefined if the queue is empty. */
  get nextTimeUs(): number | undefined {
    if (this.#isSoonNext()) return this.#soonTimes[this.#soon - 1]
    return this.#items.length === 0 ? undefined : this.#times[0]
  }

  /**
   * Queues an event. With `isFirst`, it comes before the ordinary events of its time. Throws InternalError EVENT_QUEUE_FULL if the
   * queue has reached its maximum size.
   */
  push(timeUs: number, item: Item, isFirst = false): void {
    const size = this.#items.length
    if (size + this.#soon >= this.#maximum)
      throw new InternalError('EVENT_QUEUE_FULL', `more than ${this.#maximum} events are queued in the simulator`, {
        facts: { timeUs, maximum: this.#maximum },
      })
    if (!isFirst && this.#soon < SOON_MAX && size > 0 && timeUs < this.#timeAt(0)) {
      this.#pushSoon(timeUs, item)
      return
    }
    if (size === this.#times.length) this.#grow()
    this.#items.push(item)
    this.#siftUp(size, timeUs, this.#nextSequence++ - (isFirst ? FIRST : 0), item)
  }

  /** Removes and returns the next event, or undefined if the queue is empty. */
  pop(): Item | undefined {
    if (this.#isSoonNext()) {
      const item = this.#soonItems[--this.#soon]
      this.#soonItems[this.#soon] = undefined
      return item
    }
    const last = this.#items.pop()
    if (last === undefined) return undefined
    const size = this.#items.length
    if (size === 0) return last
    const first = this.#items[0] as Item
    this.#siftDown(this.#timeAt(size), this.#sequenceAt(size), last)
    return first
  }

  #pushSoon(timeUs: number, item: Item): void {
    const times = this.#soonTimes
    const sequences = this.#soonSequences
    const items = this.#soonItems
    let i = this.#soon++
    for (; i > 0 && (times[i - 1] as number) <= timeUs; i--) {
      times[i] = times[i - 1] as number
      sequences[i] = sequences[i - 1] as number
      items[i] = items[i - 1]
    }
    times[i] = timeUs
    sequences[i] = this.#nextSequence++
    items[i] = item
  }

  #isSoonNext(): boolean {
    const last = this.#soon - 1
    if (last < 0) return false
    return (
      this.#items.length === 0 ||
      !this.#isBefore(0, this.#soonTimes[last] as number, this.#soonSequences[last] as number)
    )
  }

  #siftUp(from: number, timeUs: number, sequence: number, item: Item): void {
    let i = from
    while (i > 0) {
      const parent = (i - 1) >> 1
      if (this.#isBefore(parent, timeUs, sequence)) break
      this.#move(parent, i)
      i = parent
    }
    this.#put(i, timeUs, sequence, item)
  }

  #siftDown(timeUs: number, sequence: number, item: Item): void {
    const size = this.#items.length
    let i = 0
    for (;;) {
      let child = 2 * i + 1
      if (child >= size) break
      const right = child + 1
      if (right < size && this.#isBefore(right, this.#timeAt(child), this.#sequenceAt(child))) child = right
      if (!this.#isBefore(child, timeUs, sequence)) break
      this.#move(child, i)
      i = child
    }
    this.#put(i, timeUs, sequence, item)
  }

  #isBefore(i: number, timeUs: number, sequence: number): boolean {
    const time = this.#timeAt(i)
    return time < timeUs || (time === timeUs && this.#sequenceAt(i) < sequence)
  }

  #timeAt(i: number): number {
    return this.#times[i] as number
  }

  #sequenceAt(i: number): number {
    return this.#sequences[i] as number
  }

  #move(from: number, to: number): void {
    this.#put(to, this.#timeAt(from), this.#sequenceAt(from), this.#items[from] as Item)
  }

  #put(i: number, timeUs: number, sequence: number, item: Item): void {
    this.#times[i] = timeUs
    this.#sequences[i] = sequence
    this.#items[i] = item
  }

  #grow(): void {
    const times = new Float64Array(this.#times.length * 2)
    const sequences = new Float64Array(this.#times.length * 2)
    times.set(this.#times)
    sequences.set(this.#sequences)
    this.#times = times
    this.#sequences = sequences
  }
}
