/**
 * Checks the core of a violation (a minimal illegal part of the history), independently of the code that computed it.
 * The core must be illegal. It may differ from the history only by changes that keep a legal history legal, such as
 * dropping a read or an operation's return or answer, and must become legal after any further such change.
 */
import type { Explanation, Model, Operation } from 'porcupine-ts'

type AnyModel = Model<unknown, unknown, unknown>
type AnyOperations = readonly Operation<unknown, unknown>[]

/**
 * Returns why `core` is not a minimal illegal part of the history, or undefined if it is one. `isLegal` is called for
 * the core, and again for each operation whose return or answer could still be dropped.
 */
export function coreProblem(
  model: AnyModel,
  history: AnyOperations,
  failed: number,
  { core, weakened }: Explanation,
  isLegal: (operations: AnyOperations) => boolean,
): string | undefined {
  if (!core.includes(failed)) return 'the failing operation is not in the core'
  if (isLegal(weakened)) return 'the core is legal'
  const unsound = unsoundStep(model, history, failed, weakened)
  if (unsound !== undefined) return unsound
  const further = weakened.findIndex((operation, index) => {
    if (operation.return === history[failed]?.return || operation.output === undefined) return false
    const { return: end, output, ...rest } = operation
    const weaker = end === undefined ? rest : { ...rest, output }
    return !isLegal(weakened.map((each, i) => (i === index ? weaker : each)))
  })
  return further === -1 ? undefined : `operation ${further} of the core can be weakened further`
}

/**
 * Checks that the core keeps every state-changing operation of the failing prefix, and that each operation in it is
 * unchanged or has only lost its return or its answer.
 */
function unsoundStep(model: AnyModel, history: AnyOperations, failed: number, weakened: AnyOperations) {
  const byCall = new Map(weakened.map((operation) => [operation.call, operation]))
  if (byCall.size !== weakened.length || weakened.length > history.length) return 'an operation came twice'
  const end = history[failed]?.return as number
  let found = 0
  for (const operation of history) {
    const each = byCall.get(operation.call)
    if (each === undefined) {
      if (operation.call <= end && model.isReadOnly?.(operation.input, operation.output) !== true)
        return 'an effect is gone'
      continue
    }
    found++
    if (each.input !== operation.input) return 'an operation is another one'
    if (each.return !== undefined && each.return !== operation.return) return 'a return was moved'
    if (each.return !== undefined && each.return > end) return 'what was running at the end has a return'
    if (each.output !== undefined && each.output !== operation.output) return 'an answer was changed'
    if (each.output === undefined && each.return !== undefined) return 'an answer is gone, but not its return'
  }
  return found === weakened.length ? undefined : 'an operation was added'
}
