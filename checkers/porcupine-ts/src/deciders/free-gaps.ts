/**
 * Finds the next time slot that no interval covers, while intervals are added. The slots, called gaps, are numbered
 * from 0. It uses union-find (Tarjan 1975) with path halving, so each call takes nearly constant time.
 */
export class FreeGaps {
  /**
   * The union-find links. A time slot that no interval covers points to itself, and a covered one points to a later
   * slot. The last entry is never covered.
   */
  readonly #later: Int32Array

  /** Creates `gaps` time slots that no interval covers yet, plus a sentinel at the end that is never covered. */
  constructor(gaps: number) {
    this.#later = new Int32Array(gaps + 1)
    for (let gap = 0; gap <= gaps; gap++) this.#later[gap] = gap
  }

  /** Returns the first time slot at or after `gap` that no interval covers. */
  next(gap: number): number {
    const later = this.#later
    let at = gap
    for (let beyond = later[at] as number; beyond !== at; beyond = later[at] as number) {
      const further = later[beyond] as number
      later[at] = further
      at = further
    }
    return at
  }

  /**
   * Marks the time slots from `from` to `to`, inclusive, as covered by an interval. It does nothing if `to` is below
   * `from`.
   */
  cover(from: number, to: number): void {
    for (let gap = this.next(from); gap <= to; gap = this.next(gap)) this.#later[gap] = gap + 1
  }
}
