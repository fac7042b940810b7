/**
 * Encodes and parses history.jsonl, which has one JSON object per line. It uses Jepsen's field names in a fixed order,
 * so that equal histories have equal bytes. This module does no I/O, which belongs to harness/run/store/store.ts.
 *
 * The parser is strict about anything that could mislead a checker, and lenient where a third-party file is
 * unambiguous:
 * - Unknown fields are ignored.
 * - `index` may be absent, and the ops are then numbered in file order. `time` may be absent from all ops, and each op
 *   then counts as one nanosecond after the previous one. The file's order always applies.
 * - Names may carry the colon of an EDN keyword (`":invoke"`, `":nemesis"`, `":read"`).
 * - A nemesis op whose value is not in ordeal's format becomes a planned fault, with the value as its detail. It is
 *   shown, but never counts as a fault in force.
 * - An `error` of another shape becomes the message of an error with the code 'foreign'.
 * - A number that a double cannot hold, such as 2^53 + 1, is rejected, since rounding could merge two values.
 * - A last line without a newline counts as torn if it is a proper prefix of a JSON object. Otherwise it is parsed
 *   normally.
 */

import { exactNumber, isCutObject } from 'porcupine-ts'
import { UsageError } from '../errors.ts'
import type { Json } from '../json.ts'
import { lowerBound } from '../lower-bound.ts'
import { unlessThrown } from '../unless-thrown.ts'
import type { History } from './history.ts'
import { HistoryBuilder, malformedHistory } from './history-builder.ts'
import { opOfLine } from './history-line.ts'
import type { Op } from './op.ts'
import { PlainLineReader } from './plain-line.ts'
import { SharedSteps } from './shared-steps.ts'

/** Returns the op as one line of a history file, including the newline. */
export function encodeOp(op: Op): string {
  const { index, time, process, type, f, value } = op
  if (process === 'nemesis') return `${JSON.stringify({ index, time, process, type, f, value })}\n`
  const { key, node, error } = op
  return `${JSON.stringify({ index, time, process, type, f, value, key, node, error })}\n`
}

export type ParsedHistory = {
  readonly history: History
  /**
   * The number of bytes after the last complete line, if a crash cut the last line short. It is 0 for a complete file.
   */
  readonly tornBytes: number
}

export const NEWLINE = 10
const NOTHING = new Uint8Array(0)
const LINE_END = Uint8Array.of(NEWLINE)
const LINE_BYTES_MAX = 1 << 26
const ONE_OP_A_LINE = "Write each op as a JSON object on a line of its own; of a JSON array: jq -c '.[]' FILE"

/**
 * Parses a history from chunks of any size (a megabyte works well), keeping only the columns and one chunk in memory.
 * Throws UsageError HISTORY_MALFORMED with the number of the first line that is not an op or contradicts earlier lines.
 */
export class HistoryParser {
  readonly #builder: HistoryBuilder
  readonly #plain = new PlainLineReader()
  readonly #steps: SharedSteps | undefined
  readonly #decoder = new TextDecoder('utf-8', { fatal: true })
  /** The bytes after the last newline, which wait for the next chunk. */
  #rest: Uint8Array = NOTHING
  #lines = 0
  /** For each blank line, the number of ops before it. */
  readonly #blanks: number[] = []
  /** True if the ops of this file have times. The first op decides for the whole file. */
  #timed: boolean | undefined

  /** With `longOps`, the parser makes room for that many ops, and keeps no values. */
  constructor(longOps?: number) {
    this.#builder = longOps === undefined ? new HistoryBuilder() : HistoryBuilder.withoutValues(longOps)
    this.#steps = longOps === undefined ? new SharedSteps() : undefined
  }

  get lines(): number {
    return this.#lines
  }

  /** Reads the value of an op from its line, which this parser has already accepted. */
  valueAgain(index: number, bytes: Uint8Array, start: number, end: number, isOfClient: boolean): Json {
    const plain = isOfClient ? this.#plain.readValue(bytes, start, end) : undefined
    if (plain !== undefined) return plain
    const fields = JSON.parse(this.#decoder.decode(bytes.subarray(start, end)))
    return opOfLine(fields, this.lineOf(index), index, this.#timed === true).value
  }

  push(chunk: Uint8Array): void {
    const end = chunk.lastIndexOf(NEWLINE) + 1
    const rest = end === 0 ? joined(this.#rest, chunk) : joined(chunk.subarray(end), NOTHING)
    if (rest.length > LINE_BYTES_MAX)
      throw malformedHistory(`line ${this.#lines + 1}`, `longer than ${LINE_BYTES_MAX} bytes`, ONE_OP_A_LINE)
    const whole = end === 0 ? NOTHING : joined(this.#rest, chunk.subarray(0, end))
    this.#rest = rest
    for (let start = 0; start < whole.length; ) start = this.#line(whole, start)
  }

  end(): ParsedHistory {
    const tail = this.#rest
    // Decode the last line without rejecting invalid UTF-8, since a crash may have cut it off in the middle of a
    // character.
    const torn = isCutObject(new TextDecoder().decode(tail))
    if (!torn && tail.length > 0) this.#line(joined(tail, LINE_END), 0)
    return { history: this.#builder.finish(), tornBytes: torn ? tail.length : 0 }
  }

  /** Returns the number of the line that holds the op with this index. */
  lineOf(index: number): number {
    return index + 1 + lowerBound(this.#blanks, index + 1)
  }

  /** Adds the op of the line that starts at `start`, and returns the start of the next line. */
  #line(bytes: Uint8Array, start: number): number {
    this.#lines++
    const plain = this.#timed === false ? undefined : this.#plain.read(bytes, start)
    if (plain !== undefined) {
      this.#timed = true
      this.#builder.add(plain, this.#lines)
      return this.#plain.next
    }
    const end = bytes.indexOf(NEWLINE, start)
    const text = this.#decode(bytes.subarray(start, end))
    if (text === undefined) throw malformedHistory(`line ${this.#lines}`, 'not UTF-8')
    const fields = parsedLine(text, this.#lines)
    if (fields !== undefined) {
      this.#timed ??= fields['time'] !== undefined
      this.#steps?.share(fields['value'])
      this.#builder.add(opOfLine(fields, this.#lines, this.#builder.length, this.#timed), this.#lines)
    } else this.#blanks.push(this.#builder.length)
    return end + 1
  }

  #decode(bytes: Uint8Array): string | undefined {
    return unlessThrown(() => this.#decoder.decode(bytes), undefined)
  }
}

type Fields = { readonly [field: string]: unknown }

/** Returns the JSON object on a line, or undefined for a blank line. */
function parsedLine(text: string, line: number): Fields | undefined {
  if (isTooDeep(text)) throw malformedHistory(`line ${line}`, `nested deeper than ${DEPTH_MAX}`)
  let parsed: unknown
  try {
    parsed = LONG_NUMBER.test(text) ? parsedExactly(text, line) : JSON.parse(text)
  } catch (error) {
    if (error instanceof UsageError) throw error
    if (text.trim() === '') return undefined
    throw malformedHistory(`line ${line}`, `not JSON: ${excerpt(text)}`, formatHint(text))
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed))
    throw malformedHistory(`line ${line}`, `not a JSON object: ${excerpt(text)}`, formatHint(text))
  return parsed as Fields
}

/** Code that walks a value calls itself for each level, so a much deeper value would overflow the stack. */
const DEPTH_MAX = 500

function isTooDeep(text: string): boolean {
  if (text.length <= 2 * DEPTH_MAX) return false
  let depth = 0
  let isInString = false
  for (let at = 0; at < text.length && depth <= DEPTH_MAX; at++) {
    const letter = text[at]
    if (letter === '"') isInString = !isInString
    else if (isInString) at += letter === '\\' ? 1 : 0
    else if (letter === '[' || letter === '{') depth++
    else if (letter === ']' || letter === '}') depth--
  }
  return depth > DEPTH_MAX
}

/** Matches numbers with many digits or an exponent. All other numbers fit in a double without loss. */
const LONG_NUMBER = /[\d.]{16}|\d[eE][-+]?\d/

function parsedExactly(text: string, line: number): unknown {
  const refuseRounded = (_: string, value: unknown, { source }: { readonly source?: string }): unknown => {
    if (typeof value === 'number' && source !== undefined && exactNumber(source) !== value + 0)
      throw malformedHistory(`line ${line}`, `the number ${source} would be rounded to ${value}`)
    return value
  }
  // The cast is for the reviver's third argument, which has a number's source text. It is standard since ES2026, and
  // Node has it since version 21.
  return JSON.parse(text, refuseRounded as (key: string, value: unknown) => unknown)
}

/** Returns advice on converting the file if the line looks like EDN or a JSON array, and otherwise undefined. */
function formatHint(text: string): string | undefined {
  if (/^\s*\{\s*:/.test(text)) return 'This looks like EDN. Write each op as a JSON object on a line of its own.'
  return /^\s*\[/.test(text) ? ONE_OP_A_LINE : undefined
}

function excerpt(text: string): string {
  return JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}...` : text)
}

/** Concatenates into a new array. It always copies, because the caller may reuse its chunk. */
function joined(a: Uint8Array, b: Uint8Array): Uint8Array {
  const both = new Uint8Array(a.length + b.length)
  both.set(a)
  both.set(b, a.length)
  return both
}
