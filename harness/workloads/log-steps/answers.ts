/** Extracts the results of the sends and polls within an operation. The value has already been validated against the schema. */
import type { DeliveryProgress } from '../../contracts/progress.ts'
import type { Json } from '../../core/json.ts'

type Records = { readonly [log: string]: readonly (readonly [offset: number, value: number])[] }
type Step = readonly [kind: string, ...rest: Json[]]

/** The log and the offset of a record. */
export type RecordPlace = readonly [log: string, offset: number]

function stepsOf(value: Json, kind: string): readonly Step[] {
  return Array.isArray(value) ? value.filter((step): step is Step => Array.isArray(step) && step[0] === kind) : []
}

export function polledIn(value: Json): readonly RecordPlace[] {
  return stepsOf(value, 'poll')
    .flatMap(([, records]) => Object.entries((records ?? {}) as Records))
    .flatMap(([log, records]) => records.map(([offset]): RecordPlace => [log, offset]))
}

export function sentIn(value: Json): readonly RecordPlace[] {
  return stepsOf(value, 'send').flatMap(([, log, sent]): RecordPlace[] =>
    Array.isArray(sent) && typeof sent[0] === 'number' ? [[String(log), sent[0]]] : [],
  )
}

/** A consumer polls where the workload has left it, so none is asked alone. One that cannot subscribe gets nothing either. */
export function pollingProgress(isGroup: boolean): DeliveryProgress {
  const hasRecords = (answer: Json) => (stepsOf(answer, 'poll').length === 0 ? undefined : polledIn(answer).length > 0)
  const hasSent = (value: Json) => stepsOf(value, 'send').length > 0
  const receives = { poll: hasRecords, txn: hasRecords, subscribe: hasRecords, assign: hasRecords }
  return { receives, sends: { send: hasSent, txn: hasSent }, isGroup }
}

/** For each log, the offset after its highest known record. */
export type Ends = { readonly [log: string]: number }

export function endsOf(places: readonly RecordPlace[], before: Ends = {}): Ends {
  const ends = { ...before }
  for (const [log, offset] of places) ends[log] = Math.max(ends[log] ?? 0, offset + 1)
  return ends
}
