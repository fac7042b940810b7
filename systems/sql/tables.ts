/**
 * Defines how keys are stored in SQL tables. Each key is a row, whose `id` and secondary key `sk` both hold the key's
 * number. `val` holds a number as text, or a list with a comma before each element.
 */
import type { Statement } from '../../harness/core/isolation.ts'
import type { Rows } from './connection.ts'

/** The prefix keeps a run out of the user's own tables in an attached database. Runs share these tables, but no keys. */
export const TABLES = ['ordeal_t0', 'ordeal_t1', 'ordeal_t2']

/** The column `val` is wide enough for a workload's longest list, which has 256 elements. */
export const COLUMNS = '(id bigint PRIMARY KEY, sk bigint NOT NULL, val varchar(1500))'

export const CREATE_TABLES: readonly string[] = TABLES.flatMap((table) => [
  `CREATE TABLE IF NOT EXISTS ${table} ${COLUMNS}`,
  `CREATE INDEX IF NOT EXISTS ${table}_sk ON ${table} (sk)`,
])

export const READ_TABLES: readonly string[] = TABLES.map((table) => `SELECT val FROM ${table} WHERE id = 0`)

export const ON_CONFLICT = 'ON CONFLICT (id) DO UPDATE SET'

export function tableOf(key: number): string {
  return TABLES[Math.abs(key) % TABLES.length] as string
}

export function select(key: number, column: 'id' | 'sk' = 'id'): string {
  return `SELECT val FROM ${tableOf(key)} WHERE ${column} = ${key}`
}

/**
 * Returns the SQL for a write statement. `onConflict` is the SQL dialect's clause between the inserted row and the
 * assignment.
 */
export function upsert(table: string, [f, key, value]: Statement, onConflict: string): string {
  const first = f === 'append' ? `',${value}'` : `'${value}'`
  const sum = `CAST(CAST(coalesce(${table}.val, '0') AS decimal(20)) + ${value} AS varchar(21))`
  const changed = f === 'append' ? `concat(${table}.val, ${first})` : sum
  return `INSERT INTO ${table} VALUES (${key}, ${key}, ${first}) ${onConflict} val = ${f === 'w' ? first : changed}`
}

/**
 * Concatenates the values of all rows. Duplicate rows for one key thus give a value that nobody wrote, which the
 * checker reports.
 */
export function textOf(rows: Rows): string {
  return rows.map(({ val }) => val).join('')
}

export function parseValue(text: string): null | number | readonly number[] {
  if (text === '') return null
  return text.startsWith(',') ? text.slice(1).split(',').map(Number) : Number(text)
}
