/**
 * Memoizes the model's steps, (state, kind) -> state, on demand. A kind is the id of an operation's input and output.
 * The table is dense while there are few kinds, and otherwise an open-addressing hash table. Knossos instead fills its
 * memo beforehand, and gives up if the states are unbounded.
 */
import { type Deed, ILLEGAL, type Model } from '../model.ts'
import type { Kinds } from './kinds.ts'
import type { Memory } from './memory.ts'
import { assertRefines } from './next-state.ts'
import { States } from './states.ts'

/** This is returned instead of a state when a step is illegal. */
export const NO_STATE = -1
const EMPTY = -1

/**
 * The array that caches transitions stores the next state's id plus SHIFT, so that a zero entry means "not computed
 * yet" (UNKNOWN) and differs from an illegal step (-1).
 */
const UNKNOWN = 0
const SHIFT = 2

/** The initial number of rows in the dense table, one for each state. */
const STATES = 32

const DENSE_KINDS_MAX = 256
const DENSE_LENGTH_MAX = 1 << 20

export class Transitions<State, Input, Output> {
  readonly #model: Model<State, Input, Output>
  readonly #kinds: Kinds<State, Input, Output>
  readonly #memory: Memory
  readonly states: States<State>
  readonly initial: number
  readonly #width: number
  /**
   * The dense cache of the model's steps, indexed by state * width + kind (the id of an operation's input and output).
   * It holds the next state plus SHIFT.
   */
  #table: Int32Array
  /**
   * The hash table that caches transitions once a plain array would be too large. Each entry is three integers: the ids
   * of the state, of the operation's input and output, and of the next state.
   */
  #sparse: Int32Array | undefined
  #sparseCount = 0

  /**
   * Creates an empty cache of the model's transitions. `kinds` must already have an id for the input and output of
   * every operation. `first` is the state in which the search begins.
   */
  constructor(model: Model<State, Input, Output>, kinds: Kinds<State, Input, Output>, first: State, memory: Memory) {
    this.#model = model
    this.#kinds = kinds
    this.#memory = memory
    this.states = new States(model, memory)
    this.initial = this.states.idOf(first)
    this.#width = kinds.count
    const isDense = kinds.count <= DENSE_KINDS_MAX
    this.#table = memory.ints(isDense ? STATES * this.#width : 0)
    this.#sparse = isDense ? undefined : emptyTriples(1 << 10)
  }

  get bytes(): number {
    return this.states.bytes + this.#table.byteLength + (this.#sparse?.byteLength ?? 0)
  }

  /**
   * Returns the id of the state after an operation, or NO_STATE if it is illegal. `kind` is the id of the operation's
   * input and output. Throws if the model throws, or if an operation that it calls read-only changes the state.
   */
  step(state: number, kind: number): number {
    if (this.#sparse === undefined) {
      const known = this.#table[state * this.#width + kind]
      return known === undefined || known === UNKNOWN ? this.#fill(state, kind) : known - SHIFT
    }
    return this.#stepSparse(this.#sparse, state, kind)
  }

  #fill(state: number, kind: number): number {
    const next = this.#take(state, kind)
    const needed = Math.max(state, next) * this.#width + this.#width
    if (needed > this.#table.length) {
      if (2 * needed > DENSE_LENGTH_MAX) {
        this.#sparse = emptyTriples(1 << 10)
        this.#table = new Int32Array(0)
        return next
      }
      const grown = this.#memory.ints(2 * needed)
      grown.set(this.#table)
      this.#table = grown
    }
    this.#table[state * this.#width + kind] = next + SHIFT
    return next
  }

  #stepSparse(triples: Int32Array, state: number, kind: number): number {
    let at = placeOf(triples, state, kind)
    if (triples[at] !== EMPTY) return triples[at + 2] as number
    const next = this.#take(state, kind)
    let room = triples
    if (6 * ++this.#sparseCount > triples.length) {
      room = emptyTriples((2 * triples.length) / 3)
      for (let i = 0; i < triples.length; i += 3) {
        if (triples[i] === EMPTY) continue
        const to = placeOf(room, triples[i] as number, triples[i + 1] as number)
        room[to] = triples[i] as number
        room[to + 1] = triples[i + 1] as number
        room[to + 2] = triples[i + 2] as number
      }
      this.#sparse = room
      at = placeOf(room, state, kind)
    }
    room[at] = state
    room[at + 1] = kind
    room[at + 2] = next
    return next
  }

  get looksAhead(): boolean {
    return this.#model.viable !== undefined
  }

  get kinds(): number {
    return this.#width
  }

  get saysWhatEnables(): boolean {
    return this.#model.enables !== undefined
  }

  /**
   * Asks the model whether one operation can make another (`goal`) legal, as a write can for a read of its value. Both
   * are given by the id of their input and output. Returns true if the model does not define `enables`.
   */
  enables(kind: number, goal: number): boolean {
    return this.#model.enables?.(this.deedOf(kind), this.deedOf(goal)) ?? true
  }

  deedOf(kind: number): Deed<Input, Output> {
    return this.#kinds.deeds[kind] as Deed<Input, Output>
  }

  /**
   * Asks the model whether some sequence of `others` can lead from `state` to a state in which the read-only operation
   * `goal` is legal. `state` and `goal` are ids. Returns true if the model does not define `viable`.
   */
  viable(state: number, goal: number, others: readonly Deed<Input, Output>[]): boolean {
    return this.#model.viable?.(this.states.at(state), this.deedOf(goal), others) ?? true
  }

  #take(state: number, kind: number): number {
    const before = this.states.at(state)
    const deed = this.deedOf(kind)
    const after = this.#model.step(before, deed.input, deed.output)
    if (after === ILLEGAL) return NO_STATE
    const next = this.states.idOf(after)
    if (next !== state && this.#kinds.readOnly[kind] === true) assertRefines(this.#model, deed, before, after)
    return next
  }
}

function emptyTriples(places: number): Int32Array {
  return new Int32Array(3 * places).fill(EMPTY)
}

/**
 * Looks up a state and an operation, both given by id, in the hash table of cached transitions. Returns the offset of
 * their entry, or of the empty slot where it belongs.
 */
function placeOf(triples: Int32Array, state: number, kind: number): number {
  const mask = triples.length / 3 - 1
  const hash = Math.imul(state + 1, 0x9e3779b1) ^ Math.imul(kind + 1, 0x85ebca6b)
  let place = (hash ^ (hash >>> 15)) & mask
  while (triples[3 * place] !== EMPTY && (triples[3 * place] !== state || triples[3 * place + 1] !== kind))
    place = (place + 1) & mask
  return 3 * place
}
