/**
 * Decides linearizability naively, as a reference for the search. It tries every order that respects real time, of the
 * completed operations and any subset of the crashed ones. It uses no memo and none of isReadOnly, equals, hash or
 * split, so it suits at most 7 operations.
 */
import { ILLEGAL, type Model, type Operation } from 'porcupine-ts'

export function isLinearizableByBruteForce<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): boolean {
  function explore(state: State, left: readonly Operation<Input, Output>[]): boolean {
    if (left.every((operation) => operation.return === undefined)) return true
    return left.some((next) => {
      if (mustWait(next, left)) return false
      const after = model.step(state, next.input, next.output)
      return after !== ILLEGAL && explore(after, without(next, left))
    })
  }
  return explore(model.init, operations)
}

/**
 * Decides linearizability of a versioned register by brute force, with a real register in place of the model. Every
 * revision is a concrete number, and a crashed change is tried with each revision up to `revisionMax`.
 */
export function isVersionedLinearizableByBruteForce(
  operations: readonly ConcreteOperation[],
  revisionMax: number,
): boolean {
  type Register = { readonly revision: number; readonly value: number | null }
  const everyRevision = upTo(revisionMax)
  function explore(register: Register, left: readonly ConcreteOperation[]): boolean {
    if (left.every((operation) => operation.return === undefined)) return true
    return left.some((next) => {
      if (mustWait(next, left)) return false
      const afters = successors(register, next)
      if (afters.length === 0) return false
      const rest = without(next, left)
      return afters.some((after) => explore(after, rest))
    })
  }
  function successors(register: Register, { change, from, revision, seen }: ConcreteOperation): Register[] {
    if (seen !== undefined) {
      const refusalHolds = from === undefined || seen.value !== from
      return refusalHolds && seen.revision === register.revision && seen.value === register.value ? [register] : []
    }
    if (change === undefined || (from !== undefined && register.value !== from)) return []
    const revisions = revision === undefined ? everyRevision : [revision]
    return revisions.filter((made) => made > register.revision).map((made) => ({ revision: made, value: change }))
  }
  return explore({ revision: 0, value: null }, operations)
}

/**
 * An operation that observed the register has `seen`. One that changed it has `change`, and `revision` if that is
 * known. A cas also has `from`.
 */
export type ConcreteOperation = {
  readonly call: number
  readonly return?: number
  readonly change?: number
  readonly from?: number
  readonly revision?: number
  readonly seen?: { readonly revision: number; readonly value: number | null }
}

function upTo(last: number): number[] {
  const numbers: number[] = []
  for (let number = 1; number <= last; number++) numbers.push(number)
  return numbers
}

type Timed = { readonly call: number; readonly return?: number | undefined }

/** Returns true if another operation in `left` returned before `next` was called. */
function mustWait(next: Timed, left: readonly Timed[]): boolean {
  return left.some((other) => other !== next && other.return !== undefined && other.return < next.call)
}

function without<Item>(item: Item, items: readonly Item[]): Item[] {
  return items.filter((other) => other !== item)
}

/**
 * Decides linearizability by enumerating, breadth first, every reachable pair of a state and a set of applied
 * operations. It suits about 12 operations. It uses only the model's `init` and `step`, and compares states by their
 * JSON text.
 */
export function isLinearizableByEnumeration<State, Input, Output>(
  { init, step }: Pick<Model<State, Input, Output>, 'init' | 'step'>,
  operations: readonly Operation<Input, Output>[],
): boolean {
  const text = (state: State) => JSON.stringify(state instanceof Map ? [...state].sort() : state)
  /** For each operation, this holds a bit mask of the operations that returned before it was called. */
  const before = operations.map(({ call }) =>
    operations.reduce((mask, { return: end }, i) => (end !== undefined && end < call ? mask | (1 << i) : mask), 0),
  )
  const all = operations.reduce((mask, { return: end }, i) => (end === undefined ? mask : mask | (1 << i)), 0)
  let reached = new Map([['', { done: 0, state: init }]])
  while (reached.size > 0) {
    const next: typeof reached = new Map()
    for (const { done, state } of reached.values()) {
      if ((all & ~done) === 0) return true
      for (const [i, { input, output }] of operations.entries()) {
        if (((done >> i) & 1) === 1 || ((before[i] as number) & ~done) !== 0) continue
        const after = step(state, input, output)
        if (after !== ILLEGAL) next.set(`${done | (1 << i)} ${text(after)}`, { done: done | (1 << i), state: after })
      }
    }
    reached = next
  }
  return false
}
