/** Finds what happened to a watch's node or responses that explains its anomaly: a snapshot, a compaction, or a wrong batch. */
import type { History } from '../../harness/core/history/history.ts'
import type { InstalledSnapshot } from '../../harness/core/results/inside-record.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import type { WatchEvent, WatchMessage } from '../../harness/core/watch.ts'
import { counted, seconds } from '../format.ts'
import { isInvocation, type OperationView, operationsOf, operationView } from '../operation-view.ts'
import type { Cause } from '../suspects/circumstances.ts'

type Streamed = { readonly watches?: readonly { readonly messages: readonly WatchMessage[] }[] }

type Compaction = OperationView & { readonly revision: number }

/** A node that jumps ahead by a snapshot can make its watches skip or repeat events. */
const BY_SNAPSHOT: readonly string[] = ['missing-event', 'duplicate-event']

export function watchCause({ inside }: RunRecord, history: History, anomaly: Anomaly): Cause | undefined {
  const { operations } = operationsOf(history, anomaly.ops)
  const stream = operations.find(({ f }) => f === 'watch-stream')
  if (anomaly.watch === undefined || stream?.endNs === undefined) return undefined
  const { name, watch } = anomaly
  const at = watch.rows.findIndex(({ isWrong }) => isWrong)
  const [wrong = 0, next = wrong] = watch.rows.slice(at, at + 2).map(({ revision }) => revision)
  // Ignore snapshots from before the watch or the anomaly's write began. A snapshot cannot contain a later write.
  const sinceNs = Math.max(stream.startNs, operations.find(({ f }) => f === 'change')?.startNs ?? 0)
  const snapshot = inside?.snapshots?.find(
    ({ node, timeNs }) =>
      BY_SNAPSHOT.includes(name) && node === stream.node && sinceNs <= timeNs && timeNs <= (stream.endNs ?? 0),
  )
  // Only compactions begun before the watch count. Responses have no timestamps, so a later one may have followed the missed event.
  const compaction = compactionsOf(history).findLast(
    ({ revision, startNs }) => wrong <= revision && revision <= next && startNs < stream.startNs,
  )
  if (name === 'missing-event' && compaction !== undefined)
    return { sentences: [compactionSentence(compaction, wrong)] }
  if (snapshot !== undefined) return { sentences: [snapshotSentence(snapshot)], sinceNs: snapshot.timeNs }
  const batch = ['torn-transaction', 'reordered-event'].includes(name)
    ? batchSentence(history, stream, wrong)
    : undefined
  return batch === undefined ? undefined : { sentences: [batch] }
}

function snapshotSentence({ timeNs, node, from, to }: InstalledSnapshot): string {
  return `At ${seconds(timeNs)}, while the client was watching, ${node} caught up by installing a snapshot in place of the log entries ${from} to ${to}.`
}

/** Returns the compactions that happened or may have happened. */
function compactionsOf(history: History): readonly Compaction[] {
  const { f, functions, value } = history.columns
  const [wanted, all] = [functions.indexOf('compact'), [] as Compaction[]]
  for (let index = 0; index < history.length; index++)
    if (f[index] === wanted && isInvocation(history, index))
      all.push({ ...operationView(history, index), revision: Number(value[index]) })
  return all.filter(({ outcome }) => outcome !== 'fail')
}

function compactionSentence({ revision, startNs, outcome }: Compaction, missed: number): string {
  const compacted = `At ${seconds(startNs)} a client asked for a compaction at revision ${revision}${outcome === 'ok' ? '' : ', with an unknown outcome'};`
  return missed === revision
    ? `${compacted} the missed event has exactly that revision, which a compaction keeps.`
    : `${compacted} such a compaction removes revision ${missed}, but the watch went on instead of being canceled.`
}

/** Describes a watch response that sorts events by key instead of by revision, or that has only some of this revision's events. */
function batchSentence({ columns }: History, { index }: OperationView, revision: number): string | undefined {
  const { watches = [] } = (columns.value[columns.pair[index] as number] ?? {}) as Streamed
  for (const { messages } of watches) {
    const responses = messages.filter((message) => 'events' in message)
    for (const [nth, { events, more }] of responses.entries()) {
      // Skip fragmented responses, because a fragment's size says nothing about the whole batch.
      if (more === true || responses[nth - 1]?.more === true) continue
      const isSorted = (field: 0 | 1) => events.every((event, i) => (events[i - 1] ?? event)[field] <= event[field])
      const isOfRevision = (event: WatchEvent | undefined) => event?.[0] === revision
      const size = counted(events.length, 'event')
      if (events.some(isOfRevision) && isSorted(1) && !isSorted(0))
        return `A response to that client has its ${size} in the order of their keys, and not of their revisions.`
      if (isOfRevision(events.at(-1)) && isOfRevision(responses[nth + 1]?.events[0]))
        return `A response to that client ended after ${size}, in the middle of revision ${revision}, which the next response continued.`
    }
  }
  return undefined
}
