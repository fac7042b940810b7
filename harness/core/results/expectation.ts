/** Compares what was found with what `--expect` asked for. */
import { doubtsOf } from '../doubts/doubt.ts'
import { CHECKERS_FACT, concludeFacts, type Fact } from '../fact.ts'
import type { Expectation } from '../scenario.ts'
import { type Anomaly, namesOf, type Verdict } from '../verdict.ts'
import { type Checked, type Grouped, groupingIn, standsFor } from './anomaly-groups.ts'

export function isExpected(expected: Expectation, verdict: Verdict, kinds: readonly string[]): boolean {
  const { anomaly } = expected
  return verdict === expected.verdict && (anomaly === undefined || kinds.some((kind) => standsFor(anomaly, kind)))
}

/** Returns the names that `invalid:NAME` matches. */
export function kindsOf(record: Checked): readonly string[] {
  return brokenIn(record).flatMap(namesOf)
}

/** Returns the names that `invalid:NAME` matches or, if nothing is broken, the codes that `unknown:CODE` matches. */
export function expectableIn(record: Checked): readonly string[] {
  const broken = brokenIn(record)
  if (broken.length === 0) return doubtsOf(record).map(({ code }) => code)
  const kinds = broken.flatMap(namesOf)
  // These names are shown to the user, so a group is added only if none of them belongs to it.
  const groups = new Set(broken.flatMap(({ group }) => group ?? []))
  return [...kinds, ...[...groups].filter((group) => !kinds.some((kind) => standsFor(group, kind)))]
}

/**
 * Returns a directed scenario's violated assertions (`facts`), followed by the checkers' anomalies. The assertions
 * count only if the scenario reached the situation that it is meant to test.
 */
export function brokenIn(record: Checked): readonly Grouped<Fact | Anomaly>[] {
  const { results, facts = [] } = record
  const violated = concludeFacts(facts) === 'violated' ? facts.filter(({ status }) => status === 'refuted') : []
  // Leave out the check that only says "a history checker failed", and list the anomalies that those checkers found instead.
  const own = violated.filter(({ name }) => name !== CHECKERS_FACT)
  return [...own, ...results.flatMap(({ anomalies }) => anomalies)].map(groupingIn(record))
}
