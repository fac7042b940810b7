/** Renders directed scenarios as JUnit XML, with a test case for each configuration of a scenario. junit.ts explains the conventions. */
import { hasServerFinding, isMissExcused, isRetried, type ScriptRecord } from '../harness/core/results/script-record.ts'
import { diagnosisOfForms } from './diagnosis/raft-diagnosis.ts'
import { leadFinding } from './doubt-sentences.ts'
import { findingLines } from './finding-rows.ts'
import {
  type Compared,
  commitOf,
  type FormAttempts,
  formCrashLines,
  formOf,
  foundIn,
  totalsLines,
} from './form-attempts.ts'
import { findingOf, firstGuess, formName, type LeftOutForm, resultOf } from './guarantee-cases.ts'
import { evidenceLine } from './guarantee-limits.ts'
import { attribute, caseLines, countAttributes, type JunitCase } from './junit.ts'
import { LOG_LINES } from './server-log.ts'

/** If the overall result matches `--expect`, every scenario that ran is reported as passed, whatever its own verdict. */
export function guaranteesJunit(
  forms: readonly FormAttempts[],
  compared?: Compared,
  leftOut: readonly LeftOutForm[] = [],
): string {
  const cases = forms.map((form) => caseOf(form, forms))
  const skipped = leftOut.map(
    ({ name, system, reason, isInterrupted }): JunitCase => ({
      name: `${name} on ${system}`,
      ...(isInterrupted ? { result: 'error', type: 'interrupted' } : { result: 'skipped' }),
      message: `${name} ${reason}`,
    }),
  )
  if (compared === undefined) return xmlOf([...cases, ...skipped], commitOf(forms))
  const { isMet, sentence } = compared
  const all: readonly JunitCase[] = [
    ...cases,
    { name: 'expectation', result: 'failure', type: 'expectation', message: sentence, text: sentence },
  ]
  return xmlOf(
    [...(isMet ? all.map((each): JunitCase => ({ ...each, result: 'passed' })) : all), ...skipped],
    commitOf(forms),
  )
}

/** A miss that is retried or optional is reported as skipped, so that it does not fail a build that collects every junit.xml. */
export function tryJunit(record: ScriptRecord, hasLaterTry = isRetried(record, record.plan.attempt)): string {
  const { plan } = record
  const only = caseOf(formOf(plan, [[{ record, folder: '.' }]]))
  const isExcused = isMissExcused(record) && record.verdict === 'unknown' && !hasServerFinding(record)
  const result = isExcused || hasLaterTry ? 'skipped' : only.result
  return xmlOf([{ ...only, name: `${only.name}, try ${plan.attempt}`, result }], record.test?.commit)
}

function caseOf(form: FormAttempts, diagnosed: readonly FormAttempts[] = []): JunitCase {
  const { plan, results, shown } = form
  const name = [formName(plan), 'on', plan.system, plan.version ?? plan.image ?? []].flat().join(' ')
  const attributes = { time: results.reduce((sum, { seconds }) => sum + seconds, 0).toFixed(3) }
  const { verdict, text: counts } = resultOf(form)
  const evidence = shown && evidenceLine(shown.record)
  const totals = totalsLines([form])
  const crashes = formCrashLines(form)
  const remarks = totals.concat(crashes, evidence ?? []).join('\n')
  if (verdict === 'valid') return { name, attributes, result: 'passed', ...(remarks && { text: remarks }) }
  const message = [counts, findingOf(form) ?? []].flat().join(': ')
  const diagnosis = verdict === 'invalid' ? diagnosisOfForms(diagnosed, plan.system)?.paragraphs : []
  const text = [
    totals,
    message,
    shown && findingLines(shown.record, LOG_LINES.full, leadFinding(shown.record)),
    crashes,
    diagnosis,
    shown && firstGuess(shown.record),
    evidence,
    shown && `Replay: ${shown.record.replay}`,
  ]
    .flatMap((line) => line ?? [])
    .join('\n')
  const [type = verdict] = foundIn([form]).kinds
  return { name, attributes, result: verdict === 'invalid' ? 'failure' : 'error', type, message, text }
}

function xmlOf(cases: readonly JunitCase[], commit: string | undefined): string {
  const counts = countAttributes(cases)
  const properties = commit
    ? `\n    <properties><property name="commit" value="${attribute(commit)}"/></properties>`
    : ''
  return `<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal" ${counts}>
  <testsuite name="guarantees" ${counts}>${properties}
${cases.map((each) => caseLines(each, 'ordeal.guarantees')).join('\n')}
  </testsuite>
</testsuites>
`
}
