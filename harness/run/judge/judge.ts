/**
 * Turns a history and the checkers' results into a record with a verdict, both right after a run and for stored files.
 * It reads no files and no clock.
 */

import { because, doubtsOf } from '../../core/doubts/doubt.ts'
import { notReady } from '../../core/doubts/not-ready.ts'
import { beforeEpilogue } from '../../core/history/before-closing.ts'
import type { History } from '../../core/history/history.ts'
import { refuseUnknown } from '../../core/nearest.ts'
import { CLOSING_CHECKER } from '../../core/results/closing.ts'
import { unseenSyncsDoubt } from '../../core/results/disk-record.ts'
import { SERVERS } from '../../core/results/exits.ts'
import { meetsExpectation } from '../../core/results/expectation.ts'
import type { InsideRecord } from '../../core/results/inside-record.ts'
import {
  CIRCUMSTANCES,
  LENGTH_CHECKER,
  RECORD_FORMAT,
  type RunCircumstances,
  type RunRecord,
} from '../../core/results/record.ts'
import { riskWarnings } from '../../core/risk-warnings.ts'
import type { Scenario } from '../../core/scenario.ts'
import { APP } from '../../core/service.ts'
import { type CheckResult, mergeVerdicts, undecided, type Verdict } from '../../core/verdict.ts'
import { errorClasses, outageFields } from './availability.ts'
import { LOST_DISK, unknownIfDiskLost, unknownIfSyncsUnseen } from './lost-disk.ts'
import { withLostWrite } from './lost-write.ts'
import { STANDSTILLS } from './standstills.ts'
import { summarize } from './summary.ts'

/** What was seen during a run, and what its checkers found. The rest of the record is computed from this and the history. */
export type Findings = Pick<RunRecord, (typeof CIRCUMSTANCES)[number] | 'scenario' | 'results' | 'verdict'>

/**
 * Extracts the fields that come neither from the history nor from the checkers, so that a stored run can be judged
 * again.
 */
export function circumstancesOf(record: RunRecord): RunCircumstances {
  const kept = CIRCUMSTANCES.filter((name) => record[name] !== undefined).map((name) => [name, record[name]])
  return Object.fromEntries(kept)
}

export function whyNotRecovered({ results }: Findings): string | undefined {
  return results.find(({ checker }) => checker === RECOVERY)?.reason
}

/**
 * Returns the results to add when a stored run is checked again. A truncated history adds an unknown verdict. Results
 * that the history cannot reproduce, such as a server crash or a Raft monitor's finding, are copied from the old
 * record. If the user selected checkers (`some`), only those about a dead disk, a failed recovery or an early end are copied.
 */
export function seenByTheRun(
  checked: readonly CheckResult[],
  history: History,
  record: RunRecord | undefined,
  some: boolean,
): readonly CheckResult[] {
  const why = whyCutOff(history, record)
  const asked = new Set([...checked.map(({ checker }) => checker), ...(why === undefined ? [] : [HISTORY])])
  const seen = (record?.results ?? []).filter(({ checker, isMonitor }) =>
    some
      ? [LOST_DISK, RECOVERY, SERVERS, CLOSING_CHECKER, STANDSTILLS, LENGTH_CHECKER, APP].includes(checker)
      : isMonitor || !asked.has(checker),
  )
  if (why === undefined) return seen
  const reason = `the history was cut off: ${why}`
  return [...seen, undecided(HISTORY, because('cut-off', reason))]
}

/**
 * Returns the reason why the history is incomplete, or undefined if it is whole. A whole history has no pending
 * operations, and at least as many operations as its record counts.
 */
export function whyCutOff(history: History, record: RunRecord | undefined): string | undefined {
  let [operations, open] = [0, 0]
  for (const { completion } of history.operations()) {
    operations += 1
    if (completion === undefined) open += 1
  }
  if (open > 0) return `${open} operations were still under way at its end`
  const { ok, fail, info } = record?.counts.all ?? { ok: 0, fail: 0, info: 0 }
  const recorded = ok + fail + info
  if (operations < recorded) return `it has ${operations} of the ${recorded} operations of the run`
  return history.length < (record?.closing?.ops ?? 0) ? 'it lacks ops of the closing phase' : undefined
}

const HISTORY = 'history'
export const RECOVERY = 'recovery'

const GIVEN_FIELDS = Object.fromEntries([...CIRCUMSTANCES, 'notRecovered'].map((name) => [name, 1]))

export function judge(
  scenario: Scenario,
  history: History,
  checked: readonly CheckResult[],
  given: RunCircumstances,
): RunRecord {
  refuseUnknown<object>('judge()', given, GIVEN_FIELDS)
  return makeRecord(reachVerdict(scenario, checked, given), history)
}

export function reachVerdict(scenario: Scenario, checked: readonly CheckResult[], given: RunCircumstances): Findings {
  const { notRecovered, ...circumstances } = given
  const trusted = unknownIfSyncsUnseen(unknownIfDiskLost(checked), unseenSyncsDoubt(given.disks))
  const named = withLostWrite(trusted, given.inside?.lostWrite)
  const results = notRecovered === undefined ? named : [...named, notLive(notRecovered)]
  const verdict = mergeVerdicts(results.filter(isCounted).map((result) => result.verdict as Verdict))
  return { scenario, ...circumstances, verdict, results }
}

/** Monitors of Raft's internal rules count only if they fail. They ignore what clients saw, so they alone cannot make a run valid. */
function isCounted({ verdict, isMonitor }: CheckResult): boolean {
  return isMonitor ? verdict === 'invalid' : verdict !== 'not-applicable'
}

export function makeRecord({ scenario, verdict, results, ...circumstances }: Findings, history: History): RunRecord {
  const counting = results.filter(isCounted)
  const doubts =
    counting.length === 0 ? [because('nothing-checked', 'no checker applied')] : doubtsOf({ results: counting })
  const summary = summarize(history)
  const errors = errorClasses(history)
  const injected = summary.faults.flatMap(({ type, phases }) => (phases.applied === undefined ? [] : type))
  return {
    format: RECORD_FORMAT,
    scenario,
    ...circumstances,
    ...summary,
    ...outageFields(beforeEpilogue(history), { scenario, ...summary }, circumstances.conditions),
    ...riskWarnings(scenario, circumstances.declared, injected),
    ...(errors.length === 0 ? {} : { errors }),
    verdict,
    reasons: [
      // List the resource limits that nodes hit. They change no verdict, but may be why a server exited.
      ...(circumstances.limitsReached ?? []),
      ...counting.flatMap(({ checker, verdict, reason }) =>
        verdict === 'unknown' ? [`${checker}: ${reason ?? 'unknown'}`] : [],
      ),
      ...(counting.length === 0
        ? results.flatMap(({ checker, reason, isMonitor }) => (isMonitor ? [] : `${checker} does not apply: ${reason}`))
        : []),
    ],
    ...(doubts.length > 0 && { doubts }),
    results,
    ...compared({ ...circumstances, scenario, verdict, results }),
  }
}

/** Adds the nodes' internal Raft events to a run's results. An anomaly may be renamed to a lost write, but the verdict stays. */
export function withInside(record: RunRecord, inside: InsideRecord): RunRecord {
  const results = withLostWrite(record.results, inside.lostWrite)
  return { ...record, results, ...compared({ ...record, results }), inside }
}

/**
 * A system that does not recover gets a separate result with the verdict unknown, because that is no safety violation.
 */
export function notLive(reason: string): CheckResult {
  return { ...undecided(RECOVERY, notReady(reason)), reason: `not live after the final heal: ${reason}` }
}

function compared(findings: Findings): Pick<RunRecord, 'expectationMet'> {
  const { expect, known } = findings.scenario
  return expect === undefined
    ? {}
    : { expectationMet: meetsExpectation(expect, findings.verdict, [findings], { known }) }
}
