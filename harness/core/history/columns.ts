/**
 * The building blocks of a history's columns: growable number arrays, a table of names, and a map between integers.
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

type NumberArray = Float64Array | Int32Array | Int16Array | Int8Array | Uint8Array

const COPIED_BYTES_MAX = 1 << 20
const RESERVED_MAX = 1 << 27

/** A typed array that grows by 50 % when it is full. */
export class TypedColumn<Numbers extends NumberArray> {
  #numbers: NumberArray
  #length = 0
  #make: NumberArrayConstructor<NumberArray>
  #isReserved = false
  /** These two repeat what the array knows, because asking arrays of five kinds for it costs a tenth of a long check. */
  #capacity = 1024
  #limit = Infinity

  constructor(make: NumberArrayConstructor<Numbers>) {
    this.#make = make
    this.#numbers = new make(new ArrayBuffer(1024 * make.BYTES_PER_ELEMENT))
  }

  /**
   * Makes room in an empty column, so that it need not be copied as it grows. The operating system provides memory only once it is
   * written to. A narrow column begins with one byte for each integer, and widens when one does not fit.
   */
  reserve(length: number, isNarrow = false): void {
    this.#isReserved = true
    this.#copyTo(isNarrow ? Int8Array : this.#make, Math.min(length, RESERVED_MAX))
  }

  get(index: number): number {
    return this.#numbers[index] as number
  }

  set(index: number, number: number): void {
    this.#numbers[index] = number
  }

  push(number: number): void {
    if (this.#length === this.#capacity) this.#resize(Math.ceil(this.#length * 1.5))
    if (number >= this.#limit) this.#copyTo(number < 2 ** 15 ? Int16Array : Int32Array, this.#capacity)
    this.#numbers[this.#length++] = number
  }

  finish(): Numbers {
    if (!this.#isReserved) this.#resize(this.#length)
    return this.#numbers.subarray(0, this.#length) as Numbers
  }

  #copyTo(make: NumberArrayConstructor<NumberArray>, length: number): void {
    const used = this.#numbers.subarray(0, this.#length)
    this.#make = make
    this.#capacity = length
    this.#limit = make === Int8Array ? 2 ** 7 : make === Int16Array ? 2 ** 15 : Infinity
    this.#numbers = new make(new ArrayBuffer(length * make.BYTES_PER_ELEMENT))
    this.#numbers.set(used)
  }

  /**
   * A large buffer is resized with `transfer`, which avoids a copy where the allocator can, so that the column is not in
   * memory twice. A small one is copied, because after the first transfer V8 checks every access to any typed array.
   */
  #resize(length: number): void {
    const bytes = length * this.#make.BYTES_PER_ELEMENT
    this.#capacity = length
    if (bytes <= COPIED_BYTES_MAX) this.#copyTo(this.#make, length)
    else this.#numbers = new this.#make((this.#numbers.buffer as ArrayBuffer).transfer(bytes))
  }
}

type NumberArrayConstructor<Numbers> = {
  readonly BYTES_PER_ELEMENT: number
  new (buffer: ArrayBuffer): Numbers
}

const BLOCK = 64

/** Maps integers that mostly lie close together, such as processes or revisions, to 32-bit integers. Each takes about five bytes. */
export class IntegerMap {
  readonly #numbers = new TypedColumn(Int32Array)
  /** For each block of consecutive integers that is in use, its start in the column. */
  readonly #starts = new Map<number, number>()
  readonly #unset: number

  /** `unset` is returned for an integer that has no number yet. */
  constructor(unset: number) {
    this.#unset = unset
  }

  get(integer: number): number {
    return this.#numbers.get(this.#placeOf(integer))
  }

  set(integer: number, number: number): void {
    this.#numbers.set(this.#placeOf(integer), number)
  }

  #placeOf(integer: number): number {
    const place = integer & (BLOCK - 1)
    let start = this.#starts.get(integer - place)
    if (start === undefined) {
      start = BLOCK * this.#starts.size
      this.#starts.set(integer - place, start)
      for (let i = 0; i < BLOCK; i++) this.#numbers.push(this.#unset)
    }
    return start + place
  }
}
