/**
 * Builds the rows of the short verdict on a terminal. The first screen of the HTML page has the same content.
 */

import type { History } from '../../harness/core/history/history.ts'
import { LONG_OUTAGE } from '../../harness/core/outages/outage.ts'
import { ASSERTION_FAILED, assertionPlace, assertionsIn } from '../../harness/core/results/assertion.ts'
import { brokenIn } from '../../harness/core/results/expectation.ts'
import { consequencesOfLoss } from '../../harness/core/results/lead-anomaly.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { isCovered } from '../../harness/core/results/suite-result.ts'
import { confirmationRows } from '../confirmation-sentences.ts'
import { expectedRows } from '../crash-sentences.ts'
import { type Diagnosis, diagnosisRows } from '../diagnosis/diagnosis.ts'
import { troubleRows } from '../diagnosis/experiment.ts'
import { diskRows } from '../disk-sentences.ts'
import { leadFinding, notCheckedRows, otherReasons } from '../doubt-sentences.ts'
import { effectRows } from '../effect-figures.ts'
import { errorRow } from '../error-rows.ts'
import { eventBridgeRows } from '../eventbridge.ts'
import { excusedRows } from '../exit-sentences.ts'
import { faultsText, whyNoFaults } from '../fault-view.ts'
import { count, seconds } from '../format.ts'
import { levelSentences } from '../isolation-sentences.ts'
import type { Row } from '../labelled-rows.ts'
import { leadershipRows } from '../leadership-sentences.ts'
import { livenessRow } from '../liveness-sentences.ts'
import { operationsOf } from '../operation-view.ts'
import { outageRows } from '../outage-sentences.ts'
import {
  brokenText,
  checkedText,
  effortText,
  leaderChangesText,
  outcomeText,
  skippedChecks,
  stoppedLines,
} from '../run-sentences.ts'
import { LOG_LINES } from '../server-log.ts'
import { clipped } from '../visible.ts'
import { hints } from './hints.ts'
import { witnessLabel } from './witness.ts'

/** If a run has more kinds of fault than this, only their totals are shown. */
const MOST_KINDS = 4
const MOST_OPERATIONS = 3

/** Returns the rows that appear between the headline and the paths. */
export function shortRows(
  record: RunRecord,
  history: History,
  diagnosis: Diagnosis | undefined,
  folder?: string,
): readonly Row[] {
  const liveness = livenessRow(record)
  const cameBack = liveness?.came === 'by itself'
  // A recheck that agrees may be dropped to make room for the cause, unless the user asked for re-runs with --confirm.
  const { twin: rechecks = [], reruns } = record.confirmation ?? {}
  const isRoutine = reruns === undefined && rechecks.every(({ opinion }) => opinion === 'agrees')
  const reasons = otherReasons(record, true).join('; ')
  const finding = leadFinding(record)
  const isUnexplained = record.verdict === 'unknown' && finding === undefined
  const rows: readonly Row[] = [
    ...(diagnosis === undefined
      ? []
      : [...diagnosisRows(diagnosis, folder), ...brokenRows(record, history, diagnosis)]),
    ...troubleRows(record, LOG_LINES.short, folder),
    { label: isUnexplained ? 'why' : 'note', text: reasons },
    ...effectRows(record),
    ...eventBridgeRows(record),
    ...confirmationRows(record).map(([label, text]) => ({ label, text, isOptional: isRoutine })),
    ...(diagnosis === undefined ? figureRows(record) : []),
    ...outageRows(record, diagnosis?.lead.anomaly.name).map((row) => ({
      ...row,
      isOptional: diagnosis !== undefined,
    })),
    ...skippedChecks(record, false).map((text) => ({ label: 'not judged', text, isOptional: diagnosis !== undefined })),
    ...notCheckedRows(record).map((row) => ({ ...row, isOptional: diagnosis !== undefined })),
    ...diskRows(record),
    ...excusedRows(record).map((row) => ({ ...row, isOptional: diagnosis !== undefined })),
    ...expectedRows(record),
    { label: 'liveness', text: liveness?.description ?? '', isOptional: cameBack, isDetail: cameBack },
    ...stoppedLines(record).map((text) => ({ label: 'stopped', text })),
    ...hints(record).map((text) => ({ label: 'hint', text, isOptional: diagnosis !== undefined })),
  ]
  return rows.filter(({ text }) => text !== '')
}

function brokenRows(record: RunRecord, history: History, diagnosis: Diagnosis): readonly Row[] {
  const { lead, names } = diagnosis
  const { total, operations } = operationsOf(history, lead.anomaly.ops, MOST_OPERATIONS + 1)
  return [
    {
      label: 'witness',
      text:
        total === 0 ||
        total > MOST_OPERATIONS ||
        lead.anomaly.name === LONG_OUTAGE ||
        lead.anomaly.isolation !== undefined ||
        lead.anomaly.watch !== undefined
          ? ''
          : `the operations that prove it: ${operations.map((each) => witnessLabel(record, each)).join('; ')}`,
      isOptional: true,
    },
    { label: 'broken', text: brokenText(record, names.join(', ')), isOptional: record.app !== undefined },
    ...otherAnomalyRows(record, [...names, ...consequencesOfLoss(record.results)]),
  ]
}

/** Lists the anomalies that the report has not named yet. */
export function otherAnomalyRows(record: RunRecord, named: readonly string[]): readonly Row[] {
  const [assertion] = assertionsIn(record.results)
  const others = [...new Set(brokenIn(record).map(({ name }) => name))]
    .filter((name) => !isCovered(name, named))
    .map((name) =>
      assertion && name === ASSERTION_FAILED
        ? `${name} (${assertionPlace(assertion)}: ${clipped(assertion.message, 160)})`
        : name,
    )
  return others.length === 0 ? [] : [{ label: 'also found', text: others.join(', ') }]
}

function figureRows(record: RunRecord): readonly Row[] {
  const {
    counts: { all, byFunction },
    durationNs,
    leftOut,
  } = record
  const faults = faultsText(record, MOST_KINDS)
  const ofFaults = { label: 'faults', text: faults === '' ? whyNoFaults(record) : `injected: ${faults}` }
  // The other figures are about ordeal's own client, and say nothing about a service.
  if (record.app)
    return [
      { ...ofFaults, isOptional: record.app.steps[0]?.name !== 'faults' },
      { label: 'left out', text: leftOut.join('; ') },
    ]
  const leadership = leadershipRows(record)
  // Faults always cause some errors. But if most requests of one kind did not succeed, even a valid result must say so.
  const hasFewErrors = Object.values(byFunction).every(({ ok, fail, info }) => ok >= fail + info)
  return [
    { label: 'checked', text: checkedText(record) },
    { label: 'isolation', text: levelSentences(record).join(' ') },
    {
      label: 'operations',
      text: `${count(all.ok + all.fail + all.info)} in ${seconds(durationNs, 1)}: ${outcomeText(all)}`,
      isDetail: hasFewErrors,
    },
    ...leadership,
    ofFaults,
    { label: 'coverage', text: effortText(record) ?? '' },
    { label: 'errors', text: errorRow(record) ?? '', isOptional: hasFewErrors, isDetail: hasFewErrors },
    {
      label: 'leader',
      text: leadership.length > 0 ? '' : (leaderChangesText(record) ?? ''),
      isOptional: true,
      isDetail: true,
    },
    { label: 'left out', text: leftOut.join('; ') },
  ]
}
