/**
 * Decides whether the operation that returns next, which is illegal now, can still become legal before its return. That
 * needs an open operation, not yet linearized, that enables it (Model.enables): some step must turn it from illegal to
 * legal, and only open operations can still precede it. If there is no such operation, the search has reached a dead
 * end.
 */
import type { Live } from './live.ts'
import type { Memory } from './memory.ts'
import type { Timeline } from './timeline.ts'
import type { Transitions } from './transitions.ts'

/**
 * The results of `Model.enables` are cached only if there are at most this many kinds of operation (distinct pairs of
 * input and output).
 */
const REMEMBERED_KINDS = 64

const UNKNOWN = 0
const NO = 1
const YES = 2

export class Enabling {
  readonly #kind: Int32Array
  readonly #transitions: Pick<Transitions<unknown, unknown, unknown>, 'enables' | 'kinds'>
  readonly #live: Live
  readonly #mask: Int32Array
  /**
   * A cache of whether an operation of one kind (input and output) can make a goal operation legal. It is indexed by
   * the goal's kind * number of kinds + the other operation's kind.
   */
  readonly #known: Uint8Array | undefined

  /**
   * `live` (the open operations) and `mask` (those already linearized) are not copied. The search updates them in
   * place, so this object always reads their current values.
   */
  constructor(
    timeline: Timeline,
    transitions: Pick<Transitions<unknown, unknown, unknown>, 'enables' | 'kinds'>,
    live: Live,
    mask: Int32Array,
    memory: Memory,
  ) {
    this.#kind = timeline.kind
    this.#transitions = transitions
    this.#live = live
    this.#mask = mask
    const { kinds } = transitions
    this.#known = kinds <= REMEMBERED_KINDS ? memory.bytes(kinds * kinds) : undefined
  }

  /**
   * Returns true if some open operation that is not yet linearized can make the next operation to return legal. `goal`
   * is the id of that operation's input and output.
   */
  isEnabled(goal: number): boolean {
    const { all, at } = this.#live
    for (let word = 0; word < all.length; word++) {
      let left = (all[word] as number) & ~(this.#mask[word] as number)
      for (; left !== 0; left &= left - 1) {
        const operation = at[32 * word + 31 - Math.clz32(left & -left)] as number
        if (this.enables(this.#kind[operation] as number, goal)) return true
      }
    }
    return false
  }

  enables(kind: number, goal: number): boolean {
    if (this.#known === undefined) return this.#transitions.enables(kind, goal)
    const at = goal * this.#transitions.kinds + kind
    if (this.#known[at] === UNKNOWN) this.#known[at] = this.#transitions.enables(kind, goal) ? YES : NO
    return this.#known[at] === YES
  }
}
