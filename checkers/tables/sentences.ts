/** Words what is wrong with a key of a table. */
import { listed } from '../../harness/core/listed.ts'
import type { TableRow } from '../../harness/core/tables.ts'
import { UNREADABLE } from '../../harness/core/unreadable.ts'
import type { FinalReads, TableRead } from './table-history.ts'
import type { WrongKey } from './wrong-keys.ts'

/** `count` is the number of keys with this anomaly. */
export function sentenceOf(wrong: WrongKey, count: number, finals: readonly FinalReads[]): string {
  const more = count > 1 ? [`${count} keys have this anomaly`] : []
  return [whatIsWrong(wrong), ...otherReplicas(wrong, finals), ...more].join('. ')
}

function whatIsWrong({ name, key, read, row, shown, due, other }: WrongKey): string {
  if (key === UNREADABLE) return `${read.replica} has a record at offset ${row?.[2]} whose key no client can have sent`
  const state = `${read.replica} has ${valueText(row)} for key ${key}`
  if (name === 'garbage-read') return `${state}, which nobody had written to that key`
  if (name === 'aborted-read')
    return `${state}, although ${shown?.isTransactional ? 'its transaction was never committed' : 'that write had failed'}`
  if (other !== undefined) return `${state}, but ${other.replica} has ${valueText(rowOf(other, key))}`
  const record = due?.value === null ? 'a tombstone' : `the value ${due?.value}`
  const acknowledged = `${record} was acknowledged at offset ${due?.offset}`
  if (name !== 'duplicate') return `${state}, although ${acknowledged}`
  return `${state}. That value was acknowledged at offset ${shown?.offset}, and ${acknowledged}`
}

function otherReplicas({ key, read, row, other }: WrongKey, finals: readonly FinalReads[]): readonly string[] {
  const tables = finals.flatMap(({ settled }) => (settled && settled.replica !== read.replica ? settled : []))
  const byValue = Map.groupBy(other ? [] : tables, (table) => valueText(rowOf(table, key)))
  return [...byValue].map(([text, same]) => {
    const have = `${listed(same.map(({ replica }) => replica))} ${same.length === 1 ? 'has' : 'have'}`
    return `At the end, ${have} ${text === valueText(row) ? 'the same' : text}`
  })
}

function rowOf({ rows }: TableRead, key: number): TableRow | undefined {
  return rows.find(([each]) => each === key)
}

function valueText(row: TableRow | undefined): string {
  if (row === undefined) return 'no value'
  return `${row[1] === UNREADABLE ? 'unreadable bytes' : `the value ${row[1]}`} (offset ${row[2]})`
}
