/**
 * Finds a violation without a search, from one operation that saw something impossible, such as a value that nobody
 * wrote (contents.ts), or that missed an acknowledged write (losses/). It then checks the history before that operation's return, in case there is an earlier
 * violation.
 */
import { impossibleAnswer, impossibleText } from './contents.ts'
import { findLoss } from './losses/find-loss.ts'
import { describeState, ILLEGAL, type Model } from './model.ts'
import type { Operation } from './operation.ts'
import { proofWith } from './proof.ts'
import type { CheckOptions, CheckOutcome, Violation } from './result.ts'

/**
 * Once an operation is known to have seen something impossible, the history before it is checked with this small
 * budget. That check may find an earlier violation or an order to report, but cannot change the verdict.
 */
const BEFORE = { steps: 20_000, bytes: 1 << 26 }

/** A step may copy the whole state, which grows with the history. So the check before a loss is limited in steps times operations. */
const WORK_BEFORE_LOSS = 2_000_000

/** The operation `index` cannot be linearized. The history before it is checked with this many `steps`. */
type Disproof = { readonly index: number; readonly proof: NonNullable<Violation['proof']>; readonly steps: number }

type Check<State, Input, Output> = (
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  options: CheckOptions,
) => CheckOutcome

/**
 * Returns a violation if some operation saw something impossible, such as a value that nobody wrote, and otherwise
 * undefined. `members` holds the indices of the operations to examine, and undefined means all. `check` is
 * `checkOperations`.
 */
export function disprove<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  members: readonly number[] | undefined,
  check: Check<State, Input, Output>,
): Omit<Violation, 'steps' | 'part'> | undefined {
  const found = garbageIn(model, operations, members) ?? lossIn(model, operations, members)
  if (found === undefined) return undefined
  const { split: _, ...whole } = model
  const end = (operations[found.index] as Operation<Input, Output>).return as number
  const source = [...(members ?? operations.keys())].filter((index) => (operations[index]?.call as number) <= end)
  const before = check(
    whole,
    source.map((index) => openAt(operations[index] as Operation<Input, Output>, end)),
    { ...BEFORE, steps: found.steps },
  )
  const inAll = (index: number) => source[index] as number
  if (before.type === 'violation') {
    const { failed, deepest, deepestState, proof } = before
    const because = proof === undefined ? {} : { proof: proofWith(proof, inAll) }
    return { type: before.type, failed: inAll(failed), deepest: deepest.map(inAll), deepestState, ...because }
  }
  const deepest = before.type === 'linearizable' ? before.order.map(inAll) : []
  return {
    type: 'violation',
    failed: found.index,
    deepest,
    deepestState: stateAfter(model, operations, deepest),
    proof: found.proof,
  }
}

function garbageIn<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  members: readonly number[] | undefined,
): Disproof | undefined {
  const found = impossibleAnswer(model, operations, members)
  if (found === undefined) return undefined
  const proof = { operations: [found.index, ...found.put], sentence: impossibleText(found) }
  return { index: found.index, proof, steps: BEFORE.steps }
}

function lossIn<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  members: readonly number[] | undefined,
): Disproof | undefined {
  const part = members?.map((index) => operations[index] as Operation<Input, Output>) ?? operations
  const loss = findLoss(model, part)
  if (loss === undefined) return undefined
  const inAll = (index: number) => members?.[index] ?? index
  const proof = proofWith({ operations: [...loss.writes, loss.read], sentence: loss.sentence }, inAll)
  return { index: inAll(loss.read), proof, steps: Math.min(BEFORE.steps, Math.ceil(WORK_BEFORE_LOSS / part.length)) }
}

/**
 * Returns the operation as it was known just before the time `end`: without its return if that came at `end` or later.
 */
function openAt<Input, Output>(operation: Operation<Input, Output>, end: number): Operation<Input, Output> {
  if (operation.return === undefined || operation.return < end) return operation
  const { return: _, ...open } = operation
  return open
}

function stateAfter<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  order: readonly number[],
): string {
  let state = model.init
  for (const index of order) {
    const { input, output } = operations[index] as Operation<Input, Output>
    const next = model.step(state, input, output)
    if (next !== ILLEGAL) state = next
  }
  return describeState(model, state)
}
