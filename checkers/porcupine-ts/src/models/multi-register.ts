/**
 * Models several registers that transactions read and write together, which is Knossos's `multi-register`.
 *
 * | f   | input value                                   | output                                  |
 * |-----|-----------------------------------------------|-----------------------------------------|
 * | txn | a list of ['r', key, null] and ['w', key, v] | the same list, with what each read saw  |
 *
 * A whole transaction happens at one moment, and its reads see its own earlier writes. A register that was never
 * written reads null. The registers are not independent, because a transaction ties together all that it names.
 */
import { decideMultiRegister } from '../deciders/multi-register.ts'
import { type Deed, ILLEGAL, type Model } from '../model.ts'
import type { Scalar } from './register.ts'

export type RegisterStep = readonly [f: 'r' | 'w', key: string | number, value: Scalar | null]

export type MultiRegisterInput = { readonly f: 'txn'; readonly value: readonly RegisterStep[] }

export type MultiRegisterState = ReadonlyMap<string | number, Scalar | null>

export const multiRegister: Model<MultiRegisterState, MultiRegisterInput, readonly RegisterStep[]> = {
  name: 'multi-register',
  init: new Map(),
  step(state, input, output) {
    let next: Map<string | number, Scalar | null> | undefined
    for (const [at, [f, key, value]] of input.value.entries()) {
      if (f === 'w') {
        next ??= new Map(state)
        next.set(key, value)
      } else if (output !== undefined && output[at]?.[2] !== ((next ?? state).get(key) ?? null)) return ILLEGAL
    }
    return next ?? state
  },
  equals: (a, b) => a.size === b.size && [...a].every(([key, value]) => b.get(key) === value),
  hash: (state) => entriesOf(state).join(),
  isReadOnly: (input) => input.value.every(([f]) => f === 'r'),
  contents: {
    model: () => multiRegister,
    put: ({ value }) => value.flatMap(([f, key, written]) => (f === 'w' ? [held(key, written)] : [])),
    seen: (_, output) => output.flatMap(([f, key, read]) => (f === 'r' && read !== null ? [held(key, read)] : [])),
  },
  viable,
  enables,
  decide: decideMultiRegister,
  describe: (input, output) =>
    `txn ${input.value
      .map(([f, key, value], at) => {
        if (f === 'w') return `w ${key} ${value}`
        return `r ${key} -> ${output === undefined ? '?' : output[at]?.[2]}`
      })
      .join(', ')}${output === undefined ? ' -> ?' : ''}`,
  describeState: (state) => `{${entriesOf(state).join(', ')}}`,
}

function entriesOf(state: MultiRegisterState): readonly string[] {
  return [...state].map(([key, value]) => held(key, value)).sort()
}

function held(key: string | number, value: Scalar | null): string {
  return `${JSON.stringify(key)}: ${JSON.stringify(value)}`
}

type Transaction = Deed<MultiRegisterInput, readonly RegisterStep[]>

/**
 * Returns true if a pending read-only transaction can still become legal: each register that it read already holds the
 * value that it saw, or a remaining transaction writes that value.
 */
function viable(state: MultiRegisterState, goal: Transaction, others: readonly Transaction[]): boolean {
  return (goal.output ?? []).every(
    ([, key, value]) => (state.get(key) ?? null) === value || others.some((other) => writes(other, key, value)),
  )
}

/**
 * Returns true if the first transaction writes a value that the second one read, which is the only way to make the
 * second one legal.
 */
function enables(deed: Transaction, { input, output }: Transaction): boolean {
  return input.value.some(([f, key], at) => f === 'r' && writes(deed, key, output?.[at]?.[2] ?? null))
}

function writes({ input }: Transaction, key: string | number, value: Scalar | null): boolean {
  return input.value.some(([f, written, its]) => f === 'w' && written === key && its === value)
}
