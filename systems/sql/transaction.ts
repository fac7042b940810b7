/** Runs the statements of a workload as one SQL transaction. */
import type { Statement } from '../../harness/core/isolation.ts'
import type { AccessPath, SqlQuery } from './access.ts'
import type { Perform, SqlSession } from './client.ts'
import type { Rows } from './connection.ts'
import { parseValue } from './tables.ts'

export type SqlTxnOptions = {
  readonly begin: string
  readonly access: AccessPath
  /** If this is true, the whole transaction is sent in one message. */
  readonly isBatch?: boolean
  /** The SQL for a pause. A transaction that begins with a read runs it before its first write. */
  readonly hold?: string | undefined
}

/** Returns the BEGIN statement for a value of the setting `isolation`, such as 'repeatable-read'. */
export function beginAt(isolation: string): string {
  return `BEGIN ISOLATION LEVEL ${isolation.replace('-', ' ').toUpperCase()}`
}

export function transaction({ begin, access, isBatch = false, hold }: SqlTxnOptions): Perform {
  return async ({ value }, session) => {
    const statements = value as readonly Statement[]
    await access.prepare?.(statements, session.send)
    const queries = statements.map((statement) => access.query(statement))
    const texts = queries.map(({ sql }) => sql)
    const firstWrite = statements.findIndex(([f]) => f !== 'r')
    const isHeld = hold !== undefined && firstWrite > 0
    if (isHeld) texts.splice(firstWrite, 0, hold)
    const [, ...results] = await (isBatch ? atOnce : oneByOne)([begin, ...texts], session)
    if (isHeld) results.splice(firstWrite, 1)
    return statements.map((statement, at) => {
      const text = (queries[at] as SqlQuery).text(results[at] as Rows)
      return statement[0] === 'r' ? ['r', statement[1], parseValue(text)] : statement
    })
  }
}

function atOnce(texts: readonly string[], { commit }: SqlSession): Promise<readonly Rows[]> {
  return commit([...texts, 'COMMIT'].join('; '))
}

/**
 * Sends the statements one by one and stops at the first error. COMMIT must never follow an error, because PostgreSQL
 * would then roll back without reporting it.
 */
async function oneByOne(texts: readonly string[], { send, commit }: SqlSession): Promise<readonly Rows[]> {
  const results: Rows[] = []
  for (const sql of texts) results.push(...(await send(sql)))
  await commit('COMMIT')
  return results
}
