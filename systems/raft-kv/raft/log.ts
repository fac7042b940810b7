/**
 * Implements the replicated log (Raft paper, section 5.3) as an immutable value. Indexes start at 1. The `base` is the
 * last entry that was compacted away (section 7), initially (0, 0).
 *
 * Like a Go slice, a log is a view of a prefix of a shared array. Appending to the view that ends where the array ends
 * copies nothing, and other views do not see the new elements. Appending to a shorter view copies it first.
 */
import { invariant } from '../../../harness/core/errors.ts'
import type { EntryId } from '../../../harness/core/raft/message.ts'
import type { LogView } from '../../../harness/core/raft/view.ts'
import type { CommandIdentity, KvCommand } from '../machine/command.ts'
import type { RaftConfig } from './configuration.ts'

/**
 * A log entry is a client's command, a leader's no-op, or a configuration, which takes effect as soon as it is appended
 * (Raft paper, section 6).
 */
export type Entry =
  | { readonly type: 'command'; readonly term: number; readonly command: KvCommand; readonly session: CommandIdentity }
  | { readonly type: 'no-op'; readonly term: number }
  | { readonly type: 'configuration'; readonly term: number; readonly configuration: RaftConfig }

export class Log implements LogView {
  readonly snapshot: EntryId
  readonly lastIndex: number
  /** The entry with log index i is at array position i - snapshot.index - 1. */
  readonly #shared: Entry[]

  private constructor(base: EntryId, shared: Entry[], lastIndex: number) {
    this.snapshot = base
    this.#shared = shared
    this.lastIndex = lastIndex
  }

  static of(entries: readonly Entry[], base: EntryId = { term: 0, index: 0 }): Log {
    return new Log(base, [...entries], base.index + entries.length)
  }

  get firstIndex(): number {
    return this.snapshot.index + 1
  }

  get lastTerm(): number {
    return this.termAt(this.lastIndex) ?? 0
  }

  /**
   * Returns the term of the entry at `index`, which may be the last compacted entry. Returns undefined for an earlier
   * index or one beyond the log's end.
   */
  termAt(index: number): number | undefined {
    const { snapshot } = this
    if (index <= snapshot.index) return index === snapshot.index ? snapshot.term : undefined
    return index <= this.lastIndex ? this.#shared[index - snapshot.index - 1]?.term : undefined
  }

  /** Returns the entry at `index`, which must be between firstIndex and lastIndex. */
  at(index: number): Entry {
    const entry = index <= this.lastIndex ? this.#shared[index - this.snapshot.index - 1] : undefined
    invariant(entry !== undefined, 'an entry is asked for within the log', { index, lastIndex: this.lastIndex })
    return entry
  }

  commandAt(index: number): unknown {
    return this.at(index)
  }

  /** Returns at most `count` entries, starting at `index`. */
  entriesFrom(index: number, count: number = Number.POSITIVE_INFINITY): readonly Entry[] {
    const from = index - this.snapshot.index - 1
    return this.#shared.slice(from, Math.min(this.lastIndex - this.snapshot.index, from + count))
  }

  append(entries: readonly Entry[]): Log {
    if (entries.length === 0) return this
    const length = this.lastIndex - this.snapshot.index
    const shared = this.#shared.length === length ? this.#shared : this.#shared.slice(0, length)
    for (const entry of entries) shared.push(entry)
    return new Log(this.snapshot, shared, this.lastIndex + entries.length)
  }

  /** Returns the log without the entry at `index` and all later entries. */
  truncatedFrom(index: number): Log {
    return index > this.lastIndex ? this : new Log(this.snapshot, this.#shared, index - 1)
  }

  /** Returns the log without the entries up to and including `index`, which a snapshot covers. */
  compactedTo(index: number): Log {
    const term = this.termAt(index)
    if (term === undefined || index <= this.snapshot.index) return this
    return Log.of(this.entriesFrom(index + 1), { term, index })
  }

  /**
   * Returns the first retained index whose entry has at least this term, or lastIndex + 1 if there is none. Binary
   * search works because terms never decrease in a log.
   */
  firstIndexOfTerm(term: number): number {
    let low = this.firstIndex
    let high = this.lastIndex + 1
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.termAt(middle) ?? 0) < term) low = middle + 1
      else high = middle
    }
    return low
  }
}

/**
 * Returns the first index at which two versions of one node's log differ. `after` must have been derived from `before`.
 */
export function firstDifference(before: Log, after: Log): number {
  let index = Math.min(before.lastIndex, after.lastIndex)
  const least = Math.max(before.snapshot.index, after.snapshot.index)
  while (index > least && before.at(index) !== after.at(index)) index--
  return index + 1
}
