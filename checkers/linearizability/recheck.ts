/**
 * Rechecks every key that was found not linearizable, with a second algorithm. That algorithm sees all of the key's
 * operations. It uses neither the reductions that speed up the first search, nor the witness, which comes from that
 * search. The two share only the translation of the history and the model. If it does not finish, a read that misses an acknowledged
 * write is enough.
 */

import { shippedModel } from 'porcupine-ts'
import type { RunFacts } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import { partWith } from '../../harness/core/history/parts.ts'
import type { Recheck } from '../../harness/core/results/confirmation.ts'
import type { CheckResult } from '../../harness/core/verdict.ts'
import { justInTime } from './just-in-time.ts'
import { linearizability } from './linearizability.ts'
import { findModel } from './models/index.ts'
import { missesWrite } from './recheck-missed-write.ts'
import { splitHistory } from './split-history.ts'

/** The step limit of the recheck for each key. */
const STEPS_MAX = 2_000_000
/** If a read already confirms the violation, the search adds only the first op that no order explains, and gets this many steps. */
const STEPS_AFTER_LOSS = 20_000
/** The states of a longer key than this can be large, so steps alone would bound neither time nor memory. */
const SHORT_KEY = 500
const WORK_PER_STEP = 50
/** At most this many operations of a witness, the last ones, are tried as such a read. */
const SUSPECTS_MAX = 4

/**
 * Returns one recheck outcome for each violated key in the results, in the same order. Each key gets at most `stepsMax`
 * steps.
 */
export function recheckLinearizability(
  history: History,
  run: RunFacts,
  results: readonly CheckResult[],
  stepsMax = STEPS_MAX,
): readonly Recheck[] {
  const violated = results.flatMap(({ checker, anomalies }) => (checker === linearizability.name ? anomalies : []))
  const historyModel = findModel(run.model)
  if (violated.length === 0 || historyModel === undefined) return []
  const outsideModel = Object.entries(run.schema).flatMap(([f, schema]) => (schema.outsideModel === true ? [f] : []))
  const keys = new Set(violated.map(({ key }) => key))
  return [...keys].flatMap((key): readonly Recheck[] => {
    const split = splitHistory(partWith(history, key), historyModel, new Set(outsideModel))
    const operations = split.type === 'keys' ? split.keys.find((each) => each.key === key)?.operations : undefined
    if (operations === undefined) return []
    const witness = new Set(violated.flatMap((anomaly) => (anomaly.key === key ? anomaly.ops : [])))
    const { model } = historyModel
    const suspects = operations.filter(({ call }) => witness.has(call)).slice(-SUSPECTS_MAX)
    const last = operations.findLast(
      (each) => each.return !== undefined && each.input.f !== 'cas' && model.isReadOnly?.(each.input, each.output),
    )
    // Comparing a read with the other operations counts as one step for each of them.
    const canCompare = shippedModel(model.name)?.model.step === model.step && operations.length <= stepsMax
    const read = [...suspects, ...(last ? [last] : [])].find(
      (each) => canCompare && missesWrite(model.name, operations, each),
    )
    const steps = read === undefined ? stepsMax : Math.min(stepsMax, STEPS_AFTER_LOSS)
    const isBounded = read !== undefined || operations.length > SHORT_KEY
    const answer = justInTime(model, operations, steps, isBounded ? steps * WORK_PER_STEP : Infinity)
    const about = { checker: linearizability.name, ...(key === undefined ? {} : { key }), steps: answer.steps }
    if (answer.type === 'undecided' && read?.return !== undefined)
      return [{ ...about, opinion: 'agrees', op: read.return }]
    if (answer.type !== 'no-order') {
      return [{ ...about, opinion: answer.type === 'order' ? 'disagrees' : 'undecided' }]
    }
    const op = operations[answer.failed]?.return
    return [{ ...about, opinion: 'agrees', ...(op === undefined ? {} : { op }) }]
  })
}

/** Returns true if the recheck finds a valid order for every key that the result calls violated. It stops at the first key without one. */
export function refutesEveryKey(history: History, run: RunFacts, result: CheckResult): boolean {
  return [...Map.groupBy(result.anomalies, ({ key }) => key).values()].every(
    (anomalies) => recheckLinearizability(history, run, [{ ...result, anomalies }])[0]?.opinion === 'disagrees',
  )
}
