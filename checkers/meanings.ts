/**
 * Looks up the one-line explanations that checkers declare for their anomaly names, such as "a read returned a value
 * that no operation wrote", for run records and reports.
 */
import type { Checker, DeclaredAnomaly } from '../harness/contracts/checker.ts'
import type { Anomaly, CheckResult } from '../harness/core/verdict.ts'
import { BUILT_IN_CHECKERS } from './index.ts'
import { MONITOR_MEANINGS } from './raft/monitor/declared.ts'

/**
 * Copies the headline and the explanation that the checker declares for each anomaly into the result. The explanation
 * is copied only for a plugin's checker, because a report never loads plugins, but can look up those of built-in
 * checkers.
 */
export function withMeanings(checker: Checker, result: CheckResult): CheckResult {
  const isBuiltIn = BUILT_IN_CHECKERS.some(({ name }) => name === checker.name)
  const anomalies = result.anomalies.map((anomaly) => {
    const declared = declaredBy(checker, anomaly.name)
    if (declared === undefined) return anomaly
    const { meaning, headline, damage } = declared
    return {
      ...anomaly,
      ...(!isBuiltIn && { meaning }),
      ...(headline !== undefined && { headline }),
      ...(damage && { damage }),
    }
  })
  return { ...result, anomalies }
}

/**
 * Returns the meaning stored with the anomaly. Failing that, it asks the checkers that found the anomaly, and then all
 * others.
 */
export function meaningOf(
  { name, meaning }: Pick<Anomaly, 'name' | 'meaning'>,
  foundBy: readonly string[] = [],
): string | undefined {
  if (meaning !== undefined) return meaning
  const finders = BUILT_IN_CHECKERS.filter((checker) => foundBy.includes(checker.name))
  const [declared] = [...finders, ...BUILT_IN_CHECKERS].flatMap((checker) => declaredBy(checker, name) ?? [])
  return declared?.meaning ?? MONITOR_MEANINGS.get(name)
}

export function isOfRaftMonitor({ name, whiteBox }: Anomaly): boolean {
  return whiteBox === true && MONITOR_MEANINGS.has(name)
}

function declaredBy({ anomalies = {} }: Checker, name: string): DeclaredAnomaly | undefined {
  return Object.hasOwn(anomalies, name) ? anomalies[name] : undefined
}
