/**
 * Proves a loss in a store with one counter of revisions for all keys, such as etcd. The proof holds even if the lost write's own key
 * was later written at a higher revision, after which that key shows no more than stale reads.
 */
import type { History } from '../../harness/core/history/history.ts'
import { isClientOp } from '../../harness/core/history/op.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { opsOf, whoWhen } from '../operation-text.ts'
import { type Acknowledged, acknowledgedBy } from './sweep.ts'

type Write = Acknowledged & { readonly key: string | undefined }

/** Finds two acknowledged writes that no single log can hold: they share a revision, or the later one has the lower revision. */
export function lossAcrossKeys(history: History): readonly KnownAnomaly[] {
  const byRevision = new Map<number, Write>()
  const newestAtCall = new Map<number, Write | undefined>()
  let newest: Write | undefined
  for (const op of history.ops()) {
    if (!isClientOp(op)) continue
    if (op.type === 'invoke') newestAtCall.set(op.process, newest)
    const revision = op.type === 'ok' ? acknowledgedBy(op.f, op.value) : undefined
    if (revision === undefined) continue
    const write = { revision, key: op.key, invocation: history.columns.pair[op.index] as number }
    const before = newestAtCall.get(op.process)
    const rival = before !== undefined && before.revision > revision ? before : byRevision.get(revision)
    if (rival !== undefined) {
      const sentence = `${writeText(history, rival)}, and then ${writeText(history, write)}. All keys share one counter, so one of the two writes is lost`
      return [{ name: 'lost-write', sentence, ops: opsOf(history, [rival.invocation, write.invocation]) }]
    }
    byRevision.set(revision, write)
    if (revision > (newest?.revision ?? 0)) newest = write
  }
  return []
}

function writeText(history: History, { key, invocation, revision }: Write): string {
  return `a write of key '${key}' by ${whoWhen(history, invocation)} got revision ${revision}`
}
