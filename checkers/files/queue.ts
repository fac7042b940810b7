/** Judges Jepsen's queue histories (`enqueue`, `dequeue`, `drain`) with the checker total-queue. */
import type { Value } from 'porcupine-ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import { totalQueue } from '../total-queue/total-queue.ts'
import { checkedBy, type Reworded } from './as-history.ts'
import { type FileOperation, type FileWorkload, failureNote, Numbering, notUnderstood, verdictOf } from './workload.ts'

export const QUEUE_FILES: FileWorkload = {
  name: totalQueue.name,
  promise: 'every acknowledged value comes out at least once, in any order, and no other value does',
  functions: ['enqueue', 'dequeue', 'drain'],
  judge(operations, budget) {
    const values = new Numbering()
    const queues = [...Map.groupBy(operations, ({ key }) => key).values()].map((each) => reworded(each, values))
    const { anomalies, doubt, withTotals } = checkedBy(
      totalQueue,
      queues.flatMap((each) => each.operations),
      values,
      budget,
    )
    const judged = verdictOf(anomalies, doubt ?? queues.find((each) => each.doubt !== undefined)?.doubt, [
      ...queues.flatMap(({ notes }) => notes),
      ...(anomalies.some(({ name }) => name === 'delivered-though-failed') ? [failureNote('enqueue')] : []),
    ])
    return queues.every(({ isCountable }) => isCountable) ? withTotals(judged) : judged
  },
}

function reworded(queue: readonly FileOperation[], values: Numbering) {
  const enqueues = queue.filter(({ f }) => f === 'enqueue')
  const takes = queue.filter(({ f }) => f !== 'enqueue')
  const tries = Map.groupBy(enqueues, ({ asked }) => values.of(asked))
  const delivered = takes.flatMap(takenBy).map((value) => values.of(value))
  const seen = new Set(delivered)
  const acknowledged = enqueues.filter(({ outcome }) => outcome === 'ok')
  const missing = new Set(acknowledged.map(({ asked }) => values.of(asked)).filter((value) => !seen.has(value))).size
  const unsure = takes.filter(({ outcome }) => outcome === 'info')
  // A dequeue of unknown outcome explains one missing value at most, but a drain of unknown outcome explains all.
  const areTooFew = unsure.length > 0 && unsure.length < missing && unsure.every(({ f }) => f === 'dequeue')
  const lastAcknowledged = acknowledged.reduce((last, { end }) => Math.max(last, end), Number.NEGATIVE_INFINITY)
  const taking = (of: FileOperation): Reworded => {
    const taken = takenBy(of)
    const leftEmpty = (of.f === 'drain' || taken.length === 0) && of.call > lastAcknowledged
    const answered = { deliveries: taken.map((value) => [values.of(value), 0]), ready: 0, held: 0 }
    return { of, f: leftEmpty ? 'drain' : 'consume', asked: null, answered }
  }
  const isRepeated = [...tries.values()].some((each) => each.filter(({ outcome }) => outcome !== 'fail').length > 1)
  const duplicates = delivered.length - seen.size
  return {
    operations: [
      ...[...tries].map(([asked, each]): Reworded => ({ of: standingFor(each), f: 'publish', asked })),
      ...takes.filter(({ outcome }) => !(areTooFew && outcome === 'info')).map(taking),
    ],
    isCountable: !areTooFew && !isRepeated,
    doubt: isRepeated
      ? because(
          'unreadable-history',
          'a value was enqueued more than once, and this checker cannot count its copies; --model unordered-queue does',
        )
      : undefined,
    notes: [
      ...(areTooFew
        ? [`${missing} values are missing; dequeues of unknown outcome may have taken ${unsure.length} of them.`]
        : []),
      ...(duplicates > 0 && !isRepeated
        ? [`Deliveries of a value that had come out before: ${duplicates}. That is allowed.`]
        : []),
    ],
  }
}

/** Merges the retried enqueues of a value into one operation, which begins with the first try that may have succeeded. */
function standingFor(tries: readonly FileOperation[]): FileOperation {
  const possible = tries.find(({ outcome }) => outcome !== 'fail') ?? (tries[0] as FileOperation)
  return { ...(tries.find(({ outcome }) => outcome === 'ok') ?? possible), call: possible.call }
}

function takenBy(operation: FileOperation): readonly Value[] {
  const { f, answered } = operation
  if (answered === undefined || answered === null) return []
  if (f === 'dequeue') return [answered]
  if (!Array.isArray(answered)) throw notUnderstood(operation, 'a list of the values that it took')
  return answered
}
