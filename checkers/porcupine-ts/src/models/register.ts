/**
 * Models a register, which Knossos calls `register`. It starts as nil (null), and its functions and values are those of
 * Jepsen.
 *
 * | f     | input value | output             |
 * |-------|-------------|--------------------|
 * | read  | null        | the value, or null |
 * | write | the value   | anything           |
 *
 * The input type also includes cas, for cas-register.ts and versioned-register.ts. In this model a cas is illegal.
 */
import type { Contents } from '../contents.ts'
import { decideRegister } from '../deciders/register.ts'
import { type Deed, ILLEGAL, type Model } from '../model.ts'

export type Scalar = string | number | boolean

export type RegisterInput =
  | { readonly f: 'read'; readonly value: null }
  | { readonly f: 'write'; readonly value: Scalar }
  | { readonly f: 'cas'; readonly value: readonly [from: Scalar, to: Scalar] }

/**
 * The output of a read is the value that it saw. That of a cas says whether it was applied, and a bare [from, to] means
 * that it was, as in Jepsen.
 */
export type RegisterOutput = Scalar | null | { readonly applied: boolean } | readonly [from: Scalar, to: Scalar]

/**
 * Describes which value each register operation writes and which it sees. A compare-and-set that was applied saw the
 * value that it replaced.
 */
export const registerContents: Omit<Contents<unknown, RegisterInput, RegisterOutput>, 'model'> = {
  put({ f, value }, output) {
    if (f === 'cas') return isRefused(output) ? null : value[1]
    return value
  },
  seen({ f, value }, output) {
    if (f === 'cas') return isRefused(output) ? null : value[0]
    return f === 'read' && typeof output !== 'object' ? output : null
  },
}

export const register: Model<Scalar | null, RegisterInput, RegisterOutput> = {
  name: 'register',
  init: null,
  step(state, input, output) {
    switch (input.f) {
      case 'read':
        return output === undefined || output === state ? state : ILLEGAL
      case 'write':
        return input.value
      case 'cas':
        return ILLEGAL
    }
  },
  isReadOnly: (input) => input.f === 'read',
  kind: registerKind,
  enables: registerEnables,
  contents: { model: () => register, ...registerContents },
  decide: (operations) => decideRegister(operations, false),
  describe: describeRegisterOperation,
  describeState: String,
}

/**
 * Operations on non-negative integers below this limit are encoded as one number, so that equal operations are
 * recognized quickly. Other operations are compared structurally.
 */
const SMALL = 1 << 12

/**
 * Encodes an operation on small integers as one number, made of its function and values. The answer to a write is
 * ignored.
 */
export function registerKind(input: RegisterInput, output: RegisterOutput | undefined): number | undefined {
  switch (input.f) {
    case 'read':
      return isSmall(output) ? 4 * output : undefined
    case 'write':
      return isSmall(input.value) ? 4 * input.value + 1 : undefined
    case 'cas': {
      const [from, to] = input.value
      return isSmall(from) && isSmall(to) ? 4 * (SMALL * from + to) + (isRefused(output) ? 2 : 3) : undefined
    }
  }
}

function isSmall(value: unknown): value is number {
  return typeof value === 'number' && value >>> 0 === value && value < SMALL
}

/**
 * Returns true if the value that the first operation leaves in the register may make `goal` legal. Reads and refused
 * compare-and-sets never do that.
 */
export function registerEnables(
  { input, output }: Deed<RegisterInput, RegisterOutput>,
  goal: Deed<RegisterInput, RegisterOutput>,
): boolean {
  if (input.f === 'read' || (input.f === 'cas' && isRefused(output))) return false
  const left = input.f === 'write' ? input.value : input.value[1]
  switch (goal.input.f) {
    case 'read':
      return goal.output === left || goal.output === undefined
    case 'write':
      return true
    case 'cas':
      return (goal.input.value[0] === left) !== isRefused(goal.output)
  }
}

/**
 * Describes an operation, for example as `write 3`, `read -> 3` or `cas 3 to 4 -> refused`. An unknown outcome is shown
 * as `?`.
 */
export function describeRegisterOperation(input: RegisterInput, output: RegisterOutput | undefined): string {
  switch (input.f) {
    case 'read':
      return `read -> ${output === undefined ? '?' : String(output)}`
    case 'write':
      return `write ${input.value}${output === undefined ? ' -> ?' : ''}`
    case 'cas': {
      const outcome = output === undefined ? '?' : isRefused(output) ? 'refused' : 'applied'
      return `cas ${input.value[0]} to ${input.value[1]} -> ${outcome}`
    }
  }
}

export function isRefused(output: RegisterOutput | undefined): boolean {
  return typeof output === 'object' && output !== null && 'applied' in output && !output.applied
}
