/**
 * The recheck of `tables`, an independent second implementation. It replays the acknowledged records in the order of their offsets, as a
 * consumer of the uncleaned log would, and compares that table with each replica's last one.
 */
import type { RecheckFinding } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import { type ClientOp, isClientOp } from '../../harness/core/history/op.ts'
import {
  type KeyedRecord,
  type PlacedRecord,
  PUT,
  PUT_ATOMICALLY,
  READ_TABLE,
  STUCK_NS,
  type Table,
  type TableTransaction,
} from '../../harness/core/tables.ts'

type Sent = {
  readonly replayed: ReadonlyMap<number, PlacedRecord>
  /** The offset in the latest acknowledgement. */
  readonly lastOffset: number
  readonly placed: ReadonlySet<string>
  /** The records that may be in the log at an unknown offset. */
  readonly unplaced: ReadonlySet<string>
  /** Returns true if this record was sent after the acknowledgement of that one. */
  follows(record: string, earlier: PlacedRecord): boolean
}

export function recheckTables(history: History): readonly RecheckFinding[] {
  const ops = [...history.ops()].filter(isClientOp)
  const writes = ops.filter(({ f }) => f === PUT || f === PUT_ATOMICALLY)
  const reads = ops.filter(({ f, type }) => f === READ_TABLE && type === 'ok')
  const afterWrites = reads.filter(({ index }) => index > (writes.at(-1)?.index ?? 0))
  const byReplica = [...Map.groupBy(afterWrites, ({ value }) => (value as Table).replica).values()]
  const finals = byReplica.map((own) => own.at(-1)?.value as Table)
  const sent = sentIn(writes)
  const whole = finals.filter(({ next, end }) => next === end)
  const names = [
    ...forbiddenRows(ops),
    ...finals.flatMap((table) => (table.next > sent.lastOffset ? outdatedRows(table, sent) : [])),
    ...(new Set(whole.map(({ rows }) => rows.map(([key, value]) => `${key}=${value}`).join())).size > 1
      ? ['states-differ']
      : []),
    ...(byReplica.some((own) => standsStill(own, history)) ? ['stuck-consumer'] : []),
  ]
  const key = ops[0]?.key
  return [...new Set(names)].map((name) => ({ name, ...(key !== undefined && { key }) }))
}

function askedIn({ f, value }: ClientOp): readonly string[] {
  return (f === PUT ? [value as KeyedRecord] : (value as TableTransaction).records).map(String)
}

function storedIn({ type, f, value }: ClientOp): readonly PlacedRecord[] {
  if (type !== 'ok') return []
  return f === PUT ? [value as PlacedRecord] : (value as readonly PlacedRecord[])
}

function sentIn(writes: readonly ClientOp[]): Sent {
  const storedAt = new Map(writes.flatMap((op) => storedIn(op).map((each) => [each, op.index] as const)))
  const sentAt = new Map(
    writes.flatMap((op) => (op.type === 'invoke' ? askedIn(op).map((each) => [each, op.index] as const) : [])),
  )
  const stored = [...storedAt.keys()]
  const log = stored.filter(([offset]) => offset !== null).sort(([a], [b]) => Number(a) - Number(b))
  const unknown = writes.filter(({ type }) => type === 'info').flatMap(askedIn)
  return {
    replayed: new Map(log.map((each) => [each[1][0], each])),
    lastOffset: stored.at(-1)?.[0] ?? -1,
    placed: new Set(log.map(([, record]) => String(record))),
    unplaced: new Set([...unknown, ...stored.flatMap(([offset, record]) => (offset === null ? String(record) : []))]),
    follows: (record, earlier) => (sentAt.get(record) ?? 0) > (storedAt.get(earlier) ?? Infinity),
  }
}

function forbiddenRows(ops: readonly ClientOp[]): readonly string[] {
  const asked = new Set<string>()
  const shown = new Set<string>()
  const failed: string[] = []
  const names: string[] = []
  for (const op of ops) {
    const rows = op.f === READ_TABLE && op.type === 'ok' ? (op.value as Table).rows : []
    for (const [key, value] of rows) shown.add(`${key},${value}`)
    if (rows.some(([key, value]) => !asked.has(`${key},${value}`))) names.push('garbage-read')
    if (op.f !== PUT && op.f !== PUT_ATOMICALLY) continue
    if (op.type === 'invoke') for (const record of askedIn(op)) asked.add(record)
    if (op.type === 'fail') failed.push(...askedIn(op))
  }
  return failed.some((record) => shown.has(record)) ? [...names, 'aborted-read'] : names
}

function outdatedRows({ rows }: Table, { replayed, placed, unplaced, follows }: Sent): readonly string[] {
  const found = new Map(rows.map(([key, ...rest]) => [key, rest]))
  return [...replayed.values()].flatMap((last) => {
    const [due, [key, dueValue]] = last
    const [value = null, offset = Infinity] = found.get(key) ?? []
    const record = String([key, value])
    if (value === dueValue || (unplaced.has(record) && offset > Number(due))) return []
    if (value === null) return 'lost-write'
    if (!placed.has(record) && !unplaced.has(record)) return []
    if (offset > Number(due)) return 'duplicate'
    return dueValue === null && !follows(record, last) ? 'deleted-key-returned' : 'lost-write'
  })
}

function standsStill(reads: readonly ClientOp[], { columns: { time, pair } }: History): boolean {
  const { next, end } = (reads.at(-1) as ClientOp).value as Table
  const same = reads.filter(({ value }) => (value as Table).next === next)
  const times = same.map(({ index }) => time[pair[index] as number] as number)
  return next < end && Math.max(...times) - Math.min(...times) >= STUCK_NS
}
