/** Numbers the keys of a history from 0. Most histories use small integers as key names, and those need no Map. */
import type { KeyName } from './history.ts'

export class KeyIds {
  /** The name of each key, indexed by id. */
  readonly names: KeyName[] = []
  /** The id plus 1 of each key whose name is a small integer, indexed by that name. */
  readonly #small: Int32Array
  readonly #others = new Map<KeyName, number>()

  /**
   * Takes a zero-filled array, and uses it to look up the ids of keys whose names are natural numbers below its length.
   */
  constructor(zeros: Int32Array) {
    this.#small = zeros
  }

  /** Returns the id of a key name. A new name gets the next free id. */
  of(name: KeyName): number {
    const small = this.#small
    if (typeof name !== 'number' || name >>> 0 !== name || name >= small.length) return this.#ofOther(name)
    if (small[name] === 0) small[name] = this.names.push(name)
    return (small[name] as number) - 1
  }

  #ofOther(name: KeyName): number {
    const id = this.#others.get(name)
    if (id !== undefined) return id
    this.#others.set(name, this.names.length)
    return this.names.push(name) - 1
  }
}
