/** The system has not returned the number that stands for corrupt bytes, so a sentence that quotes it must explain it. */
import type { History } from '../../core/history/history.ts'
import { isClientOp } from '../../core/history/op.ts'
import { UNREADABLE } from '../../core/unreadable.ts'
import type { Anomaly, CheckResult } from '../../core/verdict.ts'

const QUOTED = new RegExp(`\\b${UNREADABLE}\\b`)
const NOTE = `. ${UNREADABLE} stands for bytes that no client can have written`

export function withUnreadableNote(results: readonly CheckResult[], history: History): readonly CheckResult[] {
  const isQuoted = results.some(({ anomalies }) => anomalies.some(({ sentence }) => QUOTED.test(sentence)))
  if (!isQuoted || wasSent(history)) return results
  return results.map((result) => ({ ...result, anomalies: result.anomalies.map(noted) }))
}

/** A user's workload or test may use that number like any other. A compare-and-set that expects it may only repeat what a read returned. */
function wasSent(history: History): boolean {
  for (const op of history.ops()) {
    if (!isClientOp(op) || op.type !== 'invoke') continue
    const written = op.f === 'cas' && Array.isArray(op.value) ? op.value[1] : op.value
    if (QUOTED.test(JSON.stringify([op.key, written]))) return true
  }
  return false
}

function noted(anomaly: Anomaly): Anomaly {
  const { sentence } = anomaly
  return QUOTED.test(sentence) ? { ...anomaly, sentence: sentence.replace(/\.?$/, (stop) => NOTE + stop) } : anomaly
}
