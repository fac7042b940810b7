/**
 * A log of writes in typed arrays. A write is its number, from 1; 0 stands for the initial value. The end of the log answers most
 * reads of a register, so a register becomes a StoredObject only when a read needs its older versions.
 */
import type { Arena } from '../arena.ts'
import {
  type History,
  type Initial,
  initialOf,
  type KeyName,
  type Operation,
  opCountOf,
  type ReadValue,
  type Scalar,
} from '../history.ts'
import { KeyIds } from '../key-ids.ts'
import { StoredObject } from './stored-object.ts'

/** A search for a value looks at this many writes of the key. */
const RECENT_WRITES = 32

export class Store {
  count = 0
  readonly keyIds: KeyIds
  /** By key: its last write. */
  readonly latest: Int32Array
  /** By write: the write of the same key before it, its key, and the place of its writer. */
  readonly earlier: Int32Array
  readonly keys: Int32Array
  readonly writers: Int32Array
  /** By write: the value of a register; undefined for the other objects. */
  readonly values: (Scalar | undefined)[]
  readonly #initial: Initial
  readonly #objects = new Map<number, StoredObject>()
  /** By key: the last write that its object has. */
  readonly #applied: Int32Array

  constructor(history: History, initial: Initial, arena: Arena) {
    const room = opCountOf(history) + 1
    this.keyIds = new KeyIds(arena.ints(room))
    this.latest = arena.ints(room)
    this.earlier = arena.ints(room)
    this.keys = arena.ints(room)
    this.writers = arena.ints(room).fill(-1, 0, 1)
    // Null is the only initial value that an object of any kind may return.
    this.values = [initial === null ? null : undefined]
    this.#initial = initial
    this.#applied = arena.ints(room)
  }

  write(place: number, key: number, f: Operation[0], value: Scalar): void {
    const write = ++this.count
    this.earlier[write] = this.latest[key] as number
    this.latest[key] = write
    this.keys[write] = key
    this.writers[write] = place
    this.values.push(f === 'w' ? value : undefined)
    if (f === 'w') return
    this.#applied[key] = write
    this.object(key).write(place, f, value)
  }

  isRegister(key: number): boolean {
    return this.latest[key] !== 0 && this.values[this.latest[key] as number] !== undefined
  }

  /** The recent write that replaced this committed value of a register, or 0. */
  writeAfter(key: number, value: ReadValue): number {
    const { earlier, writers, values } = this
    for (let write = this.latest[key] as number, left = RECENT_WRITES; write !== 0 && left > 0; left--) {
      const before = earlier[write] as number
      if (values[before] === value && writers[before] !== writers[write]) return write
      write = before
    }
    return 0
  }

  object(key: number): StoredObject {
    let object = this.#objects.get(key)
    if (object === undefined) {
      object = new StoredObject(initialOf(this.#initial, this.keyIds.names[key] as KeyName))
      this.#objects.set(key, object)
    }
    if (this.#applied[key] !== this.latest[key]) this.#update(key, object)
    return object
  }

  #update(key: number, register: StoredObject): void {
    const writes: number[] = []
    for (let write = this.latest[key] as number; write !== this.#applied[key]; write = this.earlier[write] as number)
      writes.push(write)
    for (const write of writes.reverse())
      register.write(this.writers[write] as number, 'w', this.values[write] as Scalar)
    this.#applied[key] = this.latest[key] as number
  }
}
