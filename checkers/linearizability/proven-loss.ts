/**
 * A loss that the reads prove is reported at once. Once a key has one, the verdict is settled, so the search of the other keys and the
 * shrinking of the witness get only as much time as the length of the history warrants.
 */
import { type CheckOutcome, checkOperations, findLoss } from 'porcupine-ts'
import type { Budget } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { opsOf, whoWhen } from '../operation-text.ts'
import { subject } from './anomalies/sentences.ts'
import type { HistoryModel, KeyHistory, KeyOperation } from './history-model.ts'

/** The witness of a key with more operations than this is not shrunk by searches, if a read proves the violation alone. */
const SHRUNK_MAX = 500
/** A step may copy the whole state, which grows with the key. So the limit after a loss is on steps times operations. */
const WORK_AFTER_LOSS = 5_000_000
/** The search has a short first turn before porcupine-ts looks for a loss. */
const FIRST_TURN_STEPS = 1_000

/**
 * Returns true if a read misses an acknowledged write. In a short key only the last read counts, because an earlier one may be merely
 * stale, and the full search of such keys is quick.
 */
export function hasMissedWrite({ model }: HistoryModel, { operations }: KeyHistory): boolean {
  if (operations.length > SHRUNK_MAX) return findLoss(model, operations) !== undefined
  const last = operations.findLast(
    ({ input, output, return: end }) => end !== undefined && input.f !== 'cas' && model.isReadOnly?.(input, output),
  )
  return last !== undefined && findLoss(model, operations, last.call) !== undefined
}

/** Decides a key if that needs no search. This takes about as long as reading the key, so no budget applies. */
export function withoutSearch({ model, effect }: HistoryModel, { operations }: KeyHistory): CheckOutcome | undefined {
  const loss = findLoss(model, operations)
  // The explanation of a long collection needs only the loss, and the legal order before it would cost a copy of each state.
  if (loss !== undefined && effect === undefined && operations.length > SHRUNK_MAX)
    return { type: 'violation', failed: loss.read, deepest: [], deepestState: '', steps: operations.length }
  const isEasy = loss !== undefined || (model.decide?.(operations).type ?? 'declined') !== 'declined'
  return isEasy ? checkOperations(model, operations, { steps: operations.length + FIRST_TURN_STEPS }) : undefined
}

export function budgetAfterLoss(budget: Budget, keys: readonly KeyHistory[]): Budget {
  const longest = keys.reduce((most, { operations }) => Math.max(most, operations.length), 1)
  return { ...budget, steps: Math.min(budget.steps, Math.floor(WORK_AFTER_LOSS / longest)) }
}

/** Explains the violation of a long key by the first read that misses an acknowledged write, if there is one. */
export function missedInLongKey(
  history: History,
  { model, effect }: HistoryModel,
  { key, operations }: KeyHistory,
): KnownAnomaly | undefined {
  const loss = operations.length > SHRUNK_MAX ? findLoss(model, operations) : undefined
  if (loss === undefined) return undefined
  const callOf = (index: number): number => (operations[index] as KeyOperation).call
  const sentence = loss.sentence.replaceAll(/\(operation (\d+)\)/g, (text, digits: string) =>
    [loss.read, ...loss.writes].includes(Number(digits)) ? `by ${whoWhen(history, callOf(Number(digits)))}` : text,
  )
  return {
    name: 'nonlinearizable',
    sentence: `${subject(key, effect === undefined ? 'object' : undefined)}: ${sentence}`,
    ops: opsOf(history, [...loss.writes, loss.read].map(callOf)),
    ...(key !== undefined && { key }),
  }
}
