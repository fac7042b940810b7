/**
 * Reads one line of Jepsen's history.edn that invokes or completes a transaction. One instance serves all lines and
 * allocates only the lists that were read, because building a map for each line takes most of the time of a large check.
 */
import { eventsInText, MalformedHistory, type Value } from 'porcupine-ts'

const [SPACE, HASH, COMMA, ZERO, COLON] = [0x20, 0x23, 0x2c, 0x30, 0x3a]
const [OPEN_VECTOR, CLOSE_VECTOR, SMALL_A, SMALL_Z, OPEN_MAP, CLOSE_MAP] = [0x5b, 0x5d, 0x61, 0x7a, 0x7b, 0x7d]
const RECENT_LISTS = 2 ** 14
const LETTERS = 27
/** A double holds every integer with this many digits, and the code of every word with this many letters. */
const DIGITS_MAX = 15
const LETTERS_MAX = 11
/** The result of reading a number or a word where there is none, and the value of a field that the line lacks. */
export const ABSENT = -1

const codeOf = (word: string) => [...word].reduce((code, each) => code * LETTERS + each.charCodeAt(0) - SMALL_A + 1, 0)
const [INDEX, TIME, TYPE, PROCESS, F, VALUE, TXN, NIL] = 'index time type process f value txn nil'
  .split(' ')
  .map(codeOf)
const TYPES = ['invoke', 'ok', 'fail', 'info'] as const
const TYPE_CODES = TYPES.map(codeOf)
const FUNCTIONS = ['r', 'append', 'w'] as const
const FUNCTION_CODES = FUNCTIONS.map(codeOf)
const RECORD_TAG = new TextEncoder().encode('#jepsen.history.Op')
const UTF_8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

export class OpLine {
  type: (typeof TYPES)[number] | undefined
  process = ABSENT
  index = ABSENT
  time = ABSENT
  /** The number of statements, or ABSENT if the value is no list of statements. Their parts are in the three lists. */
  count = ABSENT
  readonly functions: (typeof FUNCTIONS)[number][] = []
  readonly keys: (number | string)[] = []
  readonly values: Value[] = []
  readonly #elements: number[] = []
  /** The list that was last read from each of some keys. Reads that return the same list share it, which saves memory. */
  readonly #recentLists = new Array<readonly number[]>(RECENT_LISTS).fill([])
  #bytes: Uint8Array = new Uint8Array()
  #at = 0

  /**
   * Reads the line from `start` to `end`, where its newline or another closing character stands. Returns `none` for a line
   * without an op of a client, and `other` for whatever needs the general reader of files.
   */
  read(bytes: Uint8Array, start: number, end: number): 'op' | 'none' | 'other' {
    this.#bytes = bytes
    this.#at = start
    if (this.#plainOp() && this.#at <= end) {
      this.#next()
      if (this.#at === end) return 'op'
    }
    try {
      return this.#anyOp(UTF_8.decode(bytes.subarray(start, end)))
    } catch (error) {
      if (error instanceof MalformedHistory || error instanceof TypeError) return 'other'
      throw error
    }
  }

  /** Reads a line with any fields and values, such as an error or a fault. */
  #anyOp(text: string): 'op' | 'none' | 'other' {
    if (!/^[ \t,]*(?:[{#;][^\r]*)?$/.test(text)) return 'other'
    const { events } = eventsInText(text, 'jepsen-edn')
    const [event] = events
    if (event === undefined) return 'none'
    const { type, process, f, key, column, value, time, index = ABSENT } = event
    const isTimed = time === undefined || (typeof time === 'number' && time >= 0)
    if (events.length > 1 || f !== 'txn' || key !== undefined || column !== undefined || !isTimed) return 'other'
    if (typeof process !== 'number') return 'other'
    Object.assign(this, { type, process, index, time: time ?? ABSENT })
    const isList = Array.isArray(value) && value.every((statement, at) => this.#anyStatement(statement, at))
    this.count = isList ? value.length : ABSENT
    return 'op'
  }

  #anyStatement(statement: Value, at: number): boolean {
    if (!Array.isArray(statement) || statement.length !== 3) return false
    const [name, key, value] = statement
    const f = FUNCTIONS.find((each) => each === name)
    if (f === undefined || (typeof key !== 'number' && typeof key !== 'string')) return false
    this.functions[at] = f
    this.keys[at] = key
    this.values[at] = value
    return typeof value !== 'object' || value === null || (f === 'r' && Array.isArray(value))
  }

  /** Reads the usual op, which has only the six usual fields and natural numbers. Returns false for any other. */
  #plainOp(): boolean {
    const bytes = this.#bytes
    if (this.#next() === HASH && RECORD_TAG.every((code, at) => bytes[this.#at + at] === code))
      this.#at += RECORD_TAG.length
    if (!this.#takes(OPEN_MAP)) return false
    this.type = undefined
    this.process = this.index = this.time = this.count = ABSENT
    let f = ABSENT
    while (!this.#takes(CLOSE_MAP)) {
      const field = this.#keyword()
      if (field === VALUE) {
        if (!this.#statements()) return false
      } else if (field === TYPE) this.type = TYPES[TYPE_CODES.indexOf(this.#keyword())]
      else if (field === F) f = this.#keyword()
      else if (!this.#numberField(field)) return false
    }
    return f === TXN && this.type !== undefined && this.process !== ABSENT
  }

  #numberField(field: number): boolean {
    const number = this.#natural()
    if (field === INDEX) this.index = number
    else if (field === TIME) this.time = number
    else if (field === PROCESS) this.process = number
    else return false
    return number !== ABSENT
  }

  #statements(): boolean {
    if (!this.#takes(OPEN_VECTOR)) return false
    for (this.count = 0; this.#takes(OPEN_VECTOR); this.count++) {
      const f = FUNCTIONS[FUNCTION_CODES.indexOf(this.#keyword())]
      const key = this.#natural()
      const value = f === 'r' && this.#takes(OPEN_VECTOR) ? this.#list(key) : this.#scalar()
      if (f === undefined || key === ABSENT || value === undefined || !this.#takes(CLOSE_VECTOR)) return false
      this.functions[this.count] = f
      this.keys[this.count] = key
      this.values[this.count] = value
    }
    return this.#takes(CLOSE_VECTOR)
  }

  #scalar(): number | null | undefined {
    if (this.#next() >= SMALL_A) return this.#word() === NIL ? null : undefined
    const number = this.#natural()
    return number === ABSENT ? undefined : number
  }

  #list(key: number): readonly number[] | undefined {
    const elements = this.#elements
    let length = 0
    while (!this.#takes(CLOSE_VECTOR)) {
      const element = this.#natural()
      if (element === ABSENT) return undefined
      elements[length++] = element
    }
    const slot = key & (RECENT_LISTS - 1)
    const recent = this.#recentLists[slot] as readonly number[]
    let same = recent.length === length ? 0 : -1
    while (same >= 0 && same < length && recent[same] === elements[same]) same++
    if (same !== length) this.#recentLists[slot] = elements.slice(0, length)
    return this.#recentLists[slot]
  }

  /** Skips spaces and commas, and returns the next byte. */
  #next(): number {
    let code = this.#bytes[this.#at] as number
    while (code === SPACE || code === COMMA) code = this.#bytes[++this.#at] as number
    return code
  }

  #takes(code: number): boolean {
    if (this.#next() !== code) return false
    this.#at++
    return true
  }

  #keyword(): number {
    return this.#takes(COLON) ? this.#word() : ABSENT
  }

  #word(): number {
    const bytes = this.#bytes
    const start = this.#at
    let word = 0
    let at = start
    for (let code = bytes[at] as number; code >= SMALL_A && code <= SMALL_Z; code = bytes[++at] as number)
      word = word * LETTERS + (code - SMALL_A + 1)
    return at - start <= LETTERS_MAX && this.#endsAt(at) ? word : ABSENT
  }

  #natural(): number {
    const first = this.#next()
    const bytes = this.#bytes
    const start = this.#at
    let number = 0
    let at = start
    for (let code = first; code >= ZERO && code < COLON; code = bytes[++at] as number)
      number = 10 * number + (code - ZERO)
    const digits = at - start
    return digits > 0 && digits <= (first === ZERO ? 1 : DIGITS_MAX) && this.#endsAt(at) ? number : ABSENT
  }

  /** Moves to `at` if a word or number can end there. */
  #endsAt(at: number): boolean {
    const code = this.#bytes[at]
    if (code !== SPACE && code !== CLOSE_VECTOR && code !== COMMA && code !== CLOSE_MAP) return false
    this.#at = at
    return true
  }
}
