/** Decides what `known` excuses, for suites, single runs, attempts and `cluster()` alike. */

import { doubtsOf, FINDING_CODES, isFinding, isFindingName, nameOfDoubt } from '../doubts/doubt.ts'
import { unknownName } from '../nearest.ts'
import type { Expectation } from '../scenario.ts'
import type { Anomaly } from '../verdict.ts'
import type { Grouped } from './anomaly-groups.ts'
import { brokenIn, unexpectedIn } from './expectation.ts'
import { failuresOf } from './finding.ts'
import { type CheckedRecord, openQuestions } from './open-questions.ts'
import { isCovered, type JudgedRun, type KnownAnomalies } from './suite-result.ts'

/** Returns true if the records have anomalies or findings, `known` lists all of them, and no undecided check could hide another. */
export function hasOnlyKnown(
  records: readonly CheckedRecord[],
  known: KnownAnomalies | undefined,
  isCutShort?: boolean,
): boolean {
  const broken = records.some(({ verdict }) => verdict === 'invalid') ? records.flatMap(brokenIn) : []
  const findings = records.flatMap(failuresOf)
  const seen = [...broken, ...findings.map((each) => ({ name: nameOfDoubt(each) }))]
  const isDecided = whatIsUndecided(records, known, isCutShort).doubt === undefined
  return seen.length > 0 && seen.every((each) => isKnown(each, known)) && isDecided
}

/** Returns true if the record has a violation that neither `expect` nor `known` accepts, whatever else is undecided. */
export function hasUnacceptedViolation(
  record: Parameters<typeof brokenIn>[0],
  expected: Expectation | undefined,
  known: KnownAnomalies | undefined,
): boolean {
  if (expected !== undefined) return unexpectedIn(expected, [record], { known }).length > 0
  return brokenIn(record).some((each) => !isKnown(each, known))
}

/** Returns `known`, or throws UsageError if it lists an anomaly. It is for callers that cannot search for what a known anomaly may hide. */
export function onlyFindings(known: KnownAnomalies): KnownAnomalies {
  const other = Object.keys(known).find((name) => !isFindingName(name))
  if (other !== undefined) throw unknownName('BAD_OPTION', 'finding', other, FINDING_CODES)
  return known
}

/**
 * Returns what the records leave undecided. An open question is ignored if the worst that it could reveal is a known anomaly. If the run also has a
 * finding, such as a crash, no question is ignored, because data may have been lost.
 */
export function whatIsUndecided(
  records: readonly CheckedRecord[],
  known: KnownAnomalies | undefined,
  isCutShort?: boolean,
): Pick<JudgedRun, 'isUndecided' | 'mayHave'> & { readonly doubt?: string } {
  const findings = records.flatMap(doubtsOf).filter(isFinding)
  const open = openQuestions(records, isCutShort)
    .map(({ sentence, mayBe }) => ({ sentence, name: findings.length === 0 ? mayBe : undefined }))
    .filter(({ name }) => name === undefined || !isKnown({ name }, known))
  if (open[0] === undefined) return {}
  const unbounded = open.find(({ name }) => name === undefined)
  const mayHave = [...new Set(open.flatMap(({ name }) => name ?? []))]
  return { doubt: (unbounded ?? open[0]).sentence, isUndecided: true, ...(!unbounded && { mayHave }) }
}

export type Named = Grouped<Pick<Anomaly, 'name' | 'formerName' | 'restates'>>

/**
 * Release 0.4 called some stale reads `nonlinearizable`, and release 0.6 had only the anomaly that a lost write restates. Other
 * former names excuse nothing, because they are those of lesser anomalies.
 */
export function releasedName({ name, formerName = name, restates = name }: Named): string {
  if (name === 'stale-read') return formerName
  return restates === 'stale-read' ? name : restates
}

/** A result keeps only names, so an anomaly that `known` accepts under another name is stored under that one. */
export function listedName(anomaly: Named, known: KnownAnomalies = {}): string {
  const { name, group = name } = anomaly
  if (isCovered(name, Object.keys(known))) return name
  return [releasedName(anomaly), group].find((other) => other in known) ?? name
}

export function isKnown(anomaly: Named, known: KnownAnomalies = {}): boolean {
  return whyKnown(anomaly, known) !== undefined
}

/** Returns the reason or the link with which the user has listed the anomaly, if any. */
export function whyKnown(anomaly: Named, known: KnownAnomalies): string | undefined {
  const name = listedName(anomaly, known)
  if (Object.hasOwn(known, name)) return known[name]
  return Object.entries(known).find(([listed]) => isCovered(name, [listed]))?.[1]
}
