/**
 * Collects what the operations on a log reveal about each offset: its value, the append that got it, and the time by
 * which it must be filled.
 */
import type { Gap } from './append-log-gaps.ts'
import type { Columns } from './history.ts'

export const NOBODY = -1

export class LogOffsets {
  readonly #end: Float64Array
  readonly #values: unknown[]
  /** For each offset, the first operation that reported its value, and the append that got it. NOBODY means none. */
  readonly #teller: Int32Array
  readonly #append: Int32Array
  /** For each offset, the first operation to return among those that saw the log end exactly there. */
  readonly #soonest: Int32Array
  #length = 0

  /** Reserves room for the log offsets below `most`. */
  constructor({ end }: Columns, most: number) {
    this.#end = end
    this.#values = new Array(most)
    this.#teller = new Int32Array(most).fill(NOBODY)
    this.#append = new Int32Array(most).fill(NOBODY)
    this.#soonest = new Int32Array(most).fill(NOBODY)
  }

  valueAt(offset: number): unknown {
    return this.#values[offset]
  }

  tellerOf(offset: number): number {
    return this.#teller[offset] as number
  }

  /**
   * Records that the operation saw this value at the offset. Returns an operation that reported another value there, or
   * NOBODY.
   */
  tell(operation: number, offset: number, value: unknown): number {
    const teller = this.#teller[offset] as number
    if (teller === NOBODY) {
      this.#teller[offset] = operation
      this.#values[offset] = value
    } else if (this.#values[offset] !== value) return teller
    return NOBODY
  }

  /**
   * Records that the operation shows the log to have had at least `length` entries by the time it returned. `length`
   * must be positive.
   */
  reach(operation: number, length: number): void {
    const soonest = this.#soonest[length - 1] as number
    if (soonest === NOBODY || (this.#end[operation] as number) < (this.#end[soonest] as number))
      this.#soonest[length - 1] = operation
    if (length > this.#length) this.#length = length
  }

  /** Records that the append got this offset. Returns another append that got the same offset, or NOBODY. */
  fill(append: number, offset: number): number {
    const other = this.#append[offset] as number
    if (other === NOBODY) this.#append[offset] = append
    return other
  }

  /** Returns the offsets that must be filled although no append returned them, in ascending order. */
  gaps(): readonly Gap[] {
    const gaps: Gap[] = []
    let due = NOBODY
    for (let offset = this.#length - 1; offset >= 0; offset--) {
      const soonest = this.#soonest[offset] as number
      if (due === NOBODY || (soonest !== NOBODY && (this.#end[soonest] as number) < (this.#end[due] as number)))
        due = soonest
      if (this.#append[offset] !== NOBODY) continue
      const isKnown = this.#teller[offset] !== NOBODY
      gaps.push({ offset, due, ...(isKnown ? { value: this.#values[offset] } : {}) })
    }
    return gaps.reverse()
  }
}
