/** Turns a violation on a register into a readable anomaly: a name, one sentence, and the ops that prove it. */

import { checkOperations, type Violation } from 'porcupine-ts'
import type { Budget } from '../../harness/contracts/checker.ts'
import { type History, NO_PAIR } from '../../harness/core/history/history.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { failureText } from '../operation-text.ts'
import { finalPhaseStart } from '../stats.ts'
import type { NamedAnomaly, Suspect } from './anomalies/finding.ts'
import { garbageRead } from './anomalies/garbage-read.ts'
import { lostValue } from './anomalies/lost-value.ts'
import { describerOf, operationText, subject } from './anomalies/sentences.ts'
import { lostUpdate, staleRead } from './anomalies/stale-read.ts'
import type { KeyHistory, KeyOperation, RegisterModel } from './history-model.ts'
import { missedInLongKey } from './proven-loss.ts'
import { confirmsLoss } from './recheck-loss.ts'
import { allowingStaleReads } from './stale-reads.ts'
import { cutAfter, minimize } from './witness.ts'

/** The detectors of anomalies that have their own name, the most informative first. */
const NAMED_ANOMALIES: readonly ((suspect: Suspect) => NamedAnomaly | undefined)[] = [
  garbageRead,
  staleRead,
  lostUpdate,
]

export function explain(
  history: History,
  historyModel: RegisterModel,
  keyHistory: KeyHistory,
  violation: Violation,
  budget: Budget,
  final: number,
): KnownAnomaly {
  const failed = keyHistory.operations[violation.failed] as KeyOperation
  const suspect: Suspect = {
    ...suspectOf(describerOf(history), historyModel, keyHistory, failed),
    describeFailure: (invocation) => failureText(history, invocation),
  }
  const prefix = suspect.deeds.map(({ operation }) => operation)
  const named = firstNamed(suspect)
  const mayBeLoss = named === undefined || named.name === 'stale-read'
  const lost = mayBeLoss && confirmsLoss(final, historyModel, keyHistory) ? lostValue(history, suspect) : undefined
  if (lost !== undefined)
    return { ...anomalyOf(history, keyHistory, lost), formerName: named?.name ?? 'nonlinearizable' }
  if (named !== undefined) return anomalyOf(history, keyHistory, named)
  const missed = missedInLongKey(history, historyModel, keyHistory)
  if (missed !== undefined) return missed
  const anomaly = anomalyOf(history, keyHistory, unnamed(suspect, violation, minimize(historyModel, prefix, budget)))
  // A history without phases is another tool's, and gets the same names in every format (checkers/files/register.ts).
  if (finalPhaseStart(history) === undefined || !isOnlyStale(suspect, budget)) return anomaly
  return {
    ...anomaly,
    name: 'stale-read',
    formerName: anomaly.name,
    sentence: `${anomaly.sentence}; an order exists if reads may be stale`,
  }
}

/** If writes overlap, no single pair of operations shows that a read was stale. The search can tell, provided that values are unique. */
function isOnlyStale({ historyModel, keyHistory, deeds }: Suspect, budget: Budget): boolean {
  const written = deeds.flatMap(({ effect }) => effect.writes?.value ?? [])
  if (new Set(written).size < written.length) return false
  const weakened = allowingStaleReads(historyModel, keyHistory.operations, Infinity)
  return checkOperations(historyModel.model, weakened, budget).type === 'linearizable'
}

export function anomalyOf(history: History, { key }: KeyHistory, { operations, ...named }: NamedAnomaly): KnownAnomaly {
  return { ...named, ops: opsOf(history, operations), ...(key !== undefined && { key }) }
}

export function suspectOf(
  describe: Suspect['describe'],
  historyModel: RegisterModel,
  keyHistory: KeyHistory,
  failed: KeyOperation,
): Suspect {
  const prefix = cutAfter(keyHistory.operations, failed.return ?? Number.POSITIVE_INFINITY)
  const deed = (operation: KeyOperation) => ({
    operation,
    effect: historyModel.effect(operation.input, operation.output),
  })
  return { describe, historyModel, keyHistory, failed: deed(failed), deeds: prefix.map(deed) }
}

export function firstNamed(suspect: Suspect): NamedAnomaly | undefined {
  for (const find of NAMED_ANOMALIES) {
    const finding = find(suspect)
    if (finding !== undefined) return finding
  }
  return undefined
}

function unnamed(suspect: Suspect, { deepestState }: Violation, witness: readonly KeyOperation[]): NamedAnomaly {
  const { keyHistory, failed } = suspect
  const sentence =
    `${subject(keyHistory.key)}: no order of these ${witness.length} operations explains that ${operationText(suspect, failed)}; ` +
    `the longest order of what came before ends with ${deepestState.replace(/^null/, 'nothing')}`
  return { name: 'nonlinearizable', sentence, operations: witness }
}

/** Returns the sorted indexes of the operations' invocations and completions. */
function opsOf({ columns }: History, operations: readonly KeyOperation[]): readonly number[] {
  const ops = operations.flatMap(({ call }) => {
    const completion = columns.pair[call] as number
    return completion === NO_PAIR ? [call] : [call, completion]
  })
  return ops.sort((a, b) => a - b)
}
