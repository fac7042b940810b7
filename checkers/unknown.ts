/** Builds the result of a checker that cannot reach a verdict. It has a reason, but no anomalies and no statistics. */
import type { CheckResult } from '../harness/core/verdict.ts'

export function unknown(checker: string, reason: string): CheckResult {
  return { checker, verdict: 'unknown', reason, anomalies: [], stats: {} }
}
