/**
 * Decides each part of a history separately, each with the whole budget. The answer for one part does not depend on the
 * others, so parts may be decided in any order or in parallel with the same results (see ../workers).
 */
import { checkOperations } from './check-operations.ts'
import { mergeOrders } from './merge-orders.ts'
import type { Model } from './model.ts'
import type { Operation } from './operation.ts'
import { refuseWrongOptions } from './options.ts'
import { proofWith } from './proof.ts'
import type { CheckOptions, CheckOutcome } from './result.ts'
import { type Part, splitOperations } from './split.ts'

/** The outcome for one part. Its indices refer to the operations of the whole history. */
export type PartOutcome = CheckOutcome & { readonly part?: string | number }

/**
 * Returns an outcome for each part, smallest part first, with ties in order of appearance. Throws the same errors as
 * `checkOperations`.
 */
export function checkParts<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  options: CheckOptions = {},
): readonly PartOutcome[] {
  refuseWrongOptions(options)
  const whole = withoutSplit(model)
  return splitOperations(model, operations).map((part) =>
    partOutcome(part, checkOperations(whole, operationsOfPart(operations, part), options)),
  )
}

/**
 * Merges the outcomes of all parts. The result is the first violation, or else the first undecided part, or else an
 * order of all operations.
 */
export function mergedOutcome(
  operations: readonly { readonly call: number }[],
  parts: readonly PartOutcome[],
): CheckOutcome {
  const steps = parts.reduce((sum, part) => sum + part.steps, 0)
  const worst = parts.find(({ type }) => type === 'violation') ?? parts.find(({ type }) => type === 'undecided')
  if (worst !== undefined) return { ...worst, steps }
  const orders = parts.flatMap((part) => (part.type === 'linearizable' ? [part.order] : []))
  return { type: 'linearizable', order: mergeOrders(operations, orders), steps }
}

export function withoutSplit<State, Input, Output>(model: Model<State, Input, Output>): Model<State, Input, Output> {
  const { split: _, ...whole } = model
  return whole
}

function operationsOfPart<Input, Output>(
  operations: readonly Operation<Input, Output>[],
  { members }: Part,
): readonly Operation<Input, Output>[] {
  return members?.map((index) => operations[index] as Operation<Input, Output>) ?? operations
}

/**
 * Converts an outcome whose indices refer to the part's own operations into one whose indices refer to the whole
 * history.
 */
export function partOutcome({ key, members }: Part, outcome: CheckOutcome): PartOutcome {
  const named = key === undefined ? {} : { part: key }
  const source = (index: number) => members?.[index] ?? index
  switch (outcome.type) {
    case 'undecided':
      return { ...outcome, ...named }
    case 'linearizable':
      return { ...outcome, ...named, order: outcome.order.map(source) }
    case 'violation': {
      const { failed, deepest, proof } = outcome
      const because = proof === undefined ? {} : { proof: proofWith(proof, source) }
      return { ...outcome, ...named, failed: source(failed), deepest: deepest.map(source), ...because }
    }
  }
}
