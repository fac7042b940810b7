/**
 * Renders a run's record as JUnit XML, with the scenario as the suite and each checker as a test case. An invalid
 * result is a failure, an unknown result is an error, and a checker that does not apply is skipped. A run that met its
 * `--expect` passes.
 *
 * GitLab, Jenkins and GitHub actions identify a test case by class and name, and show only one of several equal cases.
 * The class name therefore identifies the run. Jenkins treats the part before its last dot as a package. GitLab shows
 * the text of a skipped case but not its message. Control characters that XML 1.0 (section 2.2) forbids are written as
 * \uXXXX.
 */

import { doubting, doubtsOf, isFinding } from '../harness/core/doubts/doubt.ts'
import { SERVERS } from '../harness/core/results/exits.ts'
import { byRank, namingAnomaly } from '../harness/core/results/lead-anomaly.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { totalsOf } from '../harness/core/results/totals.ts'
import { type CheckResult, mergeVerdicts } from '../harness/core/verdict.ts'
import { crashLines } from './crash-sentences.ts'
import { otherDamageText } from './damage.ts'
import { chosenSettings } from './declared.ts'
import { findingsIn, otherReasons, remediesFor } from './doubt-sentences.ts'
import { findingLines } from './finding-rows.ts'
import { counted } from './format.ts'
import { livenessRow } from './liveness-sentences.ts'
import { hasFaults } from './plan-steps.ts'
import { expectationText, unmetText } from './run-sentences.ts'
import { LOG_LINES } from './server-log.ts'
import { serviceRemarks } from './service-conditions.ts'
import { serviceCause } from './service-steps.ts'
import { damagesOf, totalsText } from './total-sentences.ts'
import { clipped, visible } from './visible.ts'

export type JunitCase = {
  readonly name: string
  /** Further XML attributes of the test case, such as `file` and `time`. */
  readonly attributes?: { readonly [name: string]: string | number }
  readonly result: 'passed' | 'failure' | 'error' | 'skipped'
  readonly type?: string
  readonly message?: string
  readonly text?: string
}

const MOST_ANOMALIES = 20
const MESSAGE_LENGTH = 500

/** `command` is the next step of an invalid run. */
type PlanFile = { readonly folder: string | undefined; readonly command?: string | undefined }

/** `planFile` is given if the run's folder has a plan.yaml. Failures then point to it. */
export function junitReport(record: RunRecord, planFile?: PlanFile): string {
  const next = planFile === undefined || !hasFaults(record) ? [] : nextSteps(planFile)
  const totals = totalsText(totalsOf(record), damagesOf(record)) || 'none apply'
  const cases = casesOf(record).map((each) =>
    each.result === 'failure' || each.result === 'error'
      ? { ...each, text: [`Totals: ${totals}`, each.text, ...next].join('\n') }
      : each,
  )
  const counts = countAttributes(cases)
  const time = `time="${(record.durationNs / 1e9).toFixed(3)}"`
  const { scenario } = record
  const liveness = livenessRow(record)?.description
  const seed = String(scenario.seed)
  const commit = record.test?.commit
  const values = { totals, ...record.versions, seed, replay: record.replay, ...(liveness && { liveness }) }
  const properties = Object.entries({ ...values, ...(commit && { commit }) })
  const unchecked = (record.notChecked ?? []).map((text) => `Not checked: ${text}`)
  const remarks = [...crashLines(record), ...unchecked, ...serviceRemarks(record)]
  const lines = [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="ordeal" ${counts} ${time}>`,
    `  <testsuite name="${attribute(runName(record))}" ${counts} ${time} timestamp="${attribute(timestamp(record))}">`,
    '    <properties>',
    ...properties.map(([name, text]) => `      <property name="${attribute(name)}" value="${attribute(text)}"/>`),
    '    </properties>',
    ...cases.map((testCase) => caseLines(testCase, `${scenario.system}.${runName(record).replaceAll('.', '_')}`)),
    `    <system-out>Totals: ${content([totals, ...remarks].join('\n'))}</system-out>`,
    '  </testsuite>',
    '</testsuites>',
  ]
  return `${lines.join('\n')}\n`
}

function nextSteps({ folder, command }: PlanFile): readonly string[] {
  const path = folder === undefined ? "plan.yaml in the run's folder" : `${folder || '.'}/plan.yaml`
  return [`The faults as a plan: ${path}`, ...(command === undefined ? [] : [`Next: ${command}`])]
}

export function countAttributes(cases: readonly JunitCase[]): string {
  const tally = (result: JunitCase['result']) => cases.filter((testCase) => testCase.result === result).length
  return `tests="${cases.length}" failures="${tally('failure')}" errors="${tally('error')}" skipped="${tally('skipped')}"`
}

/**
 * Returns a name that distinguishes the runs of one CI job, such as 'etcd-register-kill 3.7.3 reads=serializable, 3
 * nodes, 60 s, 5 clients at 100/s, seed 7'.
 */
function runName({ scenario, declared }: RunRecord): string {
  const { name, version, image, nodes, timeMs, concurrency, rate, seed } = scenario
  const targets = scenario.nemeses.flatMap(({ family, target, role = target }) =>
    role === undefined ? [] : [`${family}:${role}`],
  )
  const plans = (scenario.plans ?? []).flatMap((plan) => (name.includes(plan.name) ? [] : [`plan ${plan.name}`]))
  const what = [name, version ?? image ?? '', ...chosenSettings(scenario, declared), ...targets, ...plans].filter(
    (word) => word !== '',
  )
  const clients = `${counted(concurrency, 'client')} at ${rate}/s`
  return [what.join(' '), counted(nodes, 'node'), `${timeMs / 1000} s`, clients, `seed ${seed}`].join(', ')
}

/** The JUnit schema allows neither a time zone nor fractions of a second in a timestamp. The time is in UTC. */
function timestamp({ startedAt }: RunRecord): string {
  return startedAt.replace(/(\.\d+)?Z$/, '')
}

function casesOf(record: RunRecord): readonly JunitCase[] {
  const hasFinding = (result: CheckResult): number =>
    Number(result.doubts?.some(isFinding) === true && record.verdict === 'unknown')
  const naming = namingAnomaly(record.results)
  // CI systems show failures in the order of the file, so the one that names the run comes first.
  const comesFirst = (result: CheckResult): number =>
    hasFinding(result) + Number(naming !== undefined && result.anomalies.includes(naming))
  const cases = record.results
    .toSorted((a, b) => comesFirst(b) - comesFirst(a))
    .map((result) => caseOf({ ...result, anomalies: result.anomalies.toSorted(byRank) }, record))
  const message = unmetText(record)
  if (message !== undefined)
    return [...cases, { name: 'expectation', result: 'failure', type: 'expectation', message, text: record.replay }]
  return [...cases, ...runCase(record)]
}

function caseOf(result: CheckResult, record: RunRecord): JunitCase {
  const { checker: name, verdict, reason } = result
  if (verdict === 'not-applicable') {
    const why = reason ?? 'does not apply to this run'
    return { name, result: 'skipped', message: why, text: why }
  }
  if (verdict === 'valid') return { name, result: 'passed' }
  const [first] = result.anomalies
  const alone = { results: [result] }
  const [finding] = findingsIn(alone)
  const found = verdict === 'invalid' ? first && (otherDamageText(first) ?? first.sentence) : finding?.sentence
  const message = found ?? reason ?? `verdict ${verdict}`
  if (record.expectationMet === true) {
    return {
      name,
      result: 'passed',
      text: `${verdict}, within what was expected (${expectationText(record)}): ${message}`,
    }
  }
  const cause = Object.values(serviceCause(record, first?.name) ?? {})
  const text = [
    ...cause,
    ...sentences(result, record),
    ...(name === SERVERS ? crashLines(record) : []),
    ...remediesFor(record, doubtsOf(alone)),
    `Replay: ${record.replay}`,
  ].join('\n')
  if (verdict === 'unknown') return { name, result: 'error', type: 'unknown', message, text }
  return { name, result: 'failure', type: first?.name ?? 'invalid', message, text }
}

function sentences(result: CheckResult, record: RunRecord): readonly string[] {
  const { anomalies, doubts } = result
  const names = [...anomalies.map(({ name }) => name), ...(doubts ?? []).map(({ code }) => code)]
  const quotes = (record.quotes ?? []).filter(({ about }) => names.includes(about))
  const { reason } = doubts === undefined ? result : doubting(...doubts.filter((doubt) => !isFinding(doubt)))
  const shown = anomalies.slice(0, MOST_ANOMALIES).map(({ name, sentence }) => `${name}: ${sentence}`)
  const rest = anomalies.length - shown.length
  const more = rest > 0 ? [`and ${counted(rest, 'more anomaly', 'more anomalies')}, see record.json`] : []
  return [
    ...shown,
    ...more,
    ...findingLines({ results: [result], quotes }, LOG_LINES.full),
    ...(reason === undefined ? [] : [reason]),
  ]
}

/**
 * Adds a test case for the run itself if no checker accounts for its verdict, so that the report is never empty and a
 * failed run never looks passed.
 */
function runCase(record: RunRecord): readonly JunitCase[] {
  const verdicts = record.results.flatMap(({ verdict }) => (verdict === 'not-applicable' ? [] : [verdict]))
  if (record.results.length > 0 && record.verdict === mergeVerdicts(verdicts) && verdicts.length > 0) return []
  if (record.expectationMet === true || record.verdict === 'valid') return [{ name: 'run', result: 'passed' }]
  const reasons = otherReasons(record)
  const message = reasons[0] ?? `the run is ${record.verdict}`
  const text = [...reasons, `Replay: ${record.replay}`].join('\n')
  const result = record.verdict === 'invalid' ? 'failure' : 'error'
  return [{ name: 'run', result, type: record.verdict, message, text }]
}

export function caseLines(
  { name, attributes = {}, result, type, message, text }: JunitCase,
  className: string,
): string {
  const further = Object.entries(attributes).map(([key, value]) => ` ${key}="${attribute(String(value))}"`)
  const open = `    <testcase name="${attribute(name)}" classname="${attribute(className)}"${further.join('')}`
  if (result === 'passed') {
    return text === undefined
      ? `${open}/>`
      : `${open}>\n      <system-out>${content(text)}</system-out>\n    </testcase>`
  }
  const about = `${type === undefined ? '' : ` type="${attribute(type)}"`} message="${attribute(clipped(message ?? '', MESSAGE_LENGTH))}"`
  const body = text === undefined ? `<${result}${about}/>` : `<${result}${about}>${content(text)}</${result}>`
  return `${open}>\n      ${body}\n    </testcase>`
}

/** Escapes text for use inside an XML element. */
function content(text: string): string {
  return visible(text).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
}

/**
 * Escapes text for an XML attribute. Newlines and tabs become character references, because parsers would otherwise
 * turn them into spaces (XML 1.0, 3.3.3).
 */
export function attribute(text: string): string {
  return content(text).replaceAll('"', '&quot;').replaceAll('\n', '&#10;').replaceAll('\t', '&#9;')
}
