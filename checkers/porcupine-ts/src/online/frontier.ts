/**
 * Computes the frontier: all configurations that the object may be in after a return, given what is known so far. An
 * empty frontier is a violation. Each frontier is derived from the previous one breadth first, with the rules of
 * search/search.ts: just-in-time linearization (Lowe 2017), read-only closure, dominance, and optional operations of
 * unknown outcome, of which those of one kind are taken in order. The worst case is exponential in the operations open
 * at once.
 */
import { ILLEGAL, type Model } from '../model.ts'
import { type Budget, BYTES_PER_STATE } from '../result.ts'
import { Kinds } from '../search/kinds.ts'
import { nextState } from '../search/next-state.ts'
import { type Configuration, Leading } from './leading.ts'

/** An operation that has been called. `output` is undefined until its answer is known. */
export type LiveOperation<Input, Output> = {
  readonly input: Input
  output: Output | undefined
  readonly bit: bigint
}

/** The remaining budget. `steps` is counted down, and `bytes` is the memory that may be held at once. */
export type Allowance = { steps: number; bytes: number }

/**
 * The estimated memory of one configuration (a possible state with the operations that have taken effect): its state,
 * its bit mask, and its entries in a Map and an array.
 */
export const BYTES_PER_CONFIGURATION = BYTES_PER_STATE + 100

/**
 * A return event. `live` lists the operations that were open just before it, in order of call, including the one that
 * returns.
 */
export type Return<Input, Output> = {
  readonly live: readonly LiveOperation<Input, Output>[]
  readonly returning: LiveOperation<Input, Output>
}

/**
 * Returns the frontier after a return: every possible state, with the open operations that have taken effect in it. If
 * a budget runs out, it returns that budget's name. Throws TypeError if an operation that the model calls read-only
 * changes the state.
 */
export function frontierAfter<State, Input, Output>(
  model: Model<State, Input, Output>,
  frontier: readonly Configuration<State>[],
  { live, returning }: Return<Input, Output>,
  allowance: Allowance,
): readonly Configuration<State>[] | Budget {
  const optional = live.filter(({ output }) => output === undefined).reduce((mask, { bit }) => mask | bit, 0n)
  const isSame = (a: State, b: State) => (model.equals === undefined ? Object.is(a, b) : model.equals(a, b))
  const candidates = candidatesOf(model, live)
  const idle = candidates.filter(({ isReadOnly }) => isReadOnly)
  const seen = new Leading(model, optional)
  const reached = new Leading(model, optional)
  const waiting: Configuration<State>[] = []

  function step(state: State, { operation }: Candidate<Input, Output>): State | typeof ILLEGAL {
    allowance.steps--
    return nextState(model, state, operation)
  }

  function enter(state: State, done: bigint): void {
    let closed = done
    for (const each of idle) {
      if ((closed & each.operation.bit) !== 0n) continue
      const next = step(state, each)
      if (next !== ILLEGAL && isSame(state, next)) closed |= each.operation.bit
    }
    const configuration = { state, done: closed }
    if (seen.add(configuration)) waiting.push(configuration)
  }

  for (const { state, done } of frontier) enter(state, done)
  for (const { state, done } of waiting) {
    if (allowance.steps < 0) return 'steps'
    if ((seen.count + reached.count) * BYTES_PER_CONFIGURATION > allowance.bytes) return 'bytes'
    if ((done & returning.bit) !== 0n) {
      reached.add({ state, done: done & ~returning.bit })
      continue
    }
    for (const candidate of candidates) {
      const { operation, before } = candidate
      if ((done & operation.bit) !== 0n || (done & before) !== before) continue
      const next = step(state, candidate)
      if (next === ILLEGAL || (operation.output === undefined && isSame(state, next))) continue
      enter(next, done | operation.bit)
    }
  }
  return reached.all
}

/**
 * An open operation that may be linearized next. Identical operations without an answer are tried only in order of
 * call, so `before` is the mask bit of the previous such operation, which must be linearized first. It is 0 if there is
 * none or this one has an answer.
 */
type Candidate<Input, Output> = {
  readonly operation: LiveOperation<Input, Output>
  readonly isReadOnly: boolean
  readonly before: bigint
}

/** Returns the open operations that may be linearized, which excludes read-only operations that have no answer yet. */
function candidatesOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  live: readonly LiveOperation<Input, Output>[],
): readonly Candidate<Input, Output>[] {
  const kinds = new Kinds(model)
  const newest = new Map<number, bigint>()
  return live.flatMap((operation) => {
    const { input, output, bit } = operation
    if (output !== undefined) return [{ operation, isReadOnly: model.isReadOnly?.(input, output) === true, before: 0n }]
    if (model.isReadOnly?.(input, undefined) === true) return []
    const kind = kinds.of({ input, call: 0 })
    const before = newest.get(kind) ?? 0n
    newest.set(kind, bit)
    return [{ operation, isReadOnly: false, before }]
  })
}
