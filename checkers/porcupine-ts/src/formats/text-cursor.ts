/** A position in a text that knows its line and column. The EDN and JSON readers share it. */
import { type MalformedHistory, malformed } from '../history/recorded-event.ts'
import type { Value } from '../value.ts'
import { exactNumber } from './exact-number.ts'

/**
 * A value that is nested deeper than this is rejected. No real history has one, and reading it could overflow the
 * stack.
 */
export const DEPTH_MAX = 500
const CODE_LENGTH = 4
const HEXADECIMAL = 16

const NINE = 0x39

const PLAIN_LETTERS = /[^"\\]*/y
const HEX_DIGITS = /[0-9a-fA-F]{4}/y
const NUMBER = /[-+]?\d+(?:\.\d*)?(?:[eE][-+]?\d+)?/y

const ESCAPED: { readonly [letter: string]: string } = {
  n: '\n',
  t: '\t',
  r: '\r',
  b: '\b',
  f: '\f',
  '"': '"',
  '\\': '\\',
  '/': '/',
}

/** A position in a text. Line and column are both counted from 1. */
export type Place = { readonly line: number; readonly column: number }

export type Fields = { [name: string]: Value }

/** Sets a field of a parsed map, and treats '__proto__' as an ordinary name. */
export function setField(fields: Fields, name: string, value: Value): void {
  if (name !== '__proto__') fields[name] = value
  else Object.defineProperty(fields, name, { value, enumerable: true, configurable: true, writable: true })
}

const BLANKS = /[\s,]*/y

/** Returns the position after the EDN white space, commas and comments that begin at `from`. */
export function skipBlanks(text: string, from: number): number {
  for (let at = from; ; ) {
    BLANKS.lastIndex = at
    BLANKS.test(text)
    at = BLANKS.lastIndex
    if (text.charAt(at) !== ';') return at
    const end = text.indexOf('\n', at)
    at = end === -1 ? text.length : end
  }
}

export class TextCursor {
  readonly text: string
  at = 0
  readonly #notation: string
  #depth = 0
  #line: number
  /** The start and end offsets of the line that was counted last. */
  #lineStart = 0
  #lineEnd: number

  constructor(text: string, notation: string, firstLine = 1) {
    this.text = text
    this.#notation = notation
    this.#line = firstLine
    this.#lineEnd = this.#endFrom(0)
  }

  /**
   * The current line and column. Counting resumes where the previous call stopped, so the text is scanned only once.
   */
  get place(): Place {
    while (this.#lineEnd < this.at) {
      this.#line++
      this.#lineStart = this.#lineEnd + 1
      this.#lineEnd = this.#endFrom(this.#lineStart)
    }
    return { line: this.#line, column: this.at - this.#lineStart + 1 }
  }

  #endFrom(start: number): number {
    const end = this.text.indexOf('\n', start)
    return end === -1 ? Number.POSITIVE_INFINITY : end
  }

  get ended(): boolean {
    return this.at >= this.text.length
  }

  peek(ahead = 0): string {
    return this.text.charAt(this.at + ahead)
  }

  /** Consumes and returns the text that a sticky pattern matches here, or '' if it does not match. */
  take(pattern: RegExp): string {
    const { at } = this
    pattern.lastIndex = at
    if (!pattern.test(this.text)) return ''
    this.at = pattern.lastIndex
    return this.text.slice(at, this.at)
  }

  /** Call this before reading a value that may be nested, and `leave` afterwards. It enforces the depth limit. */
  enter(): void {
    if (this.#depth === DEPTH_MAX) throw malformed(this.place, `nested deeper than ${DEPTH_MAX}`)
    this.#depth++
  }

  leave(): void {
    this.#depth--
  }

  /** Consumes a quoted string, including both quotes, and returns its unescaped content. */
  takeString(): string {
    const start = this.at
    const quote = this.text.indexOf('"', start + 1)
    const plain = this.text.slice(start + 1, quote === -1 ? start + 1 : quote)
    if (quote !== -1 && !plain.includes('\\')) {
      this.at = quote + 1
      return plain
    }
    this.at++
    let taken = this.take(PLAIN_LETTERS)
    while (this.peek() !== '"') {
      if (this.ended) {
        this.at = start
        throw this.refusal('a string without an end')
      }
      this.at++
      taken += this.#escaped() + this.take(PLAIN_LETTERS)
    }
    this.at++
    return taken
  }

  #escaped(): string {
    const letter = this.peek()
    this.at++
    if (letter === 'u') {
      const code = this.take(HEX_DIGITS)
      if (code.length === CODE_LENGTH) return String.fromCharCode(Number.parseInt(code, HEXADECIMAL))
    }
    const escaped = ESCAPED[letter]
    if (escaped === undefined) throw this.refusal(`'\\${letter}' in a string`)
    return escaped
  }

  /**
   * Consumes an integer or decimal and returns it as `exactNumber` does. Returns undefined if no number begins here.
   */
  takeNumber(): number | string | undefined {
    const first = this.text.charCodeAt(this.at)
    if (first > NINE) return undefined
    const digits = this.take(NUMBER)
    if (digits === '') return undefined
    // A leading zero is rejected, because Clojure reads 017 as octal 15, and JSON does not allow it.
    if (/^[-+]?0\d/.test(digits)) throw this.refusal(`the number ${digits} begins with a 0`)
    return exactNumber(digits)
  }

  refusal(reason: string): MalformedHistory {
    return malformed(this.place, `not ${this.#notation}: ${reason}`)
  }
}
