/**
 * A set of configurations (a state with the operations that have taken effect) that keeps only the most general ones,
 * as in search/visited.ts. Take two with the same state and the same required operations done. If one used only a
 * subset of the other's operations of unknown outcome, it dominates the other: it can continue in every way that the
 * other can.
 */
import type { Model } from '../model.ts'
import { States } from '../search/states.ts'

/** A state that the object may be in, with one bit for each open operation that has already taken effect. */
export type Configuration<State> = { readonly state: State; readonly done: bigint }

export class Leading<State> {
  readonly #states: States<State>
  readonly #optional: bigint
  readonly #alike = new Map<string, Configuration<State>[]>()
  count = 0

  /** Creates an empty set. `optional` is the bit mask of the operations that have no answer and so need not happen. */
  constructor(model: Pick<Model<State, never, never>, 'equals' | 'hash'>, optional: bigint) {
    this.#states = new States(model)
    this.#optional = optional
  }

  /**
   * Adds a configuration, and removes those that differ from it only by having used more operations of unknown outcome.
   * Returns false if an existing one makes it redundant in the same way.
   */
  add(configuration: Configuration<State>): boolean {
    const { state, done } = configuration
    const name = `${this.#states.idOf(state)} ${(done & ~this.#optional).toString(36)}`
    const alike = this.#alike.get(name)
    if (alike === undefined) {
      this.#alike.set(name, [configuration])
      this.count++
      return true
    }
    if (alike.some((other) => (other.done & done) === other.done)) return false
    const left = alike.filter((other) => (other.done & done) !== done)
    left.push(configuration)
    this.count += left.length - alike.length
    this.#alike.set(name, left)
    return true
  }

  get all(): readonly Configuration<State>[] {
    return [...this.#alike.values()].flat()
  }
}
