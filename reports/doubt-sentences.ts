/** Words the doubts of a run for every kind of report. Findings come first, because they say what the system did. */

import { isCrashName } from '../harness/core/crash.ts'
import { type Doubt, type DoubtCode, doubting, doubtsOf, isFinding, remedyOf } from '../harness/core/doubts/doubt.ts'
import type { LogQuote } from '../harness/core/results/log-quote.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { withSubject } from './check-subjects.ts'
import type { Row } from './labelled-rows.ts'
import { quoteOfAnomaly, quoteRows } from './quote-sentences.ts'
import { logExcerpt } from './server-log.ts'
import { whyOfDoubt } from './suspects/why-of-doubt.ts'

type Judged = Pick<RunRecord, 'verdict' | 'reasons' | 'results' | 'quotes'>
type Quoting = RunRecord | Pick<Judged, 'results' | 'quotes'>

/** These follow from a system that has stopped working, or from a run that had to end early. Their remedies would then mislead. */
const CONSEQUENCES: readonly DoubtCode[] = ['no-success', 'too-few-operations', 'no-final-read', 'fault-missing']

/** An exit comes first, since the others may follow from it. */
export function findingsIn(record: Parameters<typeof doubtsOf>[0]): readonly Doubt[] {
  const isExit = ({ code }: Doubt): number => Number(code === 'unexpected-exit')
  return doubtsOf(record)
    .filter(isFinding)
    .sort((a, b) => isExit(b) - isExit(a))
}

/** Returns the finding whose sentence is the headline of the run. An invalid run has its anomaly there. */
export function leadFinding(record: Omit<Judged, 'reasons'>): Doubt | undefined {
  return record.verdict === 'unknown' ? findingsIn(record)[0] : undefined
}

/** The findings of one code, with everything said once. */
type FindingGroup = {
  readonly code: DoubtCode
  /** The text that follows the code. It is empty if the headline has said it all. */
  readonly rest: string
  readonly errors: readonly string[]
  readonly logs: readonly NonNullable<Doubt['log']>[]
  /** The lines that were chosen for this finding. They replace `logs`. */
  readonly quote: LogQuote | undefined
  /** The faults and settings that may have mattered. Only the finding in the headline of a run has them. */
  readonly why: string
  readonly remedy: string
}

export function findingGroups(record: Quoting, headline?: Doubt): readonly FindingGroup[] {
  return [...Map.groupBy(findingsIn(record), ({ code }) => code)].map(([code, same]) => {
    // Every report describes the crashes in rows of their own.
    const sentences = same
      .flatMap((each) => (each === headline || isCrashName(each.name ?? '') ? [] : each.sentence))
      .join('; ')
    const quote = record.quotes?.find(({ about }) => about === code)
    return {
      code,
      rest: sentences && `${same[0] === headline ? '; also,' : ':'} ${sentences}`,
      errors: [...new Set(same.flatMap(({ lastError }) => lastError ?? []))],
      logs: same.flatMap(({ log }) => (log?.lines.length && quote === undefined ? log : [])),
      quote,
      why: headline?.code === code && 'faults' in record ? whyOfDoubt(record, headline) : '',
      remedy: [...new Set(same.map(remedyOf))].join(' '),
    }
  })
}

/** Quotes the log lines of an anomaly, and then describes the findings, with at most `logLines` of each server that exited. */
export function findingRows(record: Quoting, logLines: number, headline?: Doubt): readonly Row[] {
  const findings = findingGroups(record, headline).flatMap(({ code, rest, errors, logs, quote, why, remedy }) => [
    { label: 'finding', text: code + rest },
    ...errors.map((text) => ({ label: 'last error', text })),
    ...logs.flatMap(({ node = 'its', lines }) =>
      logExcerpt(lines, logLines).map((text, i) => ({ label: i === 0 ? `${node} log` : '', text })),
    ),
    ...quoteRows(quote),
    ...(why === '' ? [] : [{ label: 'why', text: why }]),
    { label: 'next', text: remedy },
  ])
  return [...quoteRows(quoteOfAnomaly(record)), ...findings]
}

/** Like `findingRows`, for a report that has no column of labels. */
export function findingLines(record: Quoting, logLines: number, headline?: Doubt): readonly string[] {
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
  const findings = findingGroups(record).flatMap(({ code, rest, errors, logs, quote }) => [
    code + rest,
    ...errors.map((error) => `the last error was: ${error}`),
    ...logs.map(({ node = 'the server', lines }) => `${node} logged: ${logExcerpt(lines, 1)[0]}`),
    ...(quote?.lines ?? []).slice(0, 1).map(({ node, text }) => `${node} logged: ${text}`),
  ])
  const remedies = new Set([...findingsIn(record).map(remedyOf), ...remediesFor(record)])
  const why = findingGroups(record, leadFinding(record)).flatMap((group) => group.why || [])
  return [[...findings, ...otherReasons(record)].join('; '), [...why, ...remedies].join(' ')].filter(Boolean).join('. ')
}

export function notCheckedRows({ notChecked = [] }: Pick<RunRecord, 'notChecked'>): readonly Row[] {
  return notChecked.map((text) => ({ label: 'not checked', text }))
}
