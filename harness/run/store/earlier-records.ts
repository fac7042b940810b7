/** Upgrades a record of an earlier release by deriving newer fields from its sentences. The phrases matched here must never change. */

import { because } from '../../core/doubts/doubt.ts'
import { notReady } from '../../core/doubts/not-ready.ts'
import { inPlainWords } from '../../core/plain-words.ts'
import type { InsideEvent } from '../../core/results/inside-record.ts'
import type { RunRecord } from '../../core/results/record.ts'
import type { CheckResult } from '../../core/verdict.ts'

export function withLaterFields(record: RunRecord): RunRecord {
  const { scenario, leftOut = [], reasons = [], results = [], inside } = record
  const named = leftOut.map((line) => line.split(': ')[0] ?? '')
  const impossibleFaults = named.filter((name) => scenario.nemeses.some(({ family }) => family === name))
  return {
    ...record,
    leftOut: leftOut.map(inPlainWords),
    ...(record.doubts === undefined && { reasons: reasons.map(inPlainWords), results: results.map(withDoubts) }),
    ...(record.impossibleFaults === undefined && impossibleFaults.length > 0 && { impossibleFaults }),
    ...(inside && { inside: { ...inside, events: inside.events.map(withLack) } }),
  }
}

function withDoubts(result: CheckResult): CheckResult {
  if (result.verdict !== 'unknown' || result.reason === undefined || result.doubts !== undefined) return result
  const reason = inPlainWords(result.reason)
  const [, failure] = /^not live after the final heal: (.*)/s.exec(reason) ?? []
  return { ...result, reason, doubts: [failure === undefined ? because('unspecified', reason) : notReady(failure)] }
}

function withLack(event: InsideEvent): InsideEvent {
  return event.kind === 'election' && event.sentence.includes(' its log lacks ')
    ? { ...event, lacksEntry: true }
    : event
}
