/**
 * Splits a history into parts that never influence one another. A history is linearizable iff each part is (locality:
 * Herlihy & Wing, TOPLAS 1990, theorem 1; for parts of one object, Horn & Kroening, FORTE 2015).
 */
import type { Model } from './model.ts'
import type { Operation } from './operation.ts'

/**
 * One part of a history. `members` holds the indices of its operations in ascending order. If the model has no `split`,
 * there is one part, and both fields are undefined.
 */
export type Part = {
  readonly key: string | number | undefined
  readonly members: readonly number[] | undefined
}

/**
 * Returns the parts, smallest first, with ties in order of appearance. Throws TypeError if `split` returns neither a
 * string nor a number.
 */
export function splitOperations<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): readonly Part[] {
  if (model.split === undefined) return [{ key: undefined, members: undefined }]
  const membersOf = new Map<string | number, number[]>()
  for (let index = 0; index < operations.length; index++) {
    const { input, output } = operations[index] as Operation<Input, Output>
    const key = partKey(model, input, output)
    const members = membersOf.get(key)
    if (members === undefined) membersOf.set(key, [index])
    else members.push(index)
  }
  const parts = [...membersOf].map(([key, members]) => ({ key, members }))
  return parts.sort((a, b) => a.members.length - b.members.length)
}

/**
 * Returns the part that `model.split` assigns an operation to. Throws TypeError if that is neither a string nor a
 * number.
 */
export function partKey<State, Input, Output>(
  model: Model<State, Input, Output>,
  input: Input,
  output?: Output,
): string | number {
  const key: unknown = model.split?.(input)
  if (typeof key === 'string' || typeof key === 'number') return key
  const what = model.describe(input, output)
  throw new TypeError(`the model ${model.name} splits '${what}' off to ${String(key)}, not to a string or a number`)
}
