/**
 * Tracks which gaps, numbered from 0, are not yet covered. It uses union-find (Tarjan 1975) with path halving, so each
 * call takes nearly constant time.
 */
export class FreeGaps {
  /** A free gap points to itself, and a covered gap points to a later one. The last entry is always free. */
  readonly #later: Int32Array

  /** One extra gap is added at the end as a sentinel that is never covered. */
  constructor(gaps: number) {
    this.#later = new Int32Array(gaps + 1)
    for (let gap = 0; gap <= gaps; gap++) this.#later[gap] = gap
  }

  /** Returns the first free gap at or after `gap`. */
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

  /** Covers the gaps from `from` to `to`, inclusive. It does nothing if `to` is below `from`. */
  cover(from: number, to: number): void {
    for (let gap = this.next(from); gap <= to; gap = this.next(gap)) this.#later[gap] = gap + 1
  }
}
