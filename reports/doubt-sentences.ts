/** Words the doubts of a run for every kind of report. Findings come first, because they say what the system did. */

import { type Doubt, type DoubtCode, doubting, doubtsOf, isFinding, remedyOf } from '../harness/core/doubts/doubt.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { withSubject } from './check-subjects.ts'
import type { Row } from './labelled-rows.ts'

export type DoubtedRun = Pick<RunRecord, 'verdict' | 'reasons' | 'results' | 'quotes'>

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
export function leadFinding(record: Omit<DoubtedRun, 'reasons'>): Doubt | undefined {
  return record.verdict === 'unknown' ? findingsIn(record)[0] : undefined
}

/** Returns the record's notes, and the doubts that are no findings. The short form names each check in plain words. */
export function otherReasons({ reasons, results }: DoubtedRun, isShort = false): readonly string[] {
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
  record: Pick<DoubtedRun, 'verdict' | 'results'>,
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

export function notCheckedRows({ notChecked = [] }: Pick<RunRecord, 'notChecked'>): readonly Row[] {
  return notChecked.map((text) => ({ label: 'not checked', text }))
}
