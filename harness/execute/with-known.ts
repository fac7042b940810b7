/** Lets a single run pass if it shows only what `known` lists, by the rule that a suite has for its runs. */

import { shownHistory } from '../core/history/before-closing.ts'
import type { History } from '../core/history/history.ts'
import { deathsIn, expectableIn } from '../core/results/expectation.ts'
import { hasOnlyKnown } from '../core/results/known.ts'
import type { RunRecord } from '../core/results/record.ts'
import { whyNotRecovered } from '../run/judge/judge.ts'
import { runFacts } from '../run/judge/run-facts.ts'
import type { PreparedRun } from '../scenario/prepare-run.ts'
import { workloadNamed } from '../workloads/index.ts'
import type { FinishedRun } from './finished-run.ts'
import { withHiddenInRecord, withHiddenInRun } from './hidden-anomalies.ts'
import { warnOfUnknownNames } from './known-names.ts'
import type { Observer } from './observer.ts'

/** Sets `expectationMet` if `known` lists all that the run found, including hidden anomalies. The verdict does not change. */
export function withKnown(finished: FinishedRun, prepared: PreparedRun, observer: Observer): FinishedRun {
  const { known, expect } = prepared.scenario
  if (known === undefined) return finished
  const record = withHiddenInRun(finished, prepared)
  warnOfUnknownNames(known, [...expectableIn(record), ...deathsIn(record)], observer)
  if (expect !== undefined) return finished
  return { ...finished, record: acceptedIfKnown(record) }
}

/** Works like `withKnown` for a stored run that was judged again. */
export function withKnownInStored(record: RunRecord, whole: History): RunRecord {
  const { scenario, declared, results } = record
  if (scenario.known === undefined || scenario.expect !== undefined) return record
  const facts = runFacts(scenario, workloadNamed(scenario.workload), whyNotRecovered(record), declared)
  return acceptedIfKnown(withHiddenInRecord(record, shownHistory(whole, results), facts))
}

function acceptedIfKnown(record: RunRecord): RunRecord {
  return hasOnlyKnown([record], record.scenario.known) ? { ...record, expectationMet: true } : record
}
