/** Says which writes of one key an answer proves to be missing. After one pass over the key, a question about a last answer takes constant time. */
import type { KeyAccess } from '../../core/history/key-accesses.ts'
import type { Json } from '../../core/json.ts'
import { shows } from './replica-answers.ts'

/** If the outcome is unknown, `end` is that of the first read that proves that the write took effect, and `wasOnlyRead` is set. */
export type KeyWrite = KeyAccess & { readonly wasOnlyRead?: true }

export class KeyWrites {
  readonly all: readonly KeyAccess[]
  /** Each replica's last answer. */
  readonly last: readonly KeyAccess[]
  /** The writes and adds, in the order of their calls. */
  readonly writes: readonly KeyWrite[]
  readonly #byValue: ReadonlyMap<Json, readonly KeyAccess[]>
  readonly #firstReads = new Map<Json, KeyAccess>()
  /** For each value, the index by which all its writes had taken effect. */
  readonly #writtenBy = new Map<Json, number>()
  /** The arguments of operations that may have changed the key in any way. */
  readonly #others: ReadonlySet<Json>
  readonly #lastElements = new Map<Json, ReadonlySet<Json>>()
  readonly #newestShown = new Map<Json, number>()

  constructor(all: readonly KeyAccess[], last: readonly KeyAccess[]) {
    this.all = all
    this.last = last
    const writes = all.filter(({ kind }) => kind === 'write' || kind === 'add')
    this.#byValue = Map.groupBy(writes, ({ value }) => value)
    this.#others = new Set(all.filter(({ kind }) => kind === 'other').map(({ value }) => value))
    for (const read of all.filter(({ kind }) => kind === 'read').sort((a, b) => a.end - b.end))
      for (const value of valuesIn(read)) if (!this.#firstReads.has(value)) this.#firstReads.set(value, read)
    this.writes = writes.map((write) => {
      const read = write.end === Infinity ? this.firstReadOf(write) : undefined
      return read === undefined ? write : { ...write, end: read.end, wasOnlyRead: true }
    })
    for (const { value, end } of this.writes)
      this.#writtenBy.set(value, Math.max(end, this.#writtenBy.get(value) ?? -1))
    for (const { value } of last) if (Array.isArray(value)) this.#lastElements.set(value, new Set(value))
  }

  isOnlyWriter({ value }: KeyAccess): boolean {
    return this.#byValue.get(value)?.length === 1
  }

  /** Returns the first read that shows this very write, unless its value may have another source. A key starts without a value. */
  firstReadOf(write: KeyAccess): KeyAccess | undefined {
    if (write.value === null || !this.isOnlyWriter(write) || this.#mayBeChanged(write)) return undefined
    const read = this.#firstReads.get(write.value)
    return read !== undefined && read.end > write.call ? read : undefined
  }

  shows(answer: KeyAccess, write: KeyAccess): boolean {
    return this.#lastElements.get(answer.value)?.has(write.value) ?? shows(answer, write)
  }

  /** Returns true if the answer shows a state from before the write. Otherwise it shows the write, or one that may have replaced it. */
  lacks(answer: KeyAccess, write: KeyAccess): boolean {
    if (answer.revision !== undefined && write.revision !== undefined)
      return answer.revision <= write.revision && !this.shows(answer, write)
    if (answer.kind !== 'read' || this.shows(answer, write) || this.#mayBeChanged(write)) return false
    if (write.kind === 'add') return true
    // A value that no known write has may have been written at any time.
    const endOf = (value: Json): number => this.#writtenBy.get(value) ?? (value === null ? -1 : Infinity)
    const endOfWrites = () => valuesIn(answer).reduce<number>((most, each) => Math.max(most, endOf(each)), -1)
    const newest = this.#newestShown.get(answer.value) ?? endOfWrites()
    this.#newestShown.set(answer.value, newest)
    return newest < write.call
  }

  #mayBeChanged({ kind, value }: KeyAccess): boolean {
    return kind === 'add' ? this.#others.has(value) : this.#others.size > 0
  }
}

function valuesIn({ value }: KeyAccess): readonly Json[] {
  return Array.isArray(value) ? value : [value]
}
