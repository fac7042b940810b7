/**
 * Finds the core of a violation: a few operations whose order and answers already contradict each other. Operations are
 * never simply deleted, since a part of a legal history need not be legal (without its write, a correct read looks
 * wrong). Instead they are *weakened*, by steps that keep a legal history legal:
 *
 * - cut: linearizability is closed under prefixes, so everything after the failing return is dropped. Operations that
 *   are still running then are opened.
 * - open: an operation's return moves to infinity. It may have happened at any later time with its answer, or never.
 * - forget: an open operation's answer becomes unknown, which the law of Model.step allows. An open read-only operation
 *   is as good as none.
 *
 * So if what is left is illegal, the whole history is. Operations are weakened in ever smaller chunks (Zeller &
 * Hildebrandt, "Simplifying and isolating failure-inducing input", TSE 2002), and finally one by one. One pass gives a
 * core that is minimal under any single step, because a step that makes the history legal would also do so after
 * further weakening.
 */
import { checkOperations } from './check-operations.ts'
import type { Model } from './model.ts'
import type { Operation } from './operation.ts'
import { type CheckOptions, DEFAULT_BYTES, DEFAULT_STEPS, type Violation } from './result.ts'

export type Explanation = {
  /**
   * The indices of the operations whose timing and answer are both needed, in order of call. The failing operation is
   * among them.
   */
  readonly core: readonly number[]
  /**
   * The operations whose answer is needed but whose return time is not. Each may have happened at any time after its
   * call, but only with this answer.
   */
  readonly answers: readonly number[]
  /**
   * The illegal prefix of the history, with as much information removed as it can lose and stay illegal. The operations
   * listed in `core` are unchanged. The others have lost their return and perhaps their answer, or are dropped if they
   * are read-only.
   */
  readonly weakened: readonly Operation<unknown, unknown>[]
  /**
   * This is true if removing any further return or answer makes the history legal. It is false if the steps ran out
   * before that was known.
   */
  readonly isMinimal: boolean
  readonly steps: number
}

/**
 * How much of an operation remains while a violation is shrunk: everything, its answer without its return time, or
 * neither.
 */
const KEPT = 0
const OPEN = 1
const FORGOTTEN = 2

/**
 * The step limit for checking one attempt to shrink the violation. If that check is undecided, the attempt is rejected.
 */
const QUESTION_STEPS = 100_000

/**
 * Shrinks `violation`, the result of `checkOperations` for these operations, to its core. It costs O(operations)
 * checks, and throws what `checkOperations` throws.
 */
export function explainViolation<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  violation: Pick<Violation, 'failed' | 'part' | 'proof'>,
  options: Pick<CheckOptions, 'steps' | 'bytes'> = {},
): Explanation {
  return new Weakening(model, operations, violation, options).run()
}

class Weakening<State, Input, Output> {
  readonly #model: Model<State, Input, Output>
  readonly #operations: readonly Operation<Input, Output>[]
  readonly #violation: Pick<Violation, 'failed' | 'proof'>
  readonly #bytes: number
  /**
   * The indices of the operations in the illegal prefix, in order of call. For each, `#levels` holds KEPT, OPEN (its
   * return time was removed) or FORGOTTEN (its answer was removed too).
   */
  readonly #members: readonly number[]
  #levels: Uint8Array
  #left: number
  readonly #stepsMax: number
  #isMinimal = true

  constructor(
    model: Model<State, Input, Output>,
    operations: readonly Operation<Input, Output>[],
    violation: Pick<Violation, 'failed' | 'part' | 'proof'>,
    { steps = DEFAULT_STEPS, bytes = DEFAULT_BYTES }: Pick<CheckOptions, 'steps' | 'bytes'>,
  ) {
    const { failed, part } = violation
    const end = operations[failed]?.return ?? Number.POSITIVE_INFINITY
    const callOf = (index: number) => (operations[index] as Operation<Input, Output>).call
    this.#model = model
    this.#operations = operations
    this.#violation = violation
    this.#bytes = bytes
    this.#stepsMax = steps
    this.#left = steps
    this.#members = operations
      .flatMap(({ input, call }, index) => {
        const isOfPart = part === undefined || model.split?.(input) === part
        return isOfPart && call <= end ? [index] : []
      })
      .sort((a, b) => callOf(a) - callOf(b))
    this.#levels = Uint8Array.from(this.#members, (index) => {
      const { return: returned, output } = operations[index] as Operation<Input, Output>
      if (returned !== undefined && returned <= end) return KEPT
      return output === undefined ? FORGOTTEN : OPEN
    })
  }

  run(): Explanation {
    const { proof, failed } = this.#violation
    if (proof !== undefined) {
      const needed = new Set([...proof.operations, failed])
      this.#weaken(this.#places((index, level) => level === KEPT && !needed.has(index)))
    }
    this.#inChunks(this.#places((index, level) => level === KEPT && index !== failed))
    this.#inChunks(this.#places((index, level) => level === OPEN && this.#isEffect(index)))
    return this.#explanation()
  }

  #places(wanted: (index: number, level: number) => boolean): readonly number[] {
    return this.#members.flatMap((index, place) => (wanted(index, this.#levels[place] as number) ? [place] : []))
  }

  #inChunks(candidates: readonly number[]): void {
    let waiting = candidates
    for (let size = waiting.length; size >= 1; size = Math.floor(size / 2)) {
      for (let from = 0; from < waiting.length; ) {
        const chunk = waiting.slice(from, from + size)
        if (this.#weaken(chunk)) waiting = [...waiting.slice(0, from), ...waiting.slice(from + size)]
        else from += size
      }
    }
  }

  /**
   * Tries one step of shrinking a violation: each of these operations loses its return time, or its answer if the
   * return is gone already. Keeps the change and returns true if the history stays illegal.
   */
  #weaken(places: readonly number[]): boolean {
    if (places.length === 0) return false
    const levels = this.#levels.slice()
    for (const place of places) levels[place] = (levels[place] as number) + 1
    const steps = Math.min(QUESTION_STEPS, this.#left)
    const outcome = checkOperations(this.#model, this.#weakened(levels), { steps, bytes: this.#bytes })
    this.#left -= outcome.steps
    if (outcome.type === 'undecided' && places.length === 1) this.#isMinimal = false
    if (outcome.type !== 'violation') return false
    this.#levels = levels
    return true
  }

  #weakened(levels: Uint8Array): Operation<Input, Output>[] {
    return this.#members.flatMap((index, place) => {
      const operation = this.#operations[index] as Operation<Input, Output>
      if (levels[place] === KEPT) return [operation]
      const { input, output, call } = operation
      if (!this.#isEffect(index)) return []
      return levels[place] === OPEN && output !== undefined ? [{ input, output, call }] : [{ input, call }]
    })
  }

  #isEffect(index: number): boolean {
    const { input, output } = this.#operations[index] as Operation<Input, Output>
    return this.#model.isReadOnly?.(input, output) !== true
  }

  #explanation(): Explanation {
    const of = (wanted: number) =>
      this.#places((_, level) => level === wanted).map((place) => this.#members[place] as number)
    return {
      core: of(KEPT),
      answers: of(OPEN).filter((index) => this.#isEffect(index)),
      weakened: this.#weakened(this.#levels),
      isMinimal: this.#isMinimal,
      steps: this.#stepsMax - this.#left,
    }
  }
}
