/** Extracts from a history the records that were sent to a compacted log, and the tables that were read from it. */
import { type History, valueAt } from '../../harness/core/history/history.ts'
import {
  type KeyedRecord,
  type PlacedRecord,
  PUT,
  PUT_ATOMICALLY,
  READ_TABLE,
  type Table,
  type TableTransaction,
} from '../../harness/core/tables.ts'

export type SentRecord = {
  readonly key: number
  readonly value: number | null
  readonly outcome: 'ok' | 'fail' | 'info'
  /** It is absent unless the acknowledgement had one. */
  readonly offset?: number | undefined
  readonly isTransactional: boolean
  readonly invocation: number
  /** The index of the completion, or Infinity. */
  readonly completion: number
}

export type TableRead = Table & { readonly invocation: number; readonly completion: number; readonly timeNs: number }

export type TableHistory = {
  readonly log: string | undefined
  /** The records and the successful reads are in the order of invocation. */
  readonly sent: readonly SentRecord[]
  readonly reads: readonly TableRead[]
}

export function tableHistoryOf(history: History): TableHistory {
  const { f, functions, key, keys, value, time } = history.columns
  const sent: SentRecord[] = []
  const reads: TableRead[] = []
  let log: string | undefined
  for (const { invocation, completion = Infinity, outcome } of history.operations()) {
    const name = functions[f[invocation] as number]
    const answer = outcome === 'ok' ? valueAt(value, completion) : undefined
    log ??= keys[key[invocation] as number]
    if (name === READ_TABLE && answer)
      reads.push({ ...(answer as Table), invocation, completion, timeNs: time[invocation] as number })
    if (name !== PUT && name !== PUT_ATOMICALLY) continue
    const isTransactional = name === PUT_ATOMICALLY
    const asked = valueAt(value, invocation)
    const records = isTransactional ? (asked as TableTransaction).records : [asked as KeyedRecord]
    const stored = (isTransactional ? answer : [answer]) as readonly (PlacedRecord | undefined)[] | undefined
    for (const [i, [key, value]] of records.entries())
      sent.push({ key, value, outcome, offset: stored?.[i]?.[0] ?? undefined, isTransactional, invocation, completion })
  }
  return { log, sent, reads }
}

/** What one replica showed after the last write. */
export type FinalReads = {
  readonly replica: string
  readonly last: TableRead
  /** The last table, if it reaches the end of the log, and an earlier read has shown the same rows. */
  readonly settled?: TableRead | undefined
  /** The first of the reads that stopped where the last one did, if that is before the end. */
  readonly firstStopped?: TableRead | undefined
}

export function finalReadsOf({ sent, reads }: TableHistory): readonly FinalReads[] {
  const lastWrite = sent.reduce((last, { completion }) => Math.max(last, completion), -1)
  const end = lastOffsetOf(sent)
  const byReplica = Map.groupBy(
    reads.filter(({ invocation }) => invocation > lastWrite),
    ({ replica }) => replica,
  )
  return [...byReplica]
    .sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
    .map(([replica, own]) => {
      const last = own.at(-1) as TableRead
      if (last.next <= end) return { replica, last, firstStopped: own.find(({ next }) => next === last.next) }
      const rows = JSON.stringify(last.rows)
      const confirms = (read: TableRead) =>
        read.completion < last.invocation && read.next > end && JSON.stringify(read.rows) === rows
      return { replica, last, settled: own.some(confirms) ? last : undefined }
    })
}

/** A record that was sent after all others had been acknowledged is the last. A higher offset can then belong only to a lost one. */
function lastOffsetOf(sent: readonly SentRecord[]): number {
  const stored = sent.filter(({ offset }) => offset !== undefined)
  const last = stored.at(-1)
  const isAlone = stored.every(
    (record) => record.invocation === last?.invocation || record.completion < (last?.invocation ?? 0),
  )
  return isAlone ? (last?.offset ?? -1) : stored.reduce((most, { offset = -1 }) => Math.max(most, offset), -1)
}
