/**
 * A JSON reader that, unlike JSON.parse, reports the position of each value and does not round numbers. The values may
 * follow one another, on separate lines or not, or all be in one array.
 */
import type { Value } from '../value.ts'
import { type Fields, type Place, setField, TextCursor } from './text-cursor.ts'

/** The code of the space character. Only white space and control characters have this code or a lower one. */
const SPACE = 0x20
const BLANKS = /[ \t\n\r]+/y
const WORD = /[a-z]+/y
const WORDS: { readonly [word: string]: Value } = { null: null, true: true, false: false }

export class JsonReader {
  readonly #cursor: TextCursor

  constructor(text: string) {
    this.#cursor = new TextCursor(text, 'JSON')
  }

  /** Yields the top-level values of the text, or the items if the text is one array. Throws MalformedHistory. */
  *items(): Generator<{ readonly value: Value } & Place> {
    const cursor = this.#cursor
    const isArray = this.#follows('[')
    if (!isArray) {
      for (this.#skip(); !cursor.ended; this.#skip()) yield this.#item()
      return
    }
    if (!this.#follows(']')) {
      do yield this.#item()
      while (this.#follows(','))
      this.#expect(']')
    }
    this.#skip()
    if (!cursor.ended) throw this.#cursor.refusal('there is more behind the end of the array')
  }

  #item(): { readonly value: Value } & Place {
    this.#skip()
    const { line, column } = this.#cursor.place
    return { value: this.#value(), line, column }
  }

  #value(): Value {
    this.#skip()
    const cursor = this.#cursor
    switch (cursor.peek()) {
      case '"':
        return cursor.takeString()
      case '[':
        return this.#array()
      case '{':
        return this.#object()
      default: {
        const number = cursor.takeNumber()
        if (number !== undefined) return number
        const word = cursor.take(WORD)
        if (Object.hasOwn(WORDS, word)) return WORDS[word] ?? null
        throw this.#cursor.refusal(cursor.ended ? 'it ends in the middle of a value' : `'${word || cursor.peek()}'`)
      }
    }
  }

  #array(): readonly Value[] {
    const items: Value[] = []
    this.#cursor.enter()
    this.#expect('[')
    if (!this.#follows(']')) {
      do items.push(this.#value())
      while (this.#follows(','))
      this.#expect(']')
    }
    this.#cursor.leave()
    return items
  }

  #object(): { readonly [name: string]: Value } {
    const map: Fields = {}
    this.#cursor.enter()
    this.#expect('{')
    if (!this.#follows('}')) {
      do this.#field(map)
      while (this.#follows(','))
      this.#expect('}')
    }
    this.#cursor.leave()
    return map
  }

  #field(map: Fields): void {
    this.#skip()
    if (this.#cursor.peek() !== '"') throw this.#cursor.refusal('an object without the name of a field')
    const name = this.#cursor.takeString()
    this.#expect(':')
    setField(map, name, this.#value())
  }

  #skip(): void {
    const { text, at } = this.#cursor
    if (text.charCodeAt(at) > SPACE) return
    this.#cursor.take(BLANKS)
  }

  #follows(letter: string): boolean {
    this.#skip()
    if (this.#cursor.peek() !== letter) return false
    this.#cursor.at++
    return true
  }

  #expect(letter: string): void {
    if (!this.#follows(letter)) throw this.#cursor.refusal(`'${letter}' is missing`)
  }
}
