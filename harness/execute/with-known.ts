/** Lets a single run pass if it shows only what `known` lists, by the rule that a suite has for its runs. */
import { deathsIn, expectableIn } from '../core/results/expectation.ts'
import { hasOnlyKnown } from '../core/results/known.ts'
import type { PreparedRun } from '../scenario/prepare-run.ts'
import type { FinishedRun } from './finished-run.ts'
import { withHiddenInRun } from './hidden-anomalies.ts'
import { warnOfUnknownNames } from './known-names.ts'
import type { Observer } from './observer.ts'

/** Sets `expectationMet` if `known` lists all that the run found, including hidden anomalies. The verdict does not change. */
export function withKnown(finished: FinishedRun, prepared: PreparedRun, observer: Observer): FinishedRun {
  const { known, expect } = prepared.scenario
  if (known === undefined) return finished
  const record = withHiddenInRun(finished, prepared)
  warnOfUnknownNames(known, [...expectableIn(record), ...deathsIn(record)], observer)
  if (expect !== undefined) return finished
  return { ...finished, record: hasOnlyKnown([record], known) ? { ...record, expectationMet: true } : record }
}
