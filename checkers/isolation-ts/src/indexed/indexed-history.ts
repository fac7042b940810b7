/**
 * A history with an index that gives the object type of each key (register, list, set or counter) and the writer of
 * each value.
 */
import { type Groups, group, inverted } from '../graph.ts'
import {
  type History,
  type Initial,
  initialOf,
  type KeyName,
  malformed,
  nameOf,
  type Scalar,
  shown,
} from '../history.ts'
import { COUNTER, Columns, LIST, READ, REGISTER, SET, UNANSWERED } from './columns.ts'
import { NO_WRITE, Writes } from './writes.ts'

/** The names of the object types that a key can have, indexed by their numeric codes. */
const KIND_NAMES = ['unwritten', 'register', 'list', 'set', 'counter'] as const

export type Key = {
  readonly id: number
  readonly name: KeyName
  readonly initial: Scalar
  readonly kind: (typeof KIND_NAMES)[number]
  /** For a counter, the total amount that each writing transaction adds. */
  amounts: Map<number, number> | undefined
  /** For a counter, the sum of all negative increments and the sum of all positive ones. */
  least: number
  most: number
}

export class IndexedHistory {
  readonly history: History
  readonly initial: Initial
  readonly columns: Columns
  readonly writes: Writes
  readonly opCount: number
  readonly readCount: number
  readonly keyCount: number
  /** Each key's initial value, encoded as an integer like the values of operations. */
  readonly initialCodes: Int32Array
  /**
   * Caches of the key objects and their writers. They are built on demand, because the weak levels need neither for
   * registers with unique values.
   */
  readonly #keys: (Key | undefined)[]
  #writers: Groups | undefined

  /** Indexes the history. Throws MalformedHistory if it is not well formed. */
  constructor(history: History, initial: Initial) {
    const columns = new Columns(history)
    const { names } = columns.keyIds
    this.history = history
    this.initial = initial
    this.columns = columns
    this.writes = new Writes(history, columns)
    this.opCount = columns.kinds.length - 1
    this.readCount = this.opCount - this.writes.count
    this.keyCount = names.length
    this.initialCodes =
      typeof initial === 'object' && initial !== null
        ? Int32Array.from(names, (name) => columns.codeOf(initialOf(initial, name)))
        : new Int32Array(names.length).fill(columns.codeOf(initial))
    this.#keys = new Array(names.length)
    if ([LIST, SET, COUNTER].some((kind) => columns.kinds.includes(kind))) columns.kinds.forEach(this.#checkWrite, this)
  }

  key(id: number): Key {
    this.#keys[id] ??= this.#newKey(id)
    return this.#keys[id]
  }

  /** Looks up a key by name. The key must occur in the history. */
  keyNamed(name: KeyName): Key {
    return this.key(this.columns.keyIds.of(name))
  }

  /** Returns all keys, indexed by id. */
  keys(): readonly Key[] {
    return this.columns.keyIds.names.map((_, id) => this.key(id))
  }

  /** Returns the transactions that write the key, in ascending order, whether they committed or not. */
  writersOf(key: Key): Int32Array {
    this.#writers ??= inverted(this.writes.written, this.keyCount)
    return group(this.#writers, key.id)
  }

  #newKey(id: number): Key {
    const name = this.columns.keyIds.names[id] as KeyName
    const kind = KIND_NAMES[this.writes.kinds[id] as number] as Key['kind']
    return { id, name, initial: initialOf(this.initial, name), kind, amounts: undefined, least: 0, most: 0 }
  }

  #checkWrite(kind: number, row: number): void {
    if (kind === READ || kind === UNANSWERED) return
    const { history, columns, writes } = this
    const key = this.key(columns.keys[row] as number)
    const txn = writes.txn(row)
    const repeats = writes.repeats[row] as number
    if (key.kind !== KIND_NAMES[kind])
      throw malformed(
        history,
        txn,
        `it writes key ${shown(key.name)} as a ${KIND_NAMES[kind]}, but that key is a ${key.kind}`,
      )
    if (kind === COUNTER) this.#increment(txn, key, Number(columns.operation(row)[2]))
    else if (kind !== REGISTER && repeats !== NO_WRITE) {
      const added = `${nameOf(history, writes.txn(repeats))} has already added ${shown(columns.operation(row)[2])}`
      throw malformed(history, txn, `${added} to key ${shown(key.name)}; the elements of a ${key.kind} must be unique`)
    }
  }

  #increment(txn: number, key: Key, amount: number): void {
    key.amounts ??= new Map()
    key.amounts.set(txn, (key.amounts.get(txn) ?? 0) + amount)
    if (amount < 0) key.least += amount
    else key.most += amount
    const initial = key.initial ?? 0
    if (typeof initial !== 'number' || !Number.isSafeInteger(Math.abs(initial) + key.most - key.least))
      throw malformed(this.history, txn, `counter ${shown(key.name)} must hold integers whose sum stays below 2^53`)
  }
}
