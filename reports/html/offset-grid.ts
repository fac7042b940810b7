/**
 * Builds a grid of what the operations on a log reported about the offsets around an anomaly. It has a row for each
 * offset and a column for each operation, with the witness's operations first. Cells are marked if two operations
 * disagree or if one value appears at two offsets. The grid's size is bounded. It depends only on the shape of the log
 * workload's values (harness/workloads/log-schema.ts).
 */
import { type History, NO_PAIR } from '../../harness/core/history/history.ts'
import type { ClientOp } from '../../harness/core/history/op.ts'
import { isInvocation, keyNumber, type OperationView, operationView } from '../operation-view.ts'

const MOST_COLUMNS = 12
const MOST_WITNESSES = 8
const MOST_ROWS = 24
/** This many offsets are shown on each side of an offset of interest. */
const AROUND = 2

/**
 * The value that an operation reported at an offset. The text is `PASSED` if a poll went past the offset without
 * returning a record.
 */
export type GridCell = { readonly text: string; readonly mark?: 'differs' | 'twice' }

export type GridColumn = { readonly operation: OperationView; readonly number?: number }

export type OffsetGrid = {
  readonly columns: readonly GridColumn[]
  /** The rows in ascending order of offset. `folded` means that offsets directly before the row are omitted. */
  readonly rows: readonly {
    readonly offset: number
    readonly folded: boolean
    readonly cells: readonly (GridCell | undefined)[]
  }[]
}

export const PASSED = '–'

type Reported = { readonly from: number; readonly next: number; readonly at: ReadonlyMap<number, number> }

/**
 * Returns undefined if no operation of the witness reports a log offset. `witness` must be in the order in which its
 * operations are numbered.
 */
export function offsetGrid(
  history: History,
  key: string | undefined,
  witness: readonly OperationView[],
): OffsetGrid | undefined {
  const own = witness.flatMap((operation, i) => {
    const reported = reportedBy(history, operation.index)
    return reported === undefined ? [] : [{ operation, number: i + 1, reported }]
  })
  if (own.length === 0) return undefined
  const shown = own.slice(0, MOST_WITNESSES)
  const centres = centresOf(shown.map(({ reported }) => reported))
  const known = new Set(witness.map(({ index }) => index))
  const beside = besideOf(history, key, centres, known, shown[0]?.operation.index ?? 0).slice(
    0,
    MOST_COLUMNS - shown.length,
  )
  const columns = [...shown, ...beside]
  return {
    columns: columns.map(({ reported: _, ...column }) => column),
    rows: rowsOf(
      centres,
      columns.map(({ reported }) => reported),
    ),
  }
}

/** Returns the offsets and values that an ok send or poll reported, or undefined for any other operation. */
function reportedBy(history: History, invocation: number): Reported | undefined {
  const pair = history.columns.pair[invocation] as number
  if (pair === NO_PAIR) return undefined
  const { type, f, value } = history.op(pair) as ClientOp
  if (type !== 'ok') return undefined
  if (f === 'send' && Array.isArray(value)) {
    const [offset, sent] = value as readonly unknown[]
    if (!isNumber(offset) || !isNumber(sent)) return undefined
    return { from: offset, next: offset + 1, at: new Map([[offset, sent]]) }
  }
  const { from, next, records } = (f === 'poll' && value !== null ? value : {}) as { [name: string]: unknown }
  if (!isNumber(from) || !isNumber(next) || !Array.isArray(records)) return undefined
  const pairs = (records as readonly unknown[]).filter(
    (each): each is [number, number] => Array.isArray(each) && each.every(isNumber),
  )
  return { from, next, at: new Map(pairs) }
}

function isNumber(value: unknown): value is number {
  return typeof value === 'number'
}

/**
 * Returns the offsets of interest: those at which the witness's operations disagree, and those that hold the same value
 * as another offset. If there are none, it returns the first and last offset of each operation.
 */
function centresOf(reported: readonly Reported[]): readonly number[] {
  const odd = new Set<number>()
  for (const one of reported) {
    for (const other of reported) {
      if (one === other) continue
      const small = one.at.size <= other.at.size ? one : other
      const large = small === one ? other : one
      for (const [offset, value] of small.at) {
        if (covers(large, offset) && large.at.get(offset) !== value) odd.add(offset)
        if (small.at.size === 1)
          for (const [at, same] of large.at) if (same === value && at !== offset) odd.add(offset).add(at)
      }
    }
  }
  if (odd.size === 0) for (const { from, next } of reported) odd.add(from).add(Math.max(from, next - 1))
  return [...odd].sort((a, b) => a - b)
}

function covers({ from, next }: Reported, offset: number): boolean {
  return from <= offset && offset < next
}

/**
 * Finds other operations on the log that cover one of the offsets in `centres`. It keeps those nearest to the witness,
 * and returns them in history order.
 */
function besideOf(
  history: History,
  key: string | undefined,
  centres: readonly number[],
  known: ReadonlySet<number>,
  near: number,
) {
  const wanted = keyNumber(history, key)
  const found: number[] = []
  for (let index = 0; index < history.length; index++) {
    if (known.has(index) || !isInvocation(history, index)) continue
    if (wanted !== undefined && history.columns.key[index] !== wanted) continue
    const reported = reportedBy(history, index)
    if (reported !== undefined && centres.some((centre) => covers(reported, centre))) found.push(index)
  }
  return found
    .sort((a, b) => Math.abs(a - near) - Math.abs(b - near) || a - b)
    .slice(0, MOST_COLUMNS)
    .sort((a, b) => a - b)
    .map((index) => ({ operation: operationView(history, index), reported: reportedBy(history, index) as Reported }))
}

function rowsOf(centres: readonly number[], reported: readonly Reported[]): OffsetGrid['rows'] {
  const offsets = new Set(
    centres.flatMap((centre) => Array.from({ length: 2 * AROUND + 1 }, (_, i) => centre - AROUND + i)),
  )
  const sorted = [...offsets]
    .filter((offset) => offset >= 0 && reported.some((each) => covers(each, offset)))
    .sort((a, b) => a - b)
    .slice(0, MOST_ROWS)
  const places = new Map<number, Set<number>>()
  for (const { at } of reported)
    for (const [offset, value] of at) places.set(value, (places.get(value) ?? new Set()).add(offset))
  return sorted.map((offset, i) => {
    const texts = reported.map((each) => (covers(each, offset) ? String(each.at.get(offset) ?? PASSED) : undefined))
    const differs = new Set(texts.filter((text) => text !== undefined)).size > 1
    const cells = texts.map((text): GridCell | undefined => {
      if (text === undefined) return undefined
      if (differs) return { text, mark: 'differs' }
      return (places.get(Number(text))?.size ?? 0) > 1 ? { text, mark: 'twice' } : { text }
    })
    return { offset, folded: offset > (sorted[i - 1] ?? -1) + 1, cells }
  })
}
