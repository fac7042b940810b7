/**
 * The building blocks of a history's columns: growable number arrays, a table of names, and a map from process to
 * number.
 */

/** Assigns a number to each distinct name, in order of first appearance. */
export class NameTable {
  readonly names: string[] = []
  readonly #ids = new Map<string, number>()

  idOf(name: string): number {
    const known = this.#ids.get(name)
    if (known !== undefined) return known
    this.#ids.set(name, this.names.length)
    this.names.push(name)
    return this.names.length - 1
  }
}

type NumberArray = Float64Array | Int32Array | Uint8Array

const COPIED_BYTES_MAX = 1 << 20

/** A typed array that grows by 50 % when it is full. */
export class Column<Numbers extends NumberArray> {
  #numbers: Numbers
  #length = 0
  readonly #make: NumberArrayConstructor<Numbers>

  constructor(make: NumberArrayConstructor<Numbers>) {
    this.#make = make
    this.#numbers = new make(new ArrayBuffer(1024 * make.BYTES_PER_ELEMENT))
  }

  get(index: number): number {
    return this.#numbers[index] as number
  }

  set(index: number, number: number): void {
    this.#numbers[index] = number
  }

  push(number: number): void {
    if (this.#length === this.#numbers.length) this.#resize(Math.ceil(this.#length * 1.5))
    this.#numbers[this.#length++] = number
  }

  finish(): Numbers {
    this.#resize(this.#length)
    return this.#numbers
  }

  /**
   * A large buffer is resized with `transfer`, which avoids a copy where the allocator can, so that the column is not in
   * memory twice. A small one is copied, because after the first transfer V8 checks every access to any typed array.
   */
  #resize(length: number): void {
    const bytes = length * this.#make.BYTES_PER_ELEMENT
    const old = this.#numbers
    const isSmall = bytes <= COPIED_BYTES_MAX
    this.#numbers = new this.#make(isSmall ? new ArrayBuffer(bytes) : (old.buffer as ArrayBuffer).transfer(bytes))
    if (isSmall) this.#numbers.set(old.subarray(0, this.#length))
  }
}

type NumberArrayConstructor<Numbers> = {
  readonly BYTES_PER_ELEMENT: number
  new (buffer: ArrayBuffer): Numbers
}

/**
 * Maps each process to a number. Ordeal's process ids count up from 0 and are kept in an array. Third-party histories
 * may use any id, so large ids go into a Map.
 */
export class NumberByProcess {
  #near: Int32Array
  readonly #far = new Map<number, number>()
  readonly #unset: number

  /** `unset` is the value returned for a process that has no number yet. */
  constructor(unset: number) {
    this.#unset = unset
    this.#near = new Int32Array(1024).fill(unset)
  }

  get(process: number): number {
    return (process < NEAR_MAX ? this.#near[process] : this.#far.get(process)) ?? this.#unset
  }

  set(process: number, number: number): void {
    if (process >= NEAR_MAX) {
      this.#far.set(process, number)
      return
    }
    if (process >= this.#near.length) {
      const grown = new Int32Array(Math.max(process + 1, 2 * this.#near.length)).fill(this.#unset)
      grown.set(this.#near)
      this.#near = grown
    }
    this.#near[process] = number
  }
}

const NEAR_MAX = 1 << 20
