/** Compares what was found with what `--expect` asked for. */
import { doubtsOf } from '../doubts/doubt.ts'
import { CHECKERS_FACT, concludeFacts, type Fact } from '../fact.ts'
import type { Expectation } from '../scenario.ts'
import { type Anomaly, namesOf, type Verdict } from '../verdict.ts'
import { ANY_LOSS, type Grouped, groupedAnomaly, groupedFact, standsFor } from './anomaly-groups.ts'
import { ASSERTION_FAILED, areOnlyAssertions } from './assertion.ts'
import type { ScriptRecord } from './script-record.ts'

type Checked = Pick<ScriptRecord, 'results'> & Partial<Pick<ScriptRecord, 'facts' | 'totals'>>

/** A failed assertion does not meet a bare `invalid`, which asks for a defect of the system, and expecting one excuses no defect. */
export function isExpected(expected: Expectation, verdict: Verdict, kinds: readonly string[]): boolean {
  const { anomaly } = expected
  if (verdict !== expected.verdict) return false
  if (anomaly === ASSERTION_FAILED) return areOnlyAssertions(kinds)
  return anomaly === undefined ? !areOnlyAssertions(kinds) : kinds.some((kind) => standsFor(anomaly, kind))
}

/** Returns the names of a run's anomalies and refuted facts, including those that earlier releases gave them. */
export function kindsOf(record: Checked): readonly string[] {
  return brokenIn(record).flatMap(namesOf)
}

/** Returns the names that `invalid:NAME` matches or, if nothing is broken, the codes that `unknown:CODE` matches. */
export function expectableIn(record: Checked): readonly string[] {
  const broken = brokenIn(record)
  if (broken.length === 0) return doubtsOf(record).map(({ code }) => code)
  const groups = new Set(broken.flatMap(({ group }) => group ?? []))
  // A directed scenario may prove a loss from the nodes' logs, and then only its totals have it.
  if (record.totals?.lost?.count) groups.add(ANY_LOSS)
  return [...broken.flatMap(namesOf), ...groups]
}

/**
 * Returns a directed scenario's violated assertions (`facts`), followed by the checkers' anomalies. The assertions
 * count only if the scenario reached the situation that it is meant to test.
 */
export function brokenIn({ results, facts = [] }: Checked): readonly Grouped<Fact | Anomaly>[] {
  const violated = concludeFacts(facts) === 'violated' ? facts.filter(({ status }) => status === 'refuted') : []
  // Leave out the check that only says "a history checker failed", and list the anomalies that those checkers found instead.
  return [
    ...violated.filter(({ name }) => name !== CHECKERS_FACT).map(groupedFact),
    ...results.flatMap((result) => result.anomalies.map((anomaly) => groupedAnomaly(anomaly, result))),
  ]
}
