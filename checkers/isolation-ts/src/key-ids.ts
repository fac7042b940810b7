/** Numbers the keys of a history from 0. Most histories name their keys by small numbers, which need no Map. */
import type { KeyName } from './history.ts'

export class KeyIds {
  /** By id. */
  readonly names: KeyName[] = []
  /** By name: the id plus 1. */
  readonly #small: Int32Array
  readonly #others = new Map<KeyName, number>()

  /** The natural numbers below the length of `zeros` are small. */
  constructor(zeros: Int32Array) {
    this.#small = zeros
  }

  /** A new name gets the next id. */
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
