import { describe, expect, it } from 'vitest'
import { accessNamed } from '../../../systems/postgres/access.ts'
import { CREATE_GATE } from '../../../systems/postgres/holding.ts'
import { byIndex } from '../../../systems/sql/access.ts'
import { sqlClient } from '../../../systems/sql/client.ts'
import { type Rows, ServerError } from '../../../systems/sql/connection.ts'
import { CREATE_TABLES, ON_CONFLICT, select } from '../../../systems/sql/tables.ts'
import { type SqlTxnOptions, transaction } from '../../../systems/sql/transaction.ts'

const REQUEST = {
  f: 'transaction',
  value: [
    ['r', 1, null],
    ['append', 2, 7],
  ],
}

/**
 * Opens a client on a fake server that calls `trouble` for every message that contains `word`. `sent` records the first
 * word of each message.
 */
function session(word: string, trouble: () => Promise<readonly Rows[]>, options: Partial<SqlTxnOptions> = {}) {
  const sent: string[] = []
  const connection = {
    async send(sql: string) {
      sent.push(sql.replace(/ .*/, ''))
      return sql.includes(word) ? trouble() : [[{ val: ',3,4' }]]
    },
    destroy: () => void sent.push('closed'),
  }
  const perform = transaction({ begin: 'BEGIN', access: byIndex('primary-key', ON_CONFLICT), ...options })
  return { sent, client: sqlClient(() => connection, perform) }
}

describe('a SQL client', () => {
  it.each([
    ['INSERT', '57P01', false, 'fail'],
    ['INSERT', 'lost', false, 'fail'],
    ['COMMIT', '40001', false, 'fail'],
    ['COMMIT', '40003', false, 'info'],
    ['COMMIT', '57P01', false, 'info'],
    ['COMMIT', 'lost', false, 'info'],
    ['SELECT 1', 'lost', true, 'fail'],
    ['INSERT', '40P01', true, 'fail'],
    ['INSERT', 'lost', true, 'info'],
  ])('classifies an error at %s with the code %s (batch: %s) as %s', async (word, code, isBatch, type) => {
    const error = code === 'lost' ? new Error(code) : new ServerError(code, '')
    const { client, sent } = session(word, () => Promise.reject(error), { isBatch })
    expect(await client.invoke(REQUEST, 60_000)).toMatchObject({ type, value: REQUEST.value })
    expect(sent.at(-1)).toBe(code === 'lost' ? 'closed' : 'ROLLBACK')
  })

  it('never sends COMMIT after it has reported a failure at the deadline', async () => {
    let answer = (_: readonly Rows[]) => {}
    const { client, sent } = session(
      'INSERT',
      () =>
        new Promise((resolve) => {
          answer = resolve
        }),
    )
    expect(await client.invoke(REQUEST, 5)).toMatchObject({ type: 'fail', error: { code: 'NO_ANSWER' } })
    answer([[]])
    await new Promise(setImmediate)
    expect(sent.slice(-2)).toEqual(['INSERT', 'closed'])
  })

  it('pauses a held transaction before its first write, and still gives each read its own rows', async () => {
    const { client, sent } = session('WAIT', async () => [[]], { hold: 'WAIT' })
    const { value } = await client.invoke(REQUEST, 60_000)
    expect(value).toEqual([
      ['r', 1, [3, 4]],
      ['append', 2, 7],
    ])
    expect(sent.slice(1)).toEqual(['BEGIN', 'SELECT', 'WAIT', 'INSERT', 'COMMIT'])
  })
})

it("every table has ordeal's prefix, so that a run never uses a table of the user in an attached database", () => {
  const statements = [...CREATE_TABLES, ...CREATE_GATE, select(4), accessNamed('whole-table').query(['r', 4, null]).sql]
  for (const sql of statements) expect(sql).toMatch(/(EXISTS|FROM) ordeal_/)
})
