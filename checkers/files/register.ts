/** Names the anomalies of a register in another tool's file, by the same detectors as in a history of ordeal. */
import { type CheckedHistory, historyIn, modelOf, type ParsedText, type Value } from 'porcupine-ts'
import type { Budget } from '../../harness/contracts/checker.ts'
import { operationText, subject } from '../linearizability/anomalies/sentences.ts'
import { firstNamed, suspectOf } from '../linearizability/explain.ts'
import {
  isOfRegister,
  type KeyHistory,
  type KeyOperation,
  type RegisterModel,
} from '../linearizability/history-model.ts'
import { ANOMALIES_MAX, checkKeys, WITNESS_STEPS } from '../linearizability/linearizability.ts'
import { findModel } from '../linearizability/models/index.ts'
import { withoutUnseen } from '../linearizability/unseen.ts'
import { type FileAnomaly, type FilePosition, originOf } from './workload.ts'

/** If no minimal counterexample was found, a violation is shown with this many operations from the end of the longest legal order. */
export const LEGAL_SHOWN = 8

export type RegisterAnomaly = FileAnomaly & { readonly failed: FilePosition }
type Translated = ReturnType<typeof historyIn>
/** `nth` is the operation's index among the file's operations, after they have been converted for the register model. */
type Numbered = KeyOperation & { readonly nth: number }

/**
 * Returns an anomaly for each non-linearizable key, earliest first. The item for the key of `violation`, where the main check
 * stopped, is undefined if it fits no known kind of anomaly. Other keys get only a short search, which cannot change the verdict.
 */
export function registerAnomalies(
  read: ParsedText,
  violation: Extract<CheckedHistory, { readonly verdict: 'violation' }>,
  initial: Value | undefined,
  budget: Budget,
): readonly (RegisterAnomaly | undefined)[] {
  const model = findModel(violation.model)
  if (model === undefined || !isOfRegister(model)) return [undefined]
  const file = historyIn(read, modelOf(model.name), initial === undefined ? {} : { initial })
  const eventsOf = (operation: KeyOperation) => {
    const { nth } = operation as Numbered
    return { invocation: file.invocations[nth] as Translated['invocations'][number], completion: file.completions[nth] }
  }
  const origin = (operation: KeyOperation) => originOf({ recorded: eventsOf(operation) })
  const keys = keysOf(file, model)
  const known = keys.find(({ key }) => key === violation.key?.toString()) as KeyHistory
  const { invoked, columns } = violation.failed
  const isFailed = ({ line, column = 1 }: FilePosition) => line === invoked && column === (columns?.[0] ?? 1)
  const failedAt = known.operations.findIndex((each) => isFailed(eventsOf(each).invocation))
  if (failedAt === -1) return [undefined]
  const others = keys.filter((each) => each !== known)
  const { outcomes } = checkKeys(model, others, {
    ...budget,
    steps: Math.min(budget.steps, violation.steps + WITNESS_STEPS),
  })
  return outcomes
    .flatMap(({ keyHistory: of, outcome }) =>
      outcome.type === 'violation'
        ? { of, at: outcome.failed, shown: outcome.proof?.operations ?? outcome.deepest.slice(-LEGAL_SHOWN) }
        : [],
    )
    .concat({ of: known, at: failedAt, shown: [] })
    .map(({ of, at, shown }) => ({ of, shown, failed: of.operations[at] as KeyOperation }))
    .sort((a, b) => Number(a.failed.return) - Number(b.failed.return))
    .slice(0, ANOMALIES_MAX)
    .map(({ of, shown, failed }) => {
      const suspect = suspectOf((each, did) => origin(each) + did, model, of, failed)
      const named = firstNamed(suspect)
      if (named === undefined && of === known) return undefined
      const ofSearch = new Set(shown.flatMap((at) => of.operations[at] ?? [])).add(failed)
      const witness = [...(named?.operations ?? ofSearch)].sort((a, b) => a.call - b.call)
      return {
        name: named?.name ?? 'nonlinearizable',
        sentence:
          named?.sentence ?? `${subject(of.key)}: no order explains that ${operationText(suspect, suspect.failed)}`,
        operations: witness.map((each) => `${origin(each)}: ${model.model.describe(each.input, each.output)}`),
        places: witness.map((each) => eventsOf(each).invocation).filter(({ line }) => line > 0),
        failed: eventsOf(failed).invocation,
      }
    })
}

function keysOf(file: Translated, model: RegisterModel): readonly KeyHistory[] {
  const all = (file.certain ?? file).operations.map((each, nth): Numbered => ({ nth, ...each }))
  // Sort the failed writes latest first, so that the earliest write of a value overwrites the others in the map.
  const failed = Map.groupBy(
    file.failed.toSorted((a, b) => b.call - a.call),
    ({ input }) => input.key,
  )
  return [...Map.groupBy(all, ({ input }) => input.key)].map(([key, operations]) => {
    const values = failed
      .get(key)
      ?.map(({ input, call }) => [model.effect(input, undefined).writes?.value ?? null, call] as const)
    return withoutUnseen({ key: key?.toString(), operations, failedValues: new Map(values) }, model)
  })
}
