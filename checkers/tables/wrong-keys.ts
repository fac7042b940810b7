/** Finds the keys that are wrong in a table. A key is a register whose writes are ordered by their offsets. */
import type { AnomalyName } from '../../harness/core/results/anomaly-kinds.ts'
import type { TableRow } from '../../harness/core/tables.ts'
import type { SentRecord, TableRead } from './table-history.ts'

export type WrongKey = {
  readonly name: AnomalyName
  readonly key: number
  readonly read: TableRead
  /** What the table has for the key. It is absent if the table lacks the key. */
  readonly row?: TableRow | undefined
  /** The record that the row claims to be. */
  readonly shown?: SentRecord | undefined
  /** The acknowledged record that the table should have. */
  readonly due?: SentRecord | undefined
  /** Another replica's table, which has something else for the key. */
  readonly other?: TableRead | undefined
}

export class SentRecords {
  readonly #byValue = new Map<number, SentRecord>()
  /** The acknowledged record with the highest offset, for each key. */
  readonly #last = new Map<number, SentRecord>()
  /** A tombstone whose offset is unknown may have come after any other record of its key. */
  readonly #mayBeDeleted = new Set<number>()

  constructor(sent: readonly SentRecord[]) {
    for (const record of sent) {
      const { key, value, outcome, offset } = record
      if (value !== null) this.#byValue.set(value, record)
      if (offset === undefined && outcome !== 'fail' && value === null) this.#mayBeDeleted.add(key)
      if (offset !== undefined && offset >= (this.#last.get(key)?.offset ?? 0)) this.#last.set(key, record)
    }
  }

  /** Returns the rows that no table may have at any time. */
  forbiddenIn(read: TableRead): readonly WrongKey[] {
    return read.rows.flatMap((row): WrongKey[] => {
      const [key, value] = row
      const shown = this.#byValue.get(value)
      if (shown?.key !== key || shown.invocation > read.completion) return [{ name: 'garbage-read', key, read, row }]
      return shown.outcome === 'fail' ? [{ name: 'aborted-read', key, read, row, shown }] : []
    })
  }

  /** Returns the keys that lack their last record, in a table that reaches the end of the log. */
  outdatedIn(read: TableRead): readonly WrongKey[] {
    const rows = rowsByKey(read)
    return [...this.#last].flatMap(([key, due]): WrongKey[] => {
      const row = rows.get(key)
      const shown = row && this.#byValue.get(row[1])
      const name = row === undefined ? this.#ofMissing(due) : ofPresent(row, shown, due)
      return name === undefined ? [] : [{ name, key, read, row, shown, due }]
    })
  }

  #ofMissing({ key, value }: SentRecord): AnomalyName | undefined {
    return value === null || this.#mayBeDeleted.has(key) ? undefined : 'lost-write'
  }
}

function ofPresent([key, , offset]: TableRow, shown: SentRecord | undefined, due: SentRecord): AnomalyName | undefined {
  if (shown === due || shown?.key !== key || shown.outcome === 'fail') return undefined
  // If the value was sent after the tombstone, the log has lost that tombstone and reused its offsets, but no deleted value has returned.
  const wasDeleted = due.value === null && shown.invocation < due.completion
  if (offset <= (due.offset as number)) return wasDeleted ? 'deleted-key-returned' : 'lost-write'
  // A producer that retries without idempotence may store an acknowledged record once more, behind a newer one.
  return shown.offset === undefined ? undefined : 'duplicate'
}

/** Returns the keys on which two tables disagree, if both have read the log equally far. */
export function differencesOf(read: TableRead, other: TableRead): readonly WrongKey[] {
  if (read.next !== other.next) return []
  const rows = rowsByKey(read)
  const others = rowsByKey(other)
  return [...new Set([...rows.keys(), ...others.keys()])]
    .filter((key) => rows.get(key)?.[1] !== others.get(key)?.[1])
    .map((key) => ({ name: 'states-differ', key, read, row: rows.get(key), other }))
}

function rowsByKey({ rows }: TableRead): ReadonlyMap<number, TableRow> {
  return new Map(rows.map((row) => [row[0], row]))
}
