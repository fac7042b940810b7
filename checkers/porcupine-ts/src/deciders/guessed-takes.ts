/**
 * Guesses which values the takes (dequeues or pops) of unknown answer removed, where no fast exact algorithm is known.
 * Whenever some values block others, one of them that nobody definitely took is assigned to the last take called before
 * it had to be gone. If it still blocks, it is assigned to an earlier take. An order found this way is legal, but
 * finding none proves nothing.
 */
import type { Decision } from '../decision.ts'
import { type HeldValues, NOBODY } from './held-values.ts'
import type { Ranks } from './ranks.ts'

/** The limit on the number of operations examined, summed over all guesses. */
const WORK_MAX = 20_000_000

/**
 * Guesses which values the dequeues or pops of unknown answer removed, until `decide` finds the history linearizable.
 * Each guess enters them as crashed removals of those values. Returns undefined if no guess works.
 */
export function guessTakes(
  held: HeldValues,
  ranks: Ranks,
  decide: (held: HeldValues) => Decision,
): Decision | undefined {
  const guesses = new Guesses(held, ranks)
  for (let tries = WORK_MAX / ranks.call.length; tries > 0; tries--) {
    const decision = decide({ ...held, take: guesses.take })
    if (decision.type === 'linearizable') return decision
    if (decision.type === 'declined' || !guesses.change(decision.operations)) return undefined
  }
  return undefined
}

class Guesses {
  readonly take: Int32Array
  readonly #held: HeldValues
  readonly #ranks: Ranks
  readonly #valueOf = new Map<number, number>()
  readonly #free: Set<number>
  /**
   * For each value, a limit on guessing which crashed dequeue or pop removed it: only those called before this event
   * are still tried. Each guess lowers the limit, so none is repeated.
   */
  readonly #before: Int32Array

  constructor(held: HeldValues, ranks: Ranks) {
    this.take = held.take.slice()
    this.#held = held
    this.#ranks = ranks
    this.#free = new Set(held.unknown)
    this.#before = new Int32Array(held.put.length).fill(ranks.events)
    for (let value = 0; value < held.put.length; value++)
      if (held.take[value] === NOBODY) this.#valueOf.set(held.put[value] as number, value)
  }

  /**
   * Revises the guess of which values the dequeues or pops of unknown answer removed, after it led to a violation among
   * `operations`. One of their values that nobody definitely removed is assigned to the last unused such dequeue or pop
   * that was called in time. Returns false if there is none.
   */
  change(operations: readonly number[]): boolean {
    const { call, end, events } = this.#ranks
    const ends = operations.map((index) => end[index] as number).filter((at) => at < events)
    const due = Math.max(...ends)
    let best = NOBODY
    let whose = NOBODY
    for (const operation of operations) {
      const value = this.#valueOf.get(operation)
      if (value === undefined) continue
      const before = Math.min(due, this.#before[value] as number)
      for (const take of this.#free) {
        if ((call[take] as number) >= before) break
        if (best !== NOBODY && (call[take] as number) <= (call[best] as number)) continue
        best = take
        whose = value
      }
    }
    if (best === NOBODY) return false
    const other = this.take[whose] as number
    this.#free.delete(best)
    this.take[whose] = best
    this.#before[whose] = call[best] as number
    if (other !== NOBODY) this.#release(other)
    return true
  }

  /**
   * Makes a dequeue or pop of unknown answer available for guesses again, and keeps the available ones in order of
   * call.
   */
  #release(take: number): void {
    const free = this.#held.unknown.filter((each) => each === take || this.#free.has(each))
    this.#free.clear()
    for (const each of free) this.#free.add(each)
  }
}
