/**
 * The search stops at a key's first violation, and only a few keys are explained. A suite may excuse those anomalies by name, so this
 * file looks behind them, in every violated key, for anomalies with other names. It never changes the verdict.
 */

import { checkOperations, type Violation } from 'porcupine-ts'
import type { Budget, HiddenAnomalies, RunFacts } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { findings } from '../acknowledged-writes/findings.ts'
import { sweepOf } from '../acknowledged-writes/sweep.ts'
import { conclusiveReadsFrom, LOSS_UNDECIDED, SEARCH_UNFINISHED } from '../proof-of-loss.ts'
import { finalPhaseStart } from '../stats.ts'
import type { NamedAnomaly } from './anomalies/finding.ts'
import { lostValue } from './anomalies/lost-value.ts'
import { describerOf, operationText, subject } from './anomalies/sentences.ts'
import { anomalyOf, firstNamed, suspectOf } from './explain.ts'
import type { KeyHistory, KeyOperation, RegisterModel } from './history-model.ts'
import { versionedRegisterModel } from './models/versioned-register.ts'
import { confirmsLoss } from './recheck-loss.ts'
import { allowingStaleReads, type Weakened } from './stale-reads.ts'

/** Without a shorter proof, a witness has this many operations from the end of the longest legal order. */
const LEGAL_SHOWN = 4

type Search = {
  readonly run: RunFacts
  readonly history: History
  readonly historyModel: RegisterModel
  readonly violationIn: (operations: readonly KeyOperation[]) => Violation | undefined
}

/** All keys share the budget. */
export function hiddenInRegisters(
  history: History,
  historyModel: RegisterModel,
  keys: readonly KeyHistory[],
  run: RunFacts,
  budget: Budget,
): HiddenAnomalies {
  const final = conclusiveReadsFrom(history, run)
  let left = budget.steps
  let doubt: HiddenAnomalies['doubt']
  const violationIn: Search['violationIn'] = (operations) => {
    const outcome = checkOperations(historyModel.model, operations, { ...budget, steps: Math.max(0, left) })
    left -= Math.max(outcome.steps, operations.length)
    if (outcome.type === 'undecided' || left < 0) doubt = SEARCH_UNFINISHED
    return outcome.type === 'violation' && left >= 0 ? outcome : undefined
  }
  const search = { run, history, historyModel, violationIn }
  const losses = lossesOf(search, keys, final)
  const lostKeys = new Set(losses.map(({ key }) => key))
  const others = keys.flatMap((keyHistory) => {
    const hasLoss = lostKeys.has(keyHistory.key)
    // A lost write already explains why later answers are old, or fit no order.
    return [...violationsOf(search, keyHistory, hasLoss ? Infinity : final)]
      .filter(({ name }) => !hasLoss || (name !== 'stale-read' && name !== 'nonlinearizable'))
      .map((finding) => anomalyOf(history, keyHistory, finding))
  })
  const start = finalPhaseStart(history) ?? Infinity
  if (losses.length === 0 && start < final && lossesOf(search, keys, start).length > 0) doubt ??= LOSS_UNDECIDED
  return { anomalies: [...losses, ...others], doubt }
}

/** Returns the lost writes of these keys. It needs no search, so every invalid run can afford it. */
export function lossesOf(
  { history, historyModel }: Pick<Search, 'history' | 'historyModel'>,
  keys: readonly KeyHistory[],
  final: number,
): readonly KnownAnomaly[] {
  if (historyModel === versionedRegisterModel) return findings(history, sweepOf(history), final, true).losses()
  const describe = describerOf(history)
  return keys.flatMap((keyHistory) => {
    const lost =
      confirmsLoss(final, historyModel, keyHistory) && lostValue(history, { describe, historyModel, keyHistory })
    return lost ? anomalyOf(history, keyHistory, lost) : []
  })
}

/** Yields the violations that stale reads cannot explain, setting each aside to find the next, and then a stale read if one remains. */
function* violationsOf(search: Search, keyHistory: KeyHistory, final: number): Iterable<NamedAnomaly> {
  const { history, historyModel, violationIn } = search
  const suspectAt = (operations: readonly Weakened[], { failed }: Violation) =>
    suspectOf(describerOf(history), historyModel, keyHistory, (operations[failed] as Weakened).original)
  let rest = allowingStaleReads(historyModel, keyHistory.operations, final, search.run.hasOneLog)
  for (let violation = violationIn(rest); violation !== undefined; violation = violationIn(rest)) {
    const suspect = suspectAt(rest, violation)
    const { operation: original, effect } = suspect.failed
    const named = firstNamed(suspect)
    const witness = new Set(violation.proof?.operations ?? violation.deepest.slice(-LEGAL_SHOWN)).add(violation.failed)
    if (named !== undefined && named.name !== 'stale-read') yield named
    else
      yield {
        name: 'nonlinearizable',
        sentence: `${subject(keyHistory.key)}: no order explains that ${operationText(suspect, suspect.failed)}, even if earlier reads were stale`,
        operations: rest.flatMap((each, at) => (witness.has(at) ? each.original : [])),
      }
    // A change stays as a write of unknown outcome, since others may have seen its value.
    const write = effect.writes && { original, call: original.call, input: { f: 'write', value: effect.writes.value } }
    rest = write ? rest.with(violation.failed, write) : rest.toSpliced(violation.failed, 1)
  }
  yield* noCurrentFinalRead(search, keyHistory, rest, final)
  const strict = rest.map((each) => ({ ...each, call: each.original.call }))
  const violation = violationIn(strict)
  const stale = violation && firstNamed(suspectAt(strict, violation))
  if (stale !== undefined) yield stale
}

/** Final reads that disagree come from nodes that lag, but one of them must be current. `legal` has an order if all may be stale. */
function noCurrentFinalRead(
  { violationIn }: Search,
  { key }: KeyHistory,
  legal: readonly Weakened[],
  final: number,
): readonly NamedAnomaly[] {
  const finalReads = legal.filter(({ original, output }) => original.call > final && output !== undefined)
  const distinct = [...Map.groupBy(finalReads, ({ output }) => JSON.stringify(output)).values()].flatMap(
    (same) => same[0] ?? [],
  )
  const isStale = (read: Weakened) => violationIn(legal.map((each) => (each === read ? read.original : each)))
  if (distinct.length < 2 || !distinct.every(isStale)) return []
  const lastWrite = legal.filter(({ input, output }) => input.f === 'write' && output !== undefined).slice(-1)
  const sentence = `${subject(key)}: no order of its writes ends with a value that a final read returned`
  return [
    { name: 'nonlinearizable', sentence, operations: [...lastWrite, ...distinct].map(({ original }) => original) },
  ]
}
