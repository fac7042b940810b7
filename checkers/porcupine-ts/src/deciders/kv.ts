/**
 * Decides linearizability of a string with put, append and get, if every piece is written once and can be distinguished
 * from the others. The result of a get then shows which operations built it, and in which order. So the history reduces
 * to a register with compare-and-set (register.ts). A put writes a new value. An append that some get saw is a
 * compare-and-set from the value that it was appended to. An append that no get saw is as good as a write, since the
 * value before it was never seen again.
 *
 * The decider declines a piece that is empty or written twice, and a string that can be cut into pieces in several
 * ways.
 */
import type { Decision } from '../decision.ts'
import type { KvInput, KvOutput } from '../models/kv.ts'
import type { RegisterInput, RegisterOutput } from '../models/register.ts'
import type { Operation } from '../operation.ts'
import { decideRegister } from './register.ts'

type KvOperations = readonly Operation<KvInput, KvOutput>[]

/**
 * When the result of a get is split into the strings that were written, at most this many different lengths are tried
 * at each position.
 */
const LENGTHS_MAX = 16

/**
 * These replace the index of the put or append that directly preceded an append. NOTHING means that the string was
 * still empty, and UNSEEN that no get saw the append.
 */
const NOTHING = -1
const UNSEEN = -2

export function decideKv(operations: KvOperations): Decision {
  const pieces = new Map<string, number>()
  for (const [index, { input }] of operations.entries()) {
    if (input.f === 'get') continue
    if (input.value === '' || pieces.has(input.value))
      return { type: 'declined', reason: `operation ${index} writes nothing, or what another one writes` }
    pieces.set(input.value, index)
  }
  const strings = new Strings(operations, pieces)
  const seen = new Int32Array(operations.length)
  for (const [index, { input, output, return: end }] of operations.entries()) {
    if (input.f !== 'get' || end === undefined) continue
    const last = typeof output === 'string' ? strings.read(output, index) : strings.strange(index)
    if (typeof last !== 'number') return last
    seen[index] = last
  }
  const register = operations.map((operation, index) => asRegister(operation, index, seen, strings.before))
  return decideRegister(register, true, (index) => say(operations, index))
}

/**
 * Translates a get, put or append into a register's read, write or compare-and-set. The register holds the index of the
 * last put or append, in place of the string.
 */
function asRegister(
  { call, return: end, input }: KvOperations[number],
  index: number,
  seen: Int32Array,
  before: Int32Array,
): Operation<RegisterInput, RegisterOutput> {
  const times = end === undefined ? { call } : { call, return: end }
  const valueBy = (operation: number) => (operation === NOTHING ? null : operation)
  if (input.f === 'get') {
    const read = { input: { f: 'read', value: null }, ...times } as const
    return end === undefined ? read : { ...read, output: valueBy(seen[index] as number) }
  }
  const from = before[index] as number
  if (input.f === 'put' || from === UNSEEN) return { input: { f: 'write', value: index }, output: null, ...times }
  // The cast is needed because the initial value is null, which the type of a compare-and-set does not allow.
  const value = [valueBy(from) as number, index] as const
  return { input: { f: 'cas', value }, output: { applied: true }, ...times }
}

class Strings {
  readonly #operations: KvOperations
  readonly #pieces: ReadonlyMap<string, number>
  readonly #lengths: readonly number[]
  /**
   * For each append, the put or append that directly preceded it, as a get showed. It is NOTHING if the string was
   * empty, and UNSEEN if no get saw the append.
   */
  readonly before: Int32Array
  /** For each append, the get whose result showed which write came just before it. */
  readonly #witness: Int32Array
  /**
   * The result of the get that was parsed last, and the put or append that wrote its end. The next result often begins
   * with it, and then only the rest is parsed.
   */
  #known = ''
  #madeBy = NOTHING

  constructor(operations: KvOperations, pieces: ReadonlyMap<string, number>) {
    this.#operations = operations
    this.#pieces = pieces
    this.#lengths = [...new Set([...pieces.keys()].map(({ length }) => length))]
    this.before = new Int32Array(operations.length).fill(UNSEEN)
    this.#witness = new Int32Array(operations.length)
  }

  /**
   * Splits the result of a get into the strings that puts and appends wrote. Returns the operation that wrote the last
   * one, or NOTHING for the empty string.
   */
  read(text: string, get: number): number | Decision {
    if (this.#lengths.length > LENGTHS_MAX) return { type: 'declined', reason: 'pieces of too many lengths' }
    const isLonger = text.slice(0, this.#known.length) === this.#known
    let last = isLonger ? this.#madeBy : NOTHING
    for (let at = isLonger ? this.#known.length : 0; at < text.length; ) {
      const fitting = this.#lengths.filter(
        (length) => this.#pieces.has(text.slice(at, at + length)) && at + length <= text.length,
      )
      if (fitting.length > 1)
        return { type: 'declined', reason: `operation ${get} saw what can be cut in several ways` }
      const [length] = fitting
      if (length === undefined) return this.strange(get)
      const by = this.#pieces.get(text.slice(at, at + length)) as number
      const problem = this.#follows(by, last, get)
      if (problem !== undefined) return problem
      last = by
      at += length
    }
    this.#known = text
    this.#madeBy = last
    return last
  }

  strange(get: number): Decision {
    return {
      type: 'violation',
      operations: [get],
      proof: `${say(this.#operations, get)}, which nobody can have written`,
    }
  }

  /**
   * Records that a get saw the string written by `by` directly after that of `last`. Returns a violation if a put comes
   * after another string, or an append was seen after two different ones.
   */
  #follows(by: number, last: number, get: number): Decision | undefined {
    const isPut = this.#operations[by]?.input.f === 'put'
    const known = this.before[by] as number
    if (isPut ? last === NOTHING : known === UNSEEN || known === last) {
      this.before[by] = last
      if (known === UNSEEN) this.#witness[by] = get
      return undefined
    }
    const others = [last, known].filter((each) => each >= 0)
    const saw = isPut ? [get] : [this.#witness[by] as number, get]
    const names = [...new Set(saw)].map((each) => say(this.#operations, each)).join(' and ')
    return {
      type: 'violation',
      operations: [...new Set([by, ...others, ...saw])],
      proof: `${say(this.#operations, by)} happened once, and cannot have left what was seen: ${names}`,
    }
  }
}

function say(operations: KvOperations, index: number): string {
  const { input, output } = operations[index] as KvOperations[number]
  const text = JSON.stringify(input.f === 'get' ? output : input.value) ?? '?'
  const short = text.length > 60 ? `${text.slice(0, 30)}...${text.slice(-30)}` : text
  return `'${input.f === 'get' ? 'get -> ' : `${input.f} `}${short}' (operation ${index})`
}
