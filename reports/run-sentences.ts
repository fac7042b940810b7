/** The phrases about a run's result that all renderers share, so that the terminal, JUnit and the page agree. */

import { expectedText } from '../harness/core/option-values.ts'
import { isOwnCode } from '../harness/core/own-code.ts'
import { quoted } from '../harness/core/replay-command.ts'
import { ASSERTIONS } from '../harness/core/results/assertion.ts'
import { comparisonText, expectableIn, foundNames, isExpected } from '../harness/core/results/expectation.ts'
import { leadingResults } from '../harness/core/results/lead-anomaly.ts'
import {
  LENGTH_CHECKER,
  NEMESIS_CHECKER,
  type OpCounts,
  PLAN_CHECKER,
  type RunRecord,
} from '../harness/core/results/record.ts'
import type { Anomaly, CheckResult, Verdict } from '../harness/core/verdict.ts'
import { subjectsOf } from './check-subjects.ts'
import { count, counted, dateText, listed, seconds } from './format.ts'
import { withoutClientsText } from './nodes-called.ts'
import { plansText } from './plan-steps.ts'
import { clipped } from './visible.ts'

/** Each verdict has a symbol, so that it never depends on colour alone. */
export const VERDICT_SYMBOL: Readonly<Record<CheckResult['verdict'], string>> = {
  valid: '✓',
  invalid: '✗',
  unknown: '?',
  'not-applicable': '–',
}

/** Returns short phrases on what was tested, such as 'etcd 3.7.3', 'register workload', '5 nodes', 'plan failover' and 'seed 7'. */
export function runFacts(record: RunRecord): readonly string[] {
  const { scenario, versions } = record
  const isOwn = isOwnCode(scenario)
  const load = scenario.app === undefined ? `${scenario.workload} workload` : 'your service'
  const plans = isOwn ? undefined : plansText(record)
  const test = scenario.name === scenario.system ? 'your own code' : `test “${scenario.name}”`
  // The scenario's version is ordeal's default, which a user's own servers need not have.
  const version = (scenario.attached ? undefined : scenario.version) ?? versions[scenario.system]
  const second = scenario.upgradeTo === undefined ? '' : ` and ${scenario.upgradeTo}`
  return [
    version === undefined ? scenario.system : `${scenario.system} ${version}${second}`,
    isOwn ? test : load,
    `${scenario.nodes} ${scenario.nodes === 1 ? 'node' : 'nodes'}${withoutClientsText(record)}`,
    ...(plans === undefined ? [] : [plans]),
    `seed ${scenario.seed}`,
  ]
}

/** Returns the user's name for the run and its commit, or as many of the two as are known. */
export function testFacts({ test: { name, commit } = {} }: Pick<RunRecord, 'test'>): readonly string[] {
  return [...(name ? [clipped(name, 120)] : []), ...commitFacts(commit)]
}

export function commitFacts(commit: string | undefined): readonly string[] {
  return commit ? [`commit ${clipped(commit.replace(/^([\da-f]{8})[\da-f]+$/, '$1'), 40)}`] : []
}

/**
 * Returns the command that repeats the run. If the run's folder is known, the command only names that folder, which
 * stores all options.
 */
export function againCommand({ replay }: Pick<RunRecord, 'replay'>, folder: string | undefined): string {
  const [start] = /^ordeal (?:run|replay) /.exec(replay) ?? []
  return folder === undefined || start === undefined ? replay : start + quoted(folder)
}

/** Returns the checkers' results, except those on the plan's assertions and on whether fault injection worked, which have their own place. */
function checksOf({ results }: Pick<RunRecord, 'results'>): readonly CheckResult[] {
  return results.filter(({ checker }) => ![PLAN_CHECKER, NEMESIS_CHECKER, LENGTH_CHECKER, ASSERTIONS].includes(checker))
}

/** Collapses the Raft monitors that passed into one result with their count, since twelve would not fit in the terminal. */
export function withMonitorsCounted(results: readonly CheckResult[]): readonly CheckResult[] {
  const shown = results.filter(({ isMonitor, verdict }) => !isMonitor || verdict === 'invalid')
  const valid = results.filter(({ isMonitor, verdict }) => isMonitor && verdict === 'valid')
  const [first] = valid
  return first === undefined ? shown : [...shown, { ...first, checker: counted(valid.length, 'Raft monitor') }]
}

/** Returns a text such as 'message delivery and message order: passed; the length of outages: no verdict'. */
export function checkedText(record: Pick<RunRecord, 'results'>, isByName = false): string {
  // The check that the run tested enough is worth a mention only if it did not pass.
  const shown = checksOf(record).filter(
    ({ checker, verdict }) => isByName || checker !== 'stats' || verdict !== 'valid',
  )
  const results = withMonitorsCounted(shown)
  const texts = Object.entries({ invalid: 'failed', valid: 'passed', unknown: 'no verdict' }).map(([of, word]) => {
    const names = results.flatMap(({ checker, verdict }) => (verdict === of ? checker : []))
    return names.length > 0 && `${listed(isByName ? names : subjectsOf(names))}: ${word}`
  })
  return texts.filter(Boolean).join('; ') || 'nothing'
}

/** Names the checks that should have judged the run but could not, in one text for each reason. */
export function skippedChecks({ results }: Pick<RunRecord, 'results'>, isByName = true): readonly string[] {
  const skipped = results.filter(({ isSkipped }) => isSkipped)
  return [...Map.groupBy(skipped, ({ reason }) => reason)].map(([reason, same]) => {
    const areMonitors = same.every(({ isMonitor }) => isMonitor)
    const checkers = same.map(({ checker }) => checker)
    const names = areMonitors
      ? counted(same.length, 'Raft monitor')
      : listed(isByName ? checkers : subjectsOf(checkers))
    return reason === undefined ? names : `${names} (${reason})`
  })
}

/** Returns the results of the checkers that test a guarantee. That excludes `stats`, which only checks that the test was not empty. */
export function guaranteesOf(record: Pick<RunRecord, 'results'>): readonly CheckResult[] {
  return checksOf(record).filter(({ checker }) => checker !== 'stats')
}

/** Returns a text such as 'failed check: message delivery (anomaly: lost); 2 other checks passed'. */
export function brokenText(record: Pick<RunRecord, 'results'>, anomalies: string, isByName = false): string {
  const invalid = record.results.filter(({ verdict }) => verdict === 'invalid')
  const broken = leadingResults(invalid).map(({ checker }) => checker)
  const inside = invalid.length === broken.length ? '' : `, and ${invalid.length - broken.length} of Raft's invariants`
  const held = guaranteesOf(record).filter(({ verdict }) => verdict === 'valid').length
  const names = isByName ? broken : subjectsOf(broken)
  const checks = names.length === 1 ? 'check' : 'checks'
  const failed = isByName ? `${listed(names)}: ${checks} failed` : `failed ${checks}: ${listed(names)}`
  return `${failed} (anomaly: ${anomalies})${inside}${held === 0 ? '' : `; ${counted(held, 'other check')} passed`}`
}

/** Returns a text such as '3 changes of leader during the run', or undefined if the run knew of no leader. */
export function leaderChangesText({ leaderChanges, isLeaderInferred }: RunRecord): string | undefined {
  if (leaderChanges === undefined) return undefined
  return `${counted(leaderChanges, 'change')} of leader during the run${isLeaderInferred ? ', inferred from the traffic between the nodes' : ''}`
}

/** Says in one line how hard the run tried, such as '8 120 operations succeeded under faults, 3 failovers, 2 restarts'. */
export function effortText({ effort, isLeaderInferred }: RunRecord): string | undefined {
  if (effort === undefined) return undefined
  const { okUnderFaults, failovers, restarts } = effort
  return [
    `${counted(okUnderFaults, 'operation')} succeeded under faults`,
    ...(failovers === undefined ? [] : [counted(failovers, isLeaderInferred ? 'inferred failover' : 'failover')]),
    counted(restarts, 'restart'),
  ].join(', ')
}

/**
 * Returns the expectation as it is written after --expect, such as 'invalid:stale-read', or undefined if there was
 * none.
 */
export function expectationText({ scenario: { expect }, expectationMet }: RunRecord): string | undefined {
  if (expect === undefined) return expectationMet ? 'only what is listed as known' : undefined
  return expectedText(expect)
}

/** Lists the names that a run found in place of the expected one, or beside it. The text is empty if it found nothing, or met its `--expect`. */
export function foundInstead(record: RunRecord): string {
  return record.expectationMet === false && record.verdict !== 'valid' ? listed([...new Set(foundNames(record))]) : ''
}

/** Returns true if the run found what it was expected to, whatever else it found. */
export function hasExpected(record: RunRecord): boolean {
  const { expect } = record.scenario
  return expect !== undefined && isExpected(expect, record.verdict, expectableIn(record))
}

/** Says what an unmet `--expect` asked for, and what was found instead. */
export function unmetText(record: RunRecord): string | undefined {
  const { expect } = record.scenario
  if (expect === undefined || record.expectationMet !== false) return undefined
  return comparisonText(expect, record.verdict, foundNames(record))
}

/**
 * Rates a run as good, bad or doubtful. If the run had an expectation, meeting it is good even when the verdict is
 * invalid.
 */
export function outcomeOf(record: RunRecord): 'good' | 'bad' | 'doubtful' {
  if (record.expectationMet !== undefined) return record.expectationMet ? 'good' : 'bad'
  return ({ valid: 'good', invalid: 'bad', unknown: 'doubtful' } as const satisfies Record<Verdict, string>)[
    record.verdict
  ]
}

/** Describes where --stop-on-violation or Ctrl-C ended the main phase early. The list is empty if the run went to its end. */
export function stoppedLines({ stopped, interruptedNs }: RunRecord): readonly string[] {
  if (interruptedNs !== undefined)
    return [`by Ctrl-C at ${seconds(interruptedNs)}, so the verdict covers only that much`]
  if (stopped === undefined) return []
  return [`by --stop-on-violation at ${seconds(stopped.timeNs)}, op ${stopped.op}: ${stopped.sentence}`]
}

export type CheckerAnomaly = { readonly checker: string; readonly anomaly: Anomaly }

/**
 * Returns all anomalies with the checker that found each. The first anomaly of each kind comes before all repeats, so
 * that a truncated list still shows the different kinds.
 */
export function anomaliesOf(record: Pick<RunRecord, 'results'>): readonly CheckerAnomaly[] {
  const all = record.results.flatMap(({ checker, anomalies }) => anomalies.map((anomaly) => ({ checker, anomaly })))
  const seen = new Set<string>()
  const [first, others]: [CheckerAnomaly[], CheckerAnomaly[]] = [[], []]
  for (const found of all) {
    const kind = JSON.stringify([found.checker, found.anomaly.name])
    if (seen.has(kind)) others.push(found)
    else first.push(found)
    seen.add(kind)
  }
  return [...first, ...others]
}

/** One anomaly, with all the checkers that found it. */
export type DistinctAnomaly = { readonly checkers: readonly string[]; readonly anomaly: Anomaly }

/**
 * Like `anomaliesOf`, but an anomaly that several checkers reported with the same sentence and operations appears only
 * once.
 */
export function distinctAnomalies(record: RunRecord): readonly DistinctAnomaly[] {
  const found = new Map<string, { checkers: string[]; anomaly: Anomaly }>()
  for (const { checker, anomaly } of anomaliesOf(record)) {
    const { name, sentence, key, ops } = anomaly
    const same = JSON.stringify([name, sentence, key, ops.length, ops[0], ops.at(-1)])
    const known = found.get(same)
    if (known === undefined) found.set(same, { checkers: [checker], anomaly })
    else if (!known.checkers.includes(checker)) known.checkers.push(checker)
    // Prefer the copy that rests on the clients' history alone over the copy that needs evidence from inside the nodes.
    if (known !== undefined && anomaly.whiteBox !== true) known.anomaly = anomaly
  }
  return [...found.values()]
}

/** Formats counts of outcomes, such as '5 927 ok, 34 failed, 39 of unknown outcome'. */
export function outcomeText({ ok, fail, info }: OpCounts): string {
  return `${count(ok)} ok, ${count(fail)} failed, ${count(info)} of unknown outcome`
}

/** Returns the line at the top of a page. It has the user's name for the test, or else `ownName`, and then the commit and the date. */
export function headerText(record: Pick<RunRecord, 'test' | 'startedAt'>, ownName: string): string {
  return [record.test?.name ? [] : ownName, testFacts(record), dateText(record.startedAt)].flat().join(' · ')
}
