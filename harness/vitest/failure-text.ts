/** Builds the message of a failed test: what broke and why, the witness, and the command that repeats the run. */

import { crashLines } from '../../reports/crash-sentences.ts'
import { diagnosisOf, diagnosisRows } from '../../reports/diagnosis/diagnosis.ts'
import { experimentRows } from '../../reports/diagnosis/experiment.ts'
import { leadFinding, otherReasons, remediesFor } from '../../reports/doubt-sentences.ts'
import { findingLines } from '../../reports/finding-rows.ts'
import { capitalized } from '../../reports/format.ts'
import type { Row } from '../../reports/labelled-rows.ts'
import { againCommand, expectationText, foundInstead, runFacts, VERDICT_SYMBOL } from '../../reports/run-sentences.ts'
import { LOG_LINES } from '../../reports/server-log.ts'
import { serviceRemarks } from '../../reports/service-conditions.ts'
import { witnessLines } from '../../reports/text/witness.ts'
import { damagesOf, totalsText } from '../../reports/total-sentences.ts'
import { visibleLine } from '../../reports/visible.ts'
import type { History } from '../core/history/history.ts'
import { withArticle } from '../core/plan/text.ts'
import type { RunRecord } from '../core/results/record.ts'
import { totalsOf } from '../core/results/totals.ts'

const REASONS_MAX = 8

/** `folder` is the run's folder, as it should be shown to the user. */
export function scenarioText(record: RunRecord, history: History, folder: string): string {
  const expected = expectationText(record)
  const wanted = expected === undefined ? '' : `, but expected ${expected}`
  const found = foundInstead(record)
  const finding = leadFinding(record)
  const facts = runFacts(record).join(' · ')
  const totals = totalsText(totalsOf(record), damagesOf(record))
  return [
    visibleLine(`${headline(record)}${wanted}  ${finding?.sentence ?? facts}`),
    ...(finding === undefined ? [] : [visibleLine(facts)]),
    ...(found === '' ? [] : [visibleLine(`Found instead: ${found}`)]),
    ...(totals === '' ? [] : [`Totals: ${totals}`]),
    ...whatBroke(record, history, folder),
    ...crashLines(record).map(visibleLine),
    ...(record.warnings ?? []).map((text) => visibleLine(`warning: ${text}`)),
    ...(record.notChecked ?? []).map((text) => visibleLine(`not checked: ${text}`)),
    visibleLine(`report  ${folder}/report.html`),
    visibleLine(`replay  ${npxCommand(record.replay, folder)}`),
  ].join('\n')
}

/** Returns the command that repeats a run, as it is typed in the user's project. A comment in its place stays as it is. */
export function npxCommand(replay: string, folder: string | undefined): string {
  return againCommand({ replay }, folder).replace(/^ordeal /, 'npx ordeal ')
}

/** Returns the matcher's message. It covers both a history that is not linearizable and, for `not`, one that is. */
export function historyText(record: RunRecord, history: History, model: string): string {
  const { ok, fail, info } = record.counts.all
  const operations = `${ok} operations ok, ${fail} fail, ${info} unknown`
  if (record.verdict === 'valid') return `the history is linearizable as a ${model}: ${operations}`
  const is = record.verdict === 'invalid' ? 'is not linearizable' : 'could not be decided'
  return [`the history ${is} as a ${model}: ${operations}`, ...whatBroke(record, history)].join('\n')
}

function lineOf({ label, text, isCommand }: Row): string {
  return visibleLine(isCommand ? `  npx ${text}` : `${capitalized(label)}: ${text}`)
}

function headline({ verdict }: RunRecord): string {
  return `${VERDICT_SYMBOL[verdict]} ${verdict.toUpperCase()}`
}

/**
 * Describes the leading anomaly as the report does. Without an anomaly, it lists the reasons why the verdict is unknown.
 */
function whatBroke(record: RunRecord, history: History, folder?: string): readonly string[] {
  const diagnosis = diagnosisOf(record, history)
  const findings = findingLines(record, LOG_LINES.full, leadFinding(record)).map(visibleLine)
  if (diagnosis === undefined) {
    const reasons = otherReasons(record)
      .slice(0, REASONS_MAX)
      .map((reason) => visibleLine(`- ${reason}`))
    return [
      ...findings,
      ...reasons,
      ...remediesFor(record).map((remedy) => `hint: ${remedy}`),
      ...experimentRows(record, folder).map(lineOf),
    ]
  }
  const { checkers, anomaly } = diagnosis.lead
  return [
    visibleLine(`Broken: ${checkers.join(' and ')}, by ${withArticle(anomaly.name)}`),
    ...diagnosisRows(diagnosis, folder).map(lineOf),
    ...serviceRemarks(record).map((text) => visibleLine(text)),
    ...witnessLines(record, history, anomaly).map(visibleLine),
    ...findings,
  ]
}
