/** An assertion in a user's plan or scenario makes a run invalid if it fails. It states the user's own wish, and no guarantee of the system. */
import type { Anomaly, CheckResult, FailedAssertion } from '../verdict.ts'

export const ASSERTION_FAILED = 'assertion-failed'
export const ASSERTIONS = 'assertions'

/** A headline quotes at most this many characters of the message. */
const HEADLINE_MAX = 160
/** Steps that run side by side may each fail, and only this many failures are listed. */
const SHOWN_MAX = 10

/** Returns one invalid result that lists the failures, or an empty list if there were none. */
export function assertionRows(failures: readonly FailedAssertion[] = []): readonly CheckResult[] {
  if (failures.length === 0) return []
  const anomalies = failures.slice(0, SHOWN_MAX).map(anomalyOf)
  return [{ checker: ASSERTIONS, verdict: 'invalid', anomalies, stats: { failures: failures.length } }]
}

/** Returns true if a run has found nothing but failed assertions. `names` are those of its anomalies. */
export function areOnlyAssertions(names: readonly string[]): boolean {
  return names.length > 0 && names.every((name) => name === ASSERTION_FAILED)
}

export function assertionsIn(results: readonly CheckResult[]): readonly FailedAssertion[] {
  return results.flatMap(({ anomalies }) => anomalies.flatMap(({ assertion }) => assertion ?? []))
}

/** Returns 'plan.ts:9'. A report may be shared, so a file outside the working folder loses its path. */
export function assertionPlace({ place }: FailedAssertion): string {
  return place === undefined ? 'an unknown line' : `${place.file.replace(/^\/.*\//, '')}:${place.line}`
}

function anomalyOf(assertion: FailedAssertion): Anomaly {
  const message = assertion.message.replaceAll(/\s+/g, ' ')
  const short = message.length > HEADLINE_MAX ? `${message.slice(0, HEADLINE_MAX)}...` : message
  return {
    name: ASSERTION_FAILED,
    headline: `An assertion failed: ${short}`,
    sentence: `the assertion in ${assertionPlace(assertion)} failed at ${(assertion.timeNs / 1e9).toFixed(3)} s: ${message}`,
    ops: [],
    assertion,
  }
}
