/**
 * Reads Clojure's extensible data notation (github.com/edn-format/edn), as far as histories use it. Keywords (without
 * their colon), symbols and characters become strings. Lists, vectors and sets become arrays, and maps become objects
 * keyed by the text of their keys. Tags and values discarded by `#_` are skipped. Ratios are rejected, with their line
 * number.
 */
import type { Value } from '../value.ts'
import { exactNumber } from './exact-number.ts'
import { type Fields, type Place, setField, skipBlanks, TextCursor } from './text-cursor.ts'

const SYMBOL = /[\w.*+!?$%&=<>|/:#'-]+/y
const CHARACTER = /\\(?:[A-Za-z][A-Za-z0-9]*|.)/suy
const HEXADECIMAL = /[-+]?0[xX][0-9a-fA-F]+/y
const CONSTANTS: { readonly [symbol: string]: Value } = { nil: null, true: true, false: false }
const NAMED_CHARACTERS: { readonly [name: string]: string } = {
  newline: '\n',
  return: '\r',
  space: ' ',
  tab: '\t',
  formfeed: '\f',
  backspace: '\b',
}

const CLOSED_BY: { readonly [opening: string]: string } = { '(': ')', '[': ']', '{': '}' }

export class EdnReader {
  readonly #cursor: TextCursor

  constructor(text: string, firstLine = 1) {
    this.#cursor = new TextCursor(text, 'EDN', firstLine)
  }

  /** Returns the next value with its position, or undefined at the end of the text. Throws MalformedHistory. */
  next(): ({ readonly value: Value } & Place) | undefined {
    this.#skip()
    if (this.#cursor.ended) return undefined
    const { line, column } = this.#cursor.place
    return { value: this.#value(), line, column }
  }

  /** This is true if only white space and comments are left. */
  get ended(): boolean {
    return skipBlanks(this.#cursor.text, this.#cursor.at) === this.#cursor.text.length
  }

  /**
   * Enters the vector or list that begins here, so that `next` returns its items. Returns false if none begins here.
   */
  enter(): boolean {
    this.#skip()
    if (this.#cursor.peek() !== '[' && this.#cursor.peek() !== '(') return false
    this.#cursor.at++
    return true
  }

  /** Leaves the vector or list that was entered. Returns false if it still has items. */
  leave(): boolean {
    this.#skip()
    if (this.#cursor.peek() !== ']' && this.#cursor.peek() !== ')') return false
    this.#cursor.at++
    return true
  }

  /** Skips white space, commas, comments, and values discarded by `#_`. */
  #skip(): void {
    const cursor = this.#cursor
    for (;;) {
      cursor.at = skipBlanks(cursor.text, cursor.at)
      if (cursor.peek() !== '#' || cursor.peek(1) !== '_') return
      cursor.at += 2
      this.#value()
    }
  }

  #value(): Value {
    this.#cursor.enter()
    this.#skip()
    const value = this.#valueHere()
    this.#cursor.leave()
    return value
  }

  #valueHere(): Value {
    const cursor = this.#cursor
    switch (cursor.peek()) {
      case '':
        throw cursor.refusal('it ends in the middle of a value')
      case '"':
        return cursor.takeString()
      case '[':
      case '(':
        return this.#items()
      case '{':
        return this.#map()
      case '#':
        return this.#tagged()
      case '\\':
        return this.#character()
      case ':':
        cursor.at++
        return this.#symbol()
      default:
        return this.#numberOrSymbol()
    }
  }

  #items(): readonly Value[] {
    const cursor = this.#cursor
    const closing = CLOSED_BY[cursor.peek()]
    cursor.at++
    const items: Value[] = []
    for (this.#skip(); cursor.peek() !== closing; this.#skip()) items.push(this.#value())
    cursor.at++
    return items
  }

  #map(): { readonly [name: string]: Value } {
    const cursor = this.#cursor
    const items = this.#items()
    if (items.length % 2 === 1) throw cursor.refusal('a map with a key and no value')
    const map: Fields = {}
    for (let i = 0; i < items.length; i += 2) {
      const key = items[i]
      setField(map, typeof key === 'string' ? key : JSON.stringify(key), items[i + 1] ?? null)
    }
    return map
  }

  /**
   * Reads a form that begins with `#`: a set, a symbolic number such as `##NaN`, or a tagged value. A tag is skipped,
   * whether it is #inst, a record's name, or a map's namespace as in `#:jepsen{:process 0}`.
   */
  #tagged(): Value {
    const cursor = this.#cursor
    cursor.at++
    if (cursor.peek() === '{') return this.#items()
    const tag = this.#symbol()
    return tag.startsWith('#') ? tag.slice(1) : this.#value()
  }

  #character(): string {
    const name = this.#cursor.take(CHARACTER).slice(1)
    const code = /^u([0-9a-fA-F]{4})$/.exec(name)?.[1]
    if (code !== undefined) return String.fromCharCode(Number.parseInt(code, 16))
    const character = NAMED_CHARACTERS[name] ?? name
    if ([...character].length === 1) return character
    throw this.#cursor.refusal(`\\${name} is no character`)
  }

  #numberOrSymbol(): Value {
    const cursor = this.#cursor
    const hexadecimal = /[xX]/.test(cursor.peek(1) + cursor.peek(2)) ? cursor.take(HEXADECIMAL) : ''
    const number = hexadecimal === '' ? cursor.takeNumber() : integerOf(hexadecimal)
    if (number === undefined) {
      const symbol = this.#symbol()
      return Object.hasOwn(CONSTANTS, symbol) ? (CONSTANTS[symbol] ?? null) : symbol
    }
    const behind = cursor.take(SYMBOL)
    if (behind === '' || behind === 'N' || behind === 'M') return number
    throw cursor.refusal(`${number}${behind} is no number that can be read here`)
  }

  #symbol(): string {
    const symbol = this.#cursor.take(SYMBOL)
    if (symbol !== '') return symbol
    const next = this.#cursor.peek()
    throw this.#cursor.refusal(next === '' ? 'it ends in the middle of a value' : `'${next}' does not belong here`)
  }
}

/**
 * Parses a hexadecimal integer. These occur because Clojure prints objects with their hash: `#object[java.time.Instant
 * 0x6b1274d2 "..."]`.
 */
function integerOf(hexadecimal: string): number | string {
  const magnitude = BigInt(hexadecimal.replace(/^[-+]/, ''))
  return exactNumber(String(hexadecimal.startsWith('-') ? -magnitude : magnitude))
}
