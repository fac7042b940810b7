/**
 * A scenario needs a check that it reached its situation, and a check that the guarantee held. These defaults replace a
 * missing kind, so that the scenario passes only if it tested something and the checkers accept the history.
 */
import { overallVerdict } from '../../../checkers/compose.ts'
import { fact, proved, type Ruling, refuted, unknown, witnessed } from '../../../checkers/raft/facts/sentences.ts'
import { stats } from '../../../checkers/stats.ts'
import { DEFAULT_BUDGET } from '../../contracts/checker.ts'
import type { ScenarioForm } from '../../contracts/script.ts'
import { CHECKERS_FACT, type Fact, type FactKind } from '../../core/fact.ts'
import { beyondRaft } from '../../core/faults/mishaps.ts'
import type { History } from '../../core/history/history.ts'
import { isClientOp, isFaultOp, isPhaseOp } from '../../core/history/op.ts'
import type { OpSchema } from '../../core/history/op-schema.ts'
import { hasSucceeded, outageKindOf } from '../../core/outages/requests.ts'
import type { CheckResult } from '../../core/verdict.ts'

/** Adds default assertions to the scenario's own (`stated`), if any. An empty list never passes, as evidence may have been missing. */
export function withDefaultFacts(
  stated: readonly Fact[] | undefined,
  form: ScenarioForm | undefined,
  history: History,
  results: readonly CheckResult[],
  schema: OpSchema,
): readonly Fact[] {
  if (stated?.length === 0)
    return [
      fact(
        'reached',
        'facts-stated',
        unknown("the scenario's `facts` returned none; leave it out to let the checkers alone decide"),
      ),
    ]
  const own = stated ?? []
  const families = confirmedFamilies(history)
  const beyond = beyondRaft(families)?.replace(/^T(.*)\.$/, 't$1')
  const lacks = (kind: FactKind) => own.every((each) => each.kind !== kind)
  const situation = () => [
    // Require a confirmed fault, unless the scenario sets up what it tests with client operations alone.
    ...(form?.by === 'clients' ? [] : [fact('reached', 'fault-in-force', faultInForce(families))]),
    fact('reached', 'clients-served', clientsServed(history, results, schema)),
  ]
  return [
    ...(lacks('reached') ? situation() : []),
    ...(beyond === undefined ? [] : [fact('reached', 'beyond-promises', proved(beyond))]),
    ...own,
    ...(lacks('held') ? [fact('held', CHECKERS_FACT, historyIsValid(results))] : []),
  ]
}

/** Returns the families of the script's faults, without the cuts of the closing reads. */
export function confirmedFamilies(history: History): ReadonlySet<string> {
  const families = new Set<string>()
  for (const op of history.ops()) {
    if (isPhaseOp(op) && op.value.phase === 'final') break
    if (isFaultOp(op) && op.value.phase === 'verified') families.add(op.f)
  }
  return families
}

function faultInForce(families: ReadonlySet<string>): Ruling {
  return families.size === 0
    ? refuted("the script put no fault in force; a form that needs none must say by: 'clients'")
    : proved(`measurements confirmed these faults: ${[...families].join(', ')}`)
}

/** Checks that clients changed data and read it afterwards. Without both, any system would pass. */
function clientsServed(history: History, results: readonly CheckResult[], functions: OpSchema): Ruling {
  const counted =
    results.find(({ checker }) => checker === stats.name) ??
    stats.check(history, { schema: {}, requestedFaults: [], expectsFinalPhase: true }, DEFAULT_BUDGET)
  let [served, changes] = [0, 0]
  for (const op of history.ops()) {
    if (isPhaseOp(op) && op.value.phase !== 'main') break
    if (!isClientOp(op) || !hasSucceeded(op)) continue
    served += 1
    if (outageKindOf(op, { functions }) === 'write') changes += 1
  }
  if (changes === 0)
    return refuted(
      `${served === 0 ? 'no operation' : 'no write'} succeeded while the script ran, so nothing was tested`,
    )
  if (counted.verdict !== 'valid') return refuted(counted.reason ?? 'too little was tested')
  return proved(`${served === 1 ? '1 operation' : `${served} operations`} succeeded while the script ran`)
}

function historyIsValid(results: readonly CheckResult[]): Ruling {
  const verdict = overallVerdict(results)
  const names = results.flatMap((result) => (result.verdict === verdict ? [result.checker] : [])).join(', ')
  if (verdict === 'valid') return proved(`these checkers found no violation: ${names}`)
  if (verdict === 'invalid') return witnessed(`these checkers found a violation: ${names}`)
  return unknown(names === '' ? 'no checker applies' : `these checkers could not decide: ${names}`)
}
