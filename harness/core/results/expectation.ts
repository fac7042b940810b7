/** Compares what was found with what `--expect` asked for. */
import { doubtsOf } from '../doubts/doubt.ts'
import { CHECKERS_FACT, concludeFacts, type Fact } from '../fact.ts'
import type { Expectation } from '../scenario.ts'
import { namesOf, type Verdict } from '../verdict.ts'
import { standsFor } from './anomaly-groups.ts'
import { anomaliesOf, type FoundAnomaly } from './case-result.ts'
import type { ScriptRecord } from './script-record.ts'

export function isExpected(expected: Expectation, verdict: Verdict, kinds: readonly string[]): boolean {
  const { anomaly } = expected
  return verdict === expected.verdict && (anomaly === undefined || kinds.some((kind) => standsFor(anomaly, kind)))
}

/** Returns the names that `invalid:NAME` matches. */
export function kindsOf(
  record: Pick<ScriptRecord, 'results'> & Partial<Pick<ScriptRecord, 'facts'>>,
): readonly string[] {
  return brokenIn(record).flatMap(namesOf)
}

/** Returns the names that `invalid:NAME` matches or, if nothing is broken, the codes that `unknown:CODE` matches. */
export function expectableIn(record: Parameters<typeof kindsOf>[0]): readonly string[] {
  const kinds = kindsOf(record)
  return kinds.length > 0 ? kinds : doubtsOf(record).map(({ code }) => code)
}

/**
 * Returns a directed scenario's violated assertions (`facts`), followed by the checkers' anomalies. The assertions
 * count only if the scenario reached the situation that it is meant to test.
 */
export function brokenIn({ results, facts = [] }: Parameters<typeof kindsOf>[0]): readonly (Fact | FoundAnomaly)[] {
  const violated = concludeFacts(facts) === 'violated' ? facts.filter(({ status }) => status === 'refuted') : []
  // Leave out the check that only says "a history checker failed", and list the anomalies that those checkers found instead.
  return [...violated.filter(({ name }) => name !== CHECKERS_FACT), ...anomaliesOf({ results })]
}
