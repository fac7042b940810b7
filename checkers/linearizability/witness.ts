/**
 * Shrinks a key's history to a minimal part that is not linearizable. It uses only sound steps, which keep a
 * linearizable history linearizable. Deleting arbitrary operations is not sound: without its write, a correct read
 * looks wrong. The steps are:
 * - Cut the tail, since linearizability is closed under prefixes. An operation that was called before the failing
 *   return and returns after it becomes optional, with its answer known. (A linearization of the whole begins with one
 *   of the prefix, in which each such operation either appears with that answer or does not appear.)
 * - Drop a read-only operation. By definition, every legal order stays legal without it.
 * - Drop a write or compare-and-set whose value no remaining operation has seen or expects. In a legal order the next
 *   operation does not look at the register, so it can just as well follow the smaller revision before it.
 */
import { checkOperations } from 'porcupine-ts'
import type { Budget } from '../../harness/contracts/checker.ts'
import type { KeyOperation, RegisterModel } from './history-model.ts'

/**
 * Cuts the history after `failedReturn`, the position of the return that ends the shortest illegal prefix. Operations
 * stay in order of call.
 */
export function cutAfter(operations: readonly KeyOperation[], failedReturn: number): readonly KeyOperation[] {
  return operations
    .filter(({ call }) => call <= failedReturn)
    .map((operation) => {
      if (operation.return === undefined || operation.return <= failedReturn) return operation
      const { return: _, ...pending } = operation
      return pending
    })
}

/**
 * Shrinks `operations`, which are not linearizable, by removing ever smaller chunks (Zeller & Hildebrandt's delta
 * debugging, TSE 2002). It removes only read-only operations and writes that nobody saw, since that cannot create a
 * violation. In the result, no single such removal keeps the violation. If the budget runs out, the search stops early
 * with a larger witness.
 */
export function minimize(
  historyModel: RegisterModel,
  operations: readonly KeyOperation[],
  budget: Budget,
): readonly KeyOperation[] {
  let left = budget.steps
  const isIllegal = (kept: readonly KeyOperation[]) => {
    const outcome = checkOperations(historyModel.model, kept, { steps: left, bytes: budget.bytes })
    left -= outcome.steps
    return outcome.type === 'violation'
  }
  let kept = operations
  for (;;) {
    const before = kept.length
    kept = dropChunks(kept, droppable(historyModel, kept), isIllegal)
    if (kept.length === before) return kept
  }
}

/**
 * Returns the operations whose removal from a witness cannot create a violation: the read-only ones, and the writes
 * whose value no remaining operation saw or expected.
 */
function droppable({ model, effect }: RegisterModel, kept: readonly KeyOperation[]): readonly KeyOperation[] {
  const effects = kept.map(({ input, output }) => effect(input, output))
  const needed = new Set(effects.flatMap(({ observes }) => (observes === undefined ? [] : [observes.value])))
  // Keep all writes if a compare-and-set was refused without reporting the value that it found. A write that nobody
  // read may be the only reason for that refusal.
  const everyWriteIsNeeded = effects.some(({ differsFrom }) => differsFrom !== undefined)
  return kept.filter(({ input, output }, i) => {
    if (model.isReadOnly?.(input, output) === true) return true
    const written = effects[i]?.writes
    return written !== undefined && !everyWriteIsNeeded && !needed.has(written.value)
  })
}

function dropChunks(
  operations: readonly KeyOperation[],
  candidates: readonly KeyOperation[],
  isIllegal: (kept: readonly KeyOperation[]) => boolean,
): readonly KeyOperation[] {
  let kept = operations
  let waiting = candidates
  for (let size = waiting.length; size >= 1; size = Math.floor(size / 2)) {
    for (let from = 0; from < waiting.length; ) {
      const chunk = new Set(waiting.slice(from, from + size))
      const without = kept.filter((operation) => !chunk.has(operation))
      if (isIllegal(without)) {
        kept = without
        waiting = waiting.filter((operation) => !chunk.has(operation))
      } else from += size
    }
  }
  return kept
}
