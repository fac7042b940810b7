/** Words the doubts of a run for every kind of report. Findings come first, because they say what the system did. */
import { type Doubt, type DoubtCode, doubting, doubtsOf, isFinding, remedyOf } from '../harness/core/doubts/doubt.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { withSubject } from './check-subjects.ts'
import type { Row } from './labelled-rows.ts'
import { logExcerpt } from './server-log.ts'

type Judged = Pick<RunRecord, 'verdict' | 'reasons' | 'results'>

/** These follow from a system that has stopped working, or from a run that had to end early. Their remedies would then mislead. */
const CONSEQUENCES: readonly DoubtCode[] = ['no-success', 'too-few-operations', 'no-final-read', 'fault-missing']

/** An exit comes first, since it is the likely cause of the others. */
export function findingsIn(record: Parameters<typeof doubtsOf>[0]): readonly Doubt[] {
  const isExit = ({ code }: Doubt): number => Number(code === 'unexpected-exit')
  return doubtsOf(record)
    .filter(isFinding)
    .sort((a, b) => isExit(b) - isExit(a))
}

/** Returns the finding whose sentence is the headline of the run. An invalid run has its anomaly there. */
export function leadFinding(record: Judged): Doubt | undefined {
  return record.verdict === 'unknown' ? findingsIn(record)[0] : undefined
}

/** Describes each finding, with at most `logLines` of its server's log. The sentence of `headline` is not repeated. */
export function findingRows(record: Pick<Judged, 'results'>, logLines: number, headline?: Doubt): readonly Row[] {
  const findings = findingsIn(record)
  const rows = findings.flatMap((finding, i) => {
    const { code, sentence, lastError = '', log } = finding
    const remedy = remedyOf(finding) ?? ''
    const label = log?.node === undefined ? 'its log' : `${log.node} log`
    return [
      { label: 'finding', text: finding === headline ? code : `${code}: ${sentence}` },
      { label: 'last error', text: lastError },
      ...logExcerpt(log?.lines ?? [], logLines).map((text, line) => ({ label: line === 0 ? label : '', text })),
      { label: 'next', text: findings.slice(i + 1).some((later) => remedyOf(later) === remedy) ? '' : remedy },
    ]
  })
  return rows.filter(({ text }) => text !== '')
}

/** Like `findingRows`, for a report that has no column of labels. */
export function findingLines(record: Pick<Judged, 'results'>, logLines: number, headline?: Doubt): readonly string[] {
  return findingRows(record, logLines, headline).map(({ label, text }) =>
    label === '' ? `  ${text}` : `${label}: ${text}`,
  )
}

/** Returns the record's notes, and the doubts that are no findings. The short form names each check in plain words. */
export function otherReasons({ reasons, results }: Judged, isShort = false): readonly string[] {
  const open = results.filter(({ verdict }) => verdict === 'unknown')
  const notes = reasons.filter(
    (text) => !open.some(({ checker, reason = 'unknown' }) => text === `${checker}: ${reason}`),
  )
  const texts = open.flatMap((result) => {
    const { reason } = doubting(...doubtsOf({ results: [result] }).filter((doubt) => !isFinding(doubt)))
    if (reason === undefined) return []
    return isShort ? withSubject(result.checker, reason) : `${result.checker}: ${reason}`
  })
  return [...notes, ...texts]
}

/** Returns the table's remedies for those of `otherReasons` that bring no advice of their own. */
export function remediesFor(
  record: Pick<Judged, 'verdict' | 'results'>,
  shown: readonly Doubt[] = doubtsOf(record),
): readonly string[] {
  if (record.verdict !== 'unknown') return []
  const all = doubtsOf(record)
  const hasCause = all.some((doubt) => isFinding(doubt) || doubt.code === 'out-of-room')
  // The first fault waits until the workload has succeeded, so a longer run would not bring it.
  const isIdle = all.some(({ code }) => code === 'no-success')
  const follows = ({ code }: Doubt): boolean =>
    hasCause ? CONSEQUENCES.includes(code) : isIdle && code === 'fault-missing'
  const open = shown.filter((doubt) => !isFinding(doubt) && doubt.advice === undefined && !follows(doubt))
  return [...new Set(open.flatMap((doubt) => remedyOf(doubt) ?? []))]
}

/** Says in one paragraph why a run is unknown, and what to do. */
export function whyUnknown(record: Judged): string {
  const findings = findingsIn(record).flatMap(({ code, sentence, lastError, log }) => [
    `${sentence} (${code})`,
    ...(lastError === undefined ? [] : [`the last error was: ${lastError}`]),
    ...logExcerpt(log?.lines ?? [], 1).map((line) => `its log says: ${line}`),
  ])
  const remedies = new Set([...findingsIn(record).map(remedyOf), ...remediesFor(record)])
  return [[...findings, ...otherReasons(record)].join('; '), [...remedies].join(' ')].filter(Boolean).join('. ')
}

export function notCheckedRows({ notChecked = [] }: Pick<RunRecord, 'notChecked'>): readonly Row[] {
  return notChecked.map((text) => ({ label: 'not checked', text }))
}
