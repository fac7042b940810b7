/** A value that a user wrote in a plan, together with its place, so that every check can say where the mistake is. */

import { parseAmount } from '../amount.ts'
import { NANOSECONDS } from '../duration.ts'
import type { ErrorFacts, UsageError } from '../errors.ts'
import type { Json } from '../json.ts'
import { nearestName } from '../nearest.ts'
import { planMistake } from './mistake.ts'
import type { FileLine } from './step.ts'

/** The keys and list indexes that lead from the top of a plan to a value. */
export type Path = readonly (string | number)[]
export type PlaceOf = (path: Path) => FileLine | undefined

/** These limits end the reading of a value that contains itself, or that contains one part very many times. */
const DEPTH_MAX = 64
const VALUES_MAX = 1_000_000
const QUOTE_MAX = 60

export class Written {
  readonly value: unknown
  readonly #path: Path
  readonly #plan: { readonly placeOf: PlaceOf; values: number }

  constructor(value: unknown, origin: PlaceOf | Written = () => undefined, key?: string | number) {
    this.value = value
    this.#plan = origin instanceof Written ? origin.#plan : { placeOf: origin, values: 0 }
    this.#path = origin instanceof Written ? origin.#path.concat(key ?? []) : []
    if (this.#path.length > DEPTH_MAX) throw this.mistake(`the plan is nested more than ${DEPTH_MAX} levels deep`)
    if (++this.#plan.values > VALUES_MAX) throw this.mistake('the plan is too large', 'Repeat steps with `times`.')
  }

  get place(): FileLine | undefined {
    return this.#plan.placeOf(this.#path)
  }

  get isList(): boolean {
    return Array.isArray(this.value)
  }

  get isMapping(): boolean {
    return Object.prototype.toString.call(this.value) === '[object Object]'
  }

  /** The keys of a mapping. A key whose value is undefined counts as absent, as is usual for options in TypeScript. */
  get keys(): readonly string[] {
    return this.isMapping ? Object.keys(this.value as object).filter((key) => this.has(key)) : []
  }

  has(key: string): boolean {
    return (
      this.isMapping && Object.hasOwn(this.value as object, key) && Reflect.get(this.value as object, key) !== undefined
    )
  }

  at(key: string): Written {
    return new Written(this.has(key) ? Reflect.get(this.value as object, key) : undefined, this, key)
  }

  /** Returns the same mapping at the same place, but without this key. */
  without(key: string): Written {
    return new Written({ ...(this.value as object), [key]: undefined }, this)
  }

  /** Returns `{ [name]: read(...) }` if the mapping has the key, and otherwise an empty object, for spreading. */
  optional<Name extends string, Value>(
    key: string,
    name: Name,
    read: (value: Written) => Value,
  ): { [N in Name]?: Value } {
    return (this.has(key) ? { [name]: read(this.at(key)) } : {}) as { [N in Name]?: Value }
  }

  /** Returns the items of a list. Any other value counts as a list of one. */
  items(): readonly Written[] {
    return Array.isArray(this.value) ? Array.from(this.value, (item, i) => new Written(item, this, i)) : [this]
  }

  /** A number is accepted, because YAML reads `log: 503` as one. */
  text(wanted = 'a text'): string {
    if (typeof this.value === 'number') return String(this.value)
    if (typeof this.value !== 'string' || this.value.trim() === '') throw this.expected(wanted)
    return this.value
  }

  integer(min: number, wanted = `a whole number of at least ${min}`): number {
    const hint = typeof this.value === 'string' && /^\d+$/.test(this.value) ? 'Remove the quotes.' : undefined
    if (!Number.isSafeInteger(this.value) || (this.value as number) < min) throw this.expected(wanted, hint)
    return this.value as number
  }

  flag(): boolean {
    if (typeof this.value !== 'boolean') throw this.expected('true or false')
    return this.value
  }

  oneOf<Word extends string>(what: string, words: readonly Word[]): Word {
    const text = this.text(`one of ${words.join(', ')}`)
    const word = words.find((candidate) => candidate === text)
    if (word === undefined) throw this.unknown(what, text, words)
    return word
  }

  /** Returns a time in ns, which may be zero. */
  time(): number {
    const { value } = this
    if (value === 0) return 0
    const amount = typeof value === 'string' ? parseAmount(value.trim(), NANOSECONDS, 1) : undefined
    if (amount?.isWhole === true) {
      if (amount.number < 0) throw this.expected('a time that is not negative')
      if (!Number.isSafeInteger(amount.number)) throw this.expected('a time of at most 104 days')
      return amount.number
    }
    const isBare = /^\+?[\d.]+$/.test(typeof value === 'string' || typeof value === 'number' ? `${value}` : '')
    throw this.expected(
      'a time such as 3s or 200ms',
      isBare
        ? `Add a unit, as in ${value}s or ${value}ms.`
        : 'The units are ns, us, ms, s, m, h and d. Give each number one, the largest first, as in 1m30s.',
    )
  }

  positiveTime(): number {
    const ns = this.time()
    if (ns === 0) throw this.expected('a time above zero')
    return ns
  }

  json(): Json {
    const { value } = this
    if (this.isList) return this.items().map((item) => item.json())
    if (this.isMapping) return Object.fromEntries(this.keys.map((key) => [key, this.at(key).json()]))
    if (value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value))
      return value as Json
    throw this.expected('a value that JSON can hold')
  }

  /** Throws for the first key of this mapping that is not valid. */
  allowOnly(valid: readonly string[], what = 'key'): void {
    const key = this.keys.find((candidate) => !valid.includes(candidate))
    if (key !== undefined) throw this.at(key).unknown(what, key, valid)
  }

  /** Builds the error for an unknown name. Its hint lists `valid`, and suggests the closest of `candidates`, which may be a longer list. */
  unknown(what: string, got: string, valid: readonly string[], candidates = valid): UsageError {
    const nearest = meantBy(got, candidates)
    // YAML reads `{ kill: n1, n2 }` as two keys, the second without a value.
    const isStray = this.value === null && nearest === undefined
    const advice = nearest === undefined ? '' : `Did you mean '${nearest}'? `
    const hint = `${isStray ? 'A comma ends a value, so put a list in brackets and a text in quotes. ' : advice}Valid values: ${valid.join(', ')}`
    return this.mistake(`unknown ${what} ${quoted(got)}`, hint, { got, legal: valid, nearest: nearest ?? null })
  }

  expected(wanted: string, hint?: string): UsageError {
    const key = this.#path.findLast((part) => typeof part === 'string')
    const subject = key === undefined ? 'a plan' : `'${key}'`
    return this.mistake(`${subject} needs ${wanted}, but got ${described(this.value)}`, hint)
  }

  mistake(message: string, hint?: string, facts?: ErrorFacts): UsageError {
    const [place, step] = [this.place, this.#path[this.#path[0] === 'steps' || this.#path[0] === 'parallel' ? 1 : 0]]
    const number = place?.line === undefined && typeof step === 'number' ? `step ${step + 1}: ` : ''
    return planMistake(place, `${number}${message}`, hint, facts)
  }
}

/** Maps words that users may try in a plan, such as `sleep`, to the right keyword, such as `wait`. */
const SYNONYMS = new Map(
  Object.entries({
    for: ['duration', 'lasting'],
    wait: ['sleep'],
    heal: ['start', 'resume', 'recover', 'restore'],
    kill: ['crash', 'stop'],
    times: ['repeat', 'count'],
    after: ['delay'],
    within: ['timeout'],
    when: ['on', 'until', 'trigger'],
    as: ['name'],
    summary: ['description'],
    time: ['length'],
    by: ['offset'],
  }).flatMap(([word, others]) => others.map((other) => [other, word] as const)),
)

function meantBy(got: string, candidates: readonly string[]): string | undefined {
  if (got.length > QUOTE_MAX) return undefined
  // YAML reads `{ kill:leader }` as one key.
  if (/^[\w-]+:./.test(got)) return got.replace(/:\s*/, ': ')
  const synonym = candidates.find((word) => word === SYNONYMS.get(got))
  return synonym ?? nearestName(got, candidates) ?? nearestName(got.toLowerCase(), candidates)
}

function quoted(text: string): string {
  return `'${text.length > QUOTE_MAX ? `${text.slice(0, QUOTE_MAX)}…` : text}'`
}

function described(value: unknown): string {
  if (value === null || value === undefined) return 'nothing'
  if (typeof value === 'string') return quoted(value)
  if (Array.isArray(value)) return value.length === 0 ? 'an empty list' : `a list of ${value.length}`
  if (typeof value === 'function') return 'a function'
  return typeof value === 'object' && !(value instanceof RegExp) ? 'a mapping' : String(value)
}
