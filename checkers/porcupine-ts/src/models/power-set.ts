/**
 * Turns a nondeterministic object into a deterministic model, whose state is the set of all states that the object may
 * be in (the power set construction of Rabin & Scott, "Finite Automata and Their Decision Problems", IBM Journal 1959).
 * An operation is illegal if it leaves that set empty. The method is exact, at the cost of carrying the set.
 */
import { ILLEGAL, type Model } from '../model.ts'

/**
 * A nondeterministic object whose states are strings. `steps` returns every state that an operation may lead to, and
 * none if it is illegal.
 */
export type Nondeterministic<Input, Output> = {
  readonly name: string
  readonly init: string
  steps(state: string, input: Input, output: Output | undefined): readonly string[]
  isReadOnly?(input: Input, output: Output | undefined): boolean
  describe(input: Input, output: Output | undefined): string
  describeState(state: string): string
}

/** The states that the object may be in. The list is sorted, has no duplicates, and is never empty. */
export type PossibleStates = readonly string[]

export function powerSet<Input, Output>({
  name,
  init,
  steps,
  isReadOnly,
  describe,
  describeState,
}: Nondeterministic<Input, Output>): Model<PossibleStates, Input, Output> {
  return {
    name,
    init: [init],
    step(states, input, output) {
      const next = new Set(states.flatMap((state) => steps(state, input, output)))
      return next.size === 0 ? ILLEGAL : [...next].sort()
    },
    equals: (a, b) => a.length === b.length && a.every((state, i) => state === b[i]),
    hash: (states) => states.join('\0'),
    refines: (states, others) => states.every((state) => others.includes(state)),
    ...(isReadOnly === undefined ? {} : { isReadOnly }),
    describe,
    describeState: (states) => states.map(describeState).join(' or '),
  }
}
