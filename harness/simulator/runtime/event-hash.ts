/**
 * A running 64-bit hash of all simulator events, so that 16 digits show whether two runs were identical. It covers more
 * than FoundationDB's "unseed", which is the last random number drawn. It uses two 32-bit lanes with Math.imul, so it
 * is the same on every JavaScript engine. It is not cryptographic.
 */
import type { Json } from '../../core/json.ts'

const TWO_TO_32 = 0x1_0000_0000

const TAGS = { null: 1, true: 2, false: 3, string: 0x1000_0000, array: 0x2000_0000, object: 0x3000_0000 }

export class EventHash {
  #low = 0x243f6a88
  /** With an unsigned first value, V8 would keep this field as a boxed float for good. */
  #high = 0x85a308d3 | 0

  /** Hashes one event. `kind` and `node` must be below 256, and only the low 32 bits of `digest` count. */
  event(timeUs: number, kind: number, node: number, digest: number): void {
    this.#add(timeUs | 0)
    const timeHigh = timeUs < TWO_TO_32 ? 0 : Math.floor(timeUs / TWO_TO_32)
    this.#add(kind | (node << 8) | (timeHigh << 16))
    this.#add(digest | 0)
  }

  /** Hashes a safe integer. */
  integer(value: number): void {
    this.#add(value | 0)
    this.#add(Math.floor(value / TWO_TO_32))
  }

  /**
   * Hashes a JSON value without serialising it. Strings and arrays are prefixed with a type tag and their length, and
   * objects with a tag.
   */
  value(value: Json): void {
    if (typeof value === 'number') this.#number(value)
    else if (typeof value === 'string') {
      this.#add(TAGS.string + value.length)
      this.text(value)
    } else if (Array.isArray(value)) {
      this.#add(TAGS.array + value.length)
      for (const item of value) this.value(item)
    } else if (typeof value === 'object' && value !== null) {
      this.#add(TAGS.object)
      for (const name of Object.keys(value)) {
        this.text(name)
        this.value((value as { readonly [name: string]: Json })[name] as Json)
      }
    } else this.#add(value === null ? TAGS.null : value ? TAGS.true : TAGS.false)
  }

  /** Hashes a string, at the cost of one mixing step per character. */
  text(text: string): void {
    for (let i = 0; i < text.length; i++) this.#add(text.charCodeAt(i))
  }

  #number(value: number): void {
    if (Number.isSafeInteger(value)) this.integer(value)
    else this.text(String(value))
  }

  /** The current hash as 16 hexadecimal digits. */
  get digits(): string {
    return hex(this.#high) + hex(this.#low)
  }

  /**
   * Mixes a 32-bit word into both halves of the hash. Each half's update is a bijection of its state for a given word,
   * and of the word for a given state.
   */
  #add(word: number): void {
    const low = Math.imul(this.#low ^ word, 0x85ebca6b)
    this.#low = low ^ (low >>> 15)
    const high = Math.imul((this.#high + word) ^ this.#low, 0xc2b2ae35)
    this.#high = high ^ (high >>> 13)
  }
}

function hex(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0')
}
