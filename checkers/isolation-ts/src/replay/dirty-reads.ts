/** Read uncommitted: a read returns what anybody wrote, and a list shows committed writers in the order of their commits. */
import {
  type History,
  type Initial,
  initialOf,
  type Operation,
  type ReadValue,
  type Scalar,
  type Transaction,
} from '../history.ts'
import { RECENT_WRITES, type Store } from './store.ts'
import { isEmptyValue } from './stored-object.ts'

/** `places`: of a list or set, for each element the place of its writer. `least` and `most`: of a counter. */
type Written = { readonly f: Operation[0]; places: Map<Scalar, number> | undefined; least: number; most: number }

export class DirtyReads {
  readonly #history: History
  readonly #places: Int32Array
  readonly #initial: Initial
  /** The writes of registers. */
  readonly #store: Store
  /** By key: all values of a register that has many. */
  readonly #values = new Map<number, ReadonlySet<ReadValue | undefined>>()
  /** By key: the other objects. */
  readonly #written = new Map<number, Written>()

  /** `places`: by transaction; -1 if it did not commit. `store` is empty. */
  constructor(history: History, places: Int32Array, store: Store, initial: Initial) {
    this.#history = history
    this.#places = places
    this.#initial = initial
    this.#store = store
    history.forEach(this.#writeAll, this)
  }

  /** The place of a transaction with a wrong read, or -1. */
  wrongReader(): number {
    return this.#places[this.#history.findIndex(this.#hasWrongRead, this)] ?? -1
  }

  #writeAll({ ops }: Transaction, txn: number): void {
    for (let at = 0; at < ops.length; at++) {
      const op = ops[at] as Operation
      if (op[0] === 'r') continue
      const key = this.#store.keyIds.of(op[1])
      if (op[0] === 'w') this.#store.write(this.#places[txn] as number, key, 'w', op[2])
      else this.#write(this.#places[txn] as number, key, op[0], op[2])
    }
  }

  #write(place: number, key: number, f: Operation[0], value: Scalar): void {
    const written = this.#written.get(key) ?? { f, places: undefined, least: 0, most: 0 }
    this.#written.set(key, written)
    if (f === 'inc') written[Number(value) < 0 ? 'least' : 'most'] += Number(value)
    else written.places = (written.places ?? new Map()).set(value, place)
  }

  #hasWrongRead({ ops }: Transaction, txn: number): boolean {
    if (this.#places[txn] === -1) return false
    const { keyIds, latest, earlier, values } = this.#store
    for (let at = 0; at < ops.length; at++) {
      const op = ops[at] as Operation
      const value = op[2]
      if (op[0] !== 'r' || value === undefined || value === values[0]) continue
      const key = keyIds.of(op[1])
      let write = latest[key] as number
      for (let left = RECENT_WRITES; write !== 0 && values[write] !== value && left > 0; left--)
        write = earlier[write] as number
      if (values[write] !== value && !this.#canRead(key, initialOf(this.#initial, op[1]), value)) return true
    }
    return false
  }

  #valuesOf(key: number): ReadonlySet<ReadValue | undefined> {
    const { latest, earlier, values } = this.#store
    const all = new Set<Scalar | undefined>()
    for (let write = latest[key] as number; write !== 0; write = earlier[write] as number) all.add(values[write])
    this.#values.set(key, all)
    return all
  }

  #canRead(key: number, initial: Scalar, value: ReadValue): boolean {
    if (this.#store.latest[key] !== 0)
      return value === initial || (this.#values.get(key) ?? this.#valuesOf(key)).has(value)
    const written = this.#written.get(key)
    if (written === undefined) return isEmptyValue(value, initial)
    if (written.f !== 'inc') return hasElements(written, value ?? [])
    const added = Number(value) - Number(initial)
    return Number.isInteger(value ?? 0) && added >= written.least && added <= written.most
  }
}

function hasElements({ f, places }: Written, list: ReadValue): boolean {
  if (!Array.isArray(list) || new Set(list).size < list.length) return false
  let last = -1
  return list.every((element) => {
    const writer = places?.get(element)
    if (writer === undefined || writer === -1 || f === 'add') return writer !== undefined
    const isInOrder = writer >= last
    last = writer
    return isInOrder
  })
}
