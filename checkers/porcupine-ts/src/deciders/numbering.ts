/** Maps plain values to numbers, like a Map. Small integers, which most histories use, go through a faster array. */
export const NO_NUMBER = -1

export class Numbering {
  readonly #integers: Int32Array
  readonly #others = new Map<unknown, number>()

  /** `size` is the approximate number of values. Integers from 0 up to it are stored in the array. */
  constructor(size: number) {
    this.#integers = new Int32Array(size).fill(NO_NUMBER)
  }

  set(value: unknown, number: number): void {
    if (this.#isInTable(value)) this.#integers[value] = number
    else this.#others.set(value, number)
  }

  /** Returns the number of a value, or NO_NUMBER if it has none. */
  get(value: unknown): number {
    if (this.#isInTable(value)) return this.#integers[value] as number
    return this.#others.get(value) ?? NO_NUMBER
  }

  #isInTable(value: unknown): value is number {
    // The test for an integer also accepts -0, which is harmless: as an array index it is the same as 0.
    return typeof value === 'number' && value >= 0 && value < this.#integers.length && (value | 0) === value
  }
}
