/**
 * Tracks where in the WAL each entry of a member's current log was written, so that overwritten entries can be
 * reported. It needs 8 bytes per entry and a few per term.
 */
import type { LogPlace } from '../../../harness/core/raft/log.ts'

export type Overwritten = { readonly index: number; readonly term: number; readonly place: LogPlace }

/**
 * A WAL position is packed as `file number * FILE_STRIDE + offset`. This is exact up to 2^53, and no segment is as long
 * as the stride.
 */
const FILE_STRIDE = 2 ** 40

export class CurrentLog {
  readonly #files: string[] = []
  /** The log index of the first tracked entry, whose position is the first element of `#places`. */
  #first = 1
  #places = new Float64Array(1024)
  #length = 0
  /** The log index at which each term begins, in ascending order. */
  #terms: { readonly from: number; readonly term: number }[] = []

  get lastIndex(): number {
    return this.#first + this.#length - 1
  }

  /**
   * Discards all tracked entries and starts the log after `index`, because a snapshot covers everything up to there.
   */
  restart(index: number): void {
    this.#first = index + 1
    this.#length = 0
    this.#terms = []
  }

  /**
   * Removes the entries from `index` on and returns them in order. Returns undefined if writing at `index` would leave
   * a gap in the log.
   */
  cutFrom(index: number): readonly Overwritten[] | undefined {
    if (index > this.lastIndex + 1) return undefined
    if (index < this.#first) {
      // A snapshot covered this index, so the overwritten entries are no longer known.
      this.restart(index - 1)
      return []
    }
    const gone: Overwritten[] = []
    for (let each = index; each <= this.lastIndex; each++)
      gone.push({ index: each, term: this.#termAt(each), place: this.#placeOf(each) })
    this.#length = index - this.#first
    while ((this.#terms.at(-1)?.from ?? 0) >= index) this.#terms.pop()
    return gone
  }

  /** Records the term and WAL position of the next log entry. */
  append(term: number, file: string, offset: number): void {
    if (this.#files.at(-1) !== file) this.#files.push(file)
    if (this.#length === this.#places.length) {
      const larger = new Float64Array(this.#length * 2)
      larger.set(this.#places)
      this.#places = larger
    }
    this.#places[this.#length++] = (this.#files.length - 1) * FILE_STRIDE + offset
    if (this.#terms.at(-1)?.term !== term) this.#terms.push({ from: this.lastIndex, term })
  }

  #termAt(index: number): number {
    let found = 0
    for (const { from, term } of this.#terms) {
      if (from > index) break
      found = term
    }
    return found
  }

  #placeOf(index: number): LogPlace {
    const place = this.#places[index - this.#first] as number
    return { file: this.#files[Math.floor(place / FILE_STRIDE)] ?? '', offset: place % FILE_STRIDE }
  }
}
