/** Builds the life line of a key in a compacted log: its last records, and what each replica has for it. */
import type { History } from '../../harness/core/history/history.ts'
import {
  type KeyedRecord,
  type PlacedRecord,
  PUT,
  PUT_ATOMICALLY,
  READ_TABLE,
  type Table,
  type TableTransaction,
} from '../../harness/core/tables.ts'
import { UNREADABLE } from '../../harness/core/unreadable.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { counted } from '../format.ts'
import type { LifeLine, LifeStep } from './life-line.ts'
import { type LifeOperation, named, operationsNamed, outcomeText, whoOf } from './operation.ts'
import { latestWrites, stateStep, writeStep } from './state-steps.ts'

/** `witness` has the invocations of the anomaly's operations. */
export function tableKeyLine(history: History, anomaly: Anomaly, witness: ReadonlySet<number>): LifeLine | undefined {
  const { tableKey: key, key: log = '' } = anomaly
  if (key === undefined || key === UNREADABLE) return undefined
  const writes: LifeStep[] = []
  const reads: LifeStep[] = []
  for (const operation of operationsNamed(history, [PUT, PUT_ATOMICALLY, READ_TABLE])) {
    if (operation.f !== READ_TABLE) writes.push(...writeSteps(operation, key))
    else if (witness.has(operation.invocation)) reads.push(stateStep(operation, anomaly, stateText(operation, key)))
  }
  const { kept, left } = latestWrites(writes, witness)
  return {
    subject: `key ${key}`,
    place: `log ${named(log)}`,
    steps: [...kept, ...reads],
    ...(left.length > 0 && { left: `and ${counted(left.length, 'more record')} of this key` }),
  }
}

function writeSteps(write: LifeOperation, key: number): readonly LifeStep[] {
  const { f, asked, outcome } = write
  const records = f === PUT ? [asked as KeyedRecord] : (asked as TableTransaction).records
  const stored = (f === PUT ? [write.value] : write.value) as readonly PlacedRecord[]
  return records.flatMap(([written, value], i) => {
    if (written !== key) return []
    const offset = outcome === 'ok' ? stored[i]?.[0] : null
    const what = `${value === null ? 'deleted' : `set to ${value}`}${f === PUT ? '' : ' in a transaction'}`
    const done = `${f === PUT ? 'acknowledged' : 'committed'}${offset === null ? '' : ` at offset ${offset}`}`
    return writeStep(write, `${what} by ${whoOf(write)}, ${outcomeText(write, done)}`)
  })
}

function stateText({ value }: LifeOperation, key: number): string {
  const { replica, rows, next, end } = value as Table
  const row = rows.find(([each]) => each === key)
  const found =
    row === undefined ? 'no value' : `${row[1] === UNREADABLE ? 'unreadable bytes' : row[1]}, from offset ${row[2]}`
  return `${named(replica)} has ${found}${next < end ? `, but serves only up to offset ${next} of ${end}` : ''}`
}
