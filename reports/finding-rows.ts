/** Describes the ways in which a system failed to work at the end of a run, with their log lines, their faults and a remedy. */

import { isCrashName } from '../harness/core/crash.ts'
import { type Doubt, type DoubtCode, nameOfDoubt, remedyOf } from '../harness/core/doubts/doubt.ts'
import type { LogQuote } from '../harness/core/results/log-quote.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { type DoubtedRun, findingsIn, leadFinding, otherReasons, remediesFor } from './doubt-sentences.ts'
import { asSentence } from './format.ts'
import type { Row } from './labelled-rows.ts'
import { quoteOfAnomaly, quoteRows } from './quote-sentences.ts'
import { logExcerpt } from './server-log.ts'
import { whyOfDoubt } from './suspects/why-of-doubt.ts'

type Quoting = RunRecord | Pick<RunRecord, 'results' | 'quotes'>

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
      remedy: [...new Set(same.map((each) => nextStepFor(each, record)))].join(' '),
    }
  })
}

/** A user who has listed a finding as known needs their own reason for that, and no advice on how to list it. */
function nextStepFor(finding: Doubt, record: Quoting): string | undefined {
  const name = nameOfDoubt(finding)
  const reason = 'faults' in record ? record.scenario.known?.[name] : undefined
  return reason === undefined ? remedyOf(finding) : asSentence(`You listed ${name} as known: ${reason}`)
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

/** Says in one paragraph why a run is unknown, and what to do. */
export function whyUnknown(record: DoubtedRun): string {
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
