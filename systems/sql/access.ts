/**
 * Defines access paths, which translate a workload's statement into SQL. Those in this file work on every SQL system.
 */
import { explained, type SettingOption } from '../../harness/contracts/options.ts'
import type { Statement } from '../../harness/core/isolation.ts'
import type { Rows, SendSql } from './connection.ts'
import { select, tableOf, textOf, upsert } from './tables.ts'

/** The SQL for one statement. `text` extracts the stored value from the rows that it returns. */
export type SqlQuery = { readonly sql: string; text(rows: Rows): string }

/** An access path. It may keep state, so each session has its own instance. */
export type AccessPath = {
  /** Prepares the rows or tables for the statements. It runs before the transaction begins. */
  prepare?(statements: readonly Statement[], send: SendSql): Promise<void>
  query(statement: Statement): SqlQuery
}

export const ACCESS_PARTS = ['the index that reads use', ['mixed', 'both in turn']] as const

export const ACCESS = {
  ...explained(...ACCESS_PARTS),
  values: ['primary-key', 'secondary', 'mixed'],
  default: 'primary-key',
} as const satisfies SettingOption

export function byIndex(access: string, onConflict: string): AccessPath {
  let reads = 0
  return {
    query(statement) {
      const [f, key] = statement
      if (f !== 'r') return { sql: upsert(tableOf(key), statement, onConflict), text: textOf }
      const isSecondary = access === 'secondary' || (access === 'mixed' && reads++ % 2 === 1)
      return { sql: select(key, isSecondary ? 'sk' : 'id'), text: textOf }
    },
  }
}
