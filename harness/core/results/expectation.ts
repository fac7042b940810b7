/** Compares what was found with what `--expect` asked for. */
import { doubtsOf, isDeathName, nameOfDoubt, REASONS } from '../doubts/doubt.ts'
import { CHECKERS_FACT, concludeFacts, type Fact } from '../fact.ts'
import { expectedText } from '../option-values.ts'
import type { Expectation } from '../scenario.ts'
import { type Anomaly, namesOf, namingOf, type Verdict } from '../verdict.ts'
import { distinctFindings, type WithServers } from './after-crash.ts'
import { ANOMALY_GROUPS, ANY_LOSS, type Grouped, groupedAnomaly, groupedFact, standsFor } from './anomaly-groups.ts'
import { ANOMALY_NAMES } from './anomaly-kinds.ts'
import { ASSERTION_FAILED, areOnlyAssertions } from './assertion.ts'
import { byRank, namingAnomaly } from './lead-anomaly.ts'
import type { ScriptRecord } from './script-record.ts'
import type { KnownAnomalies } from './suite-result.ts'
import { type Broken, unexpectedBeside } from './unexpected-anomalies.ts'

const NAMES_MAX = 4

type Checked = WithServers & Partial<Pick<ScriptRecord, 'facts' | 'totals' | 'violations'>>

/** A failed assertion does not meet a bare `invalid`, which asks for a defect of the system, and expecting one excuses no defect. */
export function isExpected(expected: Expectation, verdict: Verdict, kinds: readonly string[]): boolean {
  const { anomaly } = expected
  if (verdict !== expected.verdict) return false
  const isAssertion = areOnlyAssertions(kinds.filter((kind) => !isDeathName(kind)))
  if (anomaly === ASSERTION_FAILED) return isAssertion
  return anomaly === undefined ? !isAssertion : kinds.some((kind) => standsFor(anomaly, kind))
}

/** `kinds`, `deaths` and `hidden` may include the findings of runs whose records are no longer kept. `known` lists the crashes and exits to accept. */
type Beside = {
  readonly kinds?: readonly string[]
  readonly deaths?: readonly string[]
  readonly hidden?: readonly Broken[]
  readonly known?: KnownAnomalies | undefined
}

/** Returns true if what was expected is found, and nothing else. */
export function meetsExpectation(
  expected: Expectation,
  verdict: Verdict,
  records: readonly Checked[],
  { kinds = records.flatMap(expectableIn), ...beside }: Beside = {},
): boolean {
  return isExpected(expected, verdict, kinds) && unexpectedIn(expected, records, { kinds, ...beside }).length === 0
}

/** Returns the names of the violations, crashes and exits that the expectation does not accept. A bare `invalid` accepts all. */
export function unexpectedIn(
  { verdict, anomaly }: Expectation,
  records: readonly Checked[],
  { kinds = [], deaths: otherDeaths = [], hidden = [], known }: Beside = {},
): readonly string[] {
  const broken = [...records.flatMap(brokenIn), ...hidden]
  if (anomaly === undefined) return verdict === 'invalid' ? [] : broken.map(({ name }) => name)
  const deaths = unlistedDeaths([...records.flatMap(deathsIn), ...otherDeaths], known)
  if (verdict !== 'invalid')
    return [...broken.map(({ name }) => name), ...deaths.filter((name) => !standsFor(anomaly, name))]
  // `kinds` may have anomalies that `broken` lacks: those of runs without a record, and losses that appear only in the totals.
  const facts = records.flatMap((record) => record.facts ?? [])
  const others = kinds
    .filter((name) => ANOMALY_NAMES.includes(name) || !(Object.hasOwn(REASONS, name) || isDeathName(name)))
    .filter((name) => !broken.some((each) => each.group === name || namesOf(each).includes(name)))
    .map((name) => facts.find((fact) => fact.name === name) ?? { name })
  return [...unexpectedBeside(anomaly, [...broken, ...others]), ...deaths]
}

/** Returns the names of a run's crashes and exits that no fault explains. An exit that a crash has caused goes by the name of that crash. */
export function deathsIn(record: Checked): readonly string[] {
  return distinctFindings(record).map(nameOfDoubt).filter(isDeathName)
}

/** Returns the anomalies that others had hidden, without their bulky evidence. */
export function hiddenIn(record: Checked): readonly Broken[] {
  return brokenIn(record).flatMap((each) => {
    if (!('wasHidden' in each)) return []
    const { group, restates, isOfRefusal } = each
    return {
      ...namingOf(each),
      ...(group && { group }),
      ...(restates && { restates }),
      ...(isOfRefusal && { isOfRefusal }),
    }
  })
}

function unlistedDeaths(names: readonly string[], known: KnownAnomalies = {}): readonly string[] {
  return names.filter((name) => isDeathName(name) && !Object.keys(known).some((each) => standsFor(each, name)))
}

/** Returns a sentence such as 'Expected invalid:lost-write, but the verdict is invalid (stale-read).' */
export function comparisonText(
  expected: Expectation,
  verdict: Verdict,
  kinds: readonly string[],
  isMet = false,
): string {
  const names = verdict === 'valid' ? [] : [...new Set(kinds)].filter((kind) => !ANOMALY_GROUPS.has(kind))
  // A user who has got what was expected need not choose among many names.
  const isListed = names.length > 0 && (!isMet || names.length <= NAMES_MAX)
  const found = `the verdict is ${verdict}${isListed ? ` (${names.join(', ')})` : ''}`
  const isBeside = !isMet && expected.anomaly !== undefined && isExpected(expected, verdict, kinds)
  const ofDeaths = kinds.some(isDeathName) ? ' A crash or an exit passes only if `known` lists it.' : ''
  const ofDamage =
    verdict === 'invalid' ? ' An expected anomaly excuses no worse one, and no damage of another kind.' : ''
  const rule = isBeside ? ofDamage + ofDeaths : ''
  return `Expected ${expectedText(expected)}, ${isMet ? 'and' : 'but'} ${found}.${rule}`
}

/**
 * Returns the names under which a report lists what a run found. For an invalid run these are its anomalies, the main one first, and then its crashes
 * and exits. For any other run they are the codes of its doubts.
 */
export function foundNames(record: Checked): readonly string[] {
  const broken = rankedIn(record)
  return broken.length === 0 ? expectableIn(record) : [...broken.map(({ name }) => name), ...deathsIn(record)]
}

/** Works like `brokenIn`, but begins with the anomaly that names a run. An attempt keeps its order, since its facts name it. */
export function rankedIn(record: Checked): readonly Grouped<Fact | Anomaly>[] {
  if (record.facts !== undefined) return brokenIn(record)
  const first = namingAnomaly(record.results)?.name
  return brokenIn(record).toSorted((a, b) => Number(b.name === first) - Number(a.name === first) || byRank(a, b))
}

/** Returns the names of a run's anomalies and refuted facts, including those that earlier releases gave them. */
export function kindsOf(record: Checked): readonly string[] {
  return brokenIn(record).flatMap(namesOf)
}

/** Returns the names that `invalid:NAME` matches or, if nothing is broken, the codes that `unknown:CODE` matches. */
export function expectableIn(record: Checked): readonly string[] {
  const broken = brokenIn(record)
  if (broken.length === 0) return doubtsOf(record).map(nameOfDoubt)
  const groups = new Set(broken.flatMap(({ group }) => group ?? []))
  const names = broken.flatMap(namesOf)
  // A directed scenario may prove a loss from the nodes' logs, and then only its totals have it.
  // An attempt counts no loss if its replicas only differ, but still matches the names that earlier releases gave that.
  const isCounted = Boolean(record.totals?.lost?.count) || record.violations?.includes('lost-write') === true
  if (isCounted) groups.add(ANY_LOSS)
  // The totals of a set call a lost element a lost write too.
  const hasLostWrite = (isCounted && record.totals?.noun === 'write') || names.includes('lost-element')
  return [...names, ...(hasLostWrite && !names.includes('lost-write') ? ['lost-write'] : []), ...groups]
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
