/**
 * Implements a session with one SQL server, which enforces deadlines and classifies errors as `fail` or `info`. It uses
 * one connection and replaces it if it breaks.
 */
import type { AsyncClient, ClientRequest, Completion } from '../../harness/contracts/client.ts'
import { messageOf } from '../../harness/core/errors.ts'
import type { Json } from '../../harness/core/json.ts'
import { type Connect, type SendSql, ServerError, type SqlConnection } from './connection.ts'
import { isRolledBack } from './outcomes.ts'

/**
 * Both functions send SQL and reject after the deadline. SQL that can commit the operation's writes must go through
 * `commit`, because an error after it may mean `info`.
 */
export type SqlSession = { readonly send: SendSql; readonly commit: SendSql }

/** Performs an operation and resolves with the value for its `ok` completion. */
export type Perform = (request: ClientRequest, session: SqlSession) => Promise<Json>

export function sqlClient(connect: Connect, perform: Perform): AsyncClient {
  let connection: SqlConnection | undefined
  const disconnect = () => {
    connection?.destroy()
    connection = undefined
  }
  return {
    async invoke(request, deadlineMs): Promise<Completion> {
      const isNew = connection === undefined
      connection ??= connect()
      const { send, cancel } = withDeadline(connection, deadlineMs)
      let mayCommit = false
      const commit: SendSql = (sql) => {
        mayCommit = true
        return send(sql)
      }
      try {
        // A new connection is tested first, so that a failure to connect always comes before COMMIT and is definite.
        if (isNew) await send('SELECT 1')
        return { type: 'ok', value: await perform(request, { send, commit }) }
      } catch (error) {
        if (error instanceof ServerError) await send('ROLLBACK').catch(disconnect)
        else disconnect()
        const { code = 'CONNECTION_LOST' } = error as { code?: string }
        const type = mayCommit && !isRolledBack(error) ? 'info' : 'fail'
        return { type, value: request.value, error: { code, message: messageOf(error) } }
      } finally {
        cancel()
      }
    },
    close: async () => disconnect(),
  }
}

/** Runs statements on a separate connection, and resolves with the first value that the last statement returns. */
export async function ask(connect: Connect, statements: readonly string[], deadlineMs: number): Promise<string | null> {
  const connection = connect()
  const { send, cancel } = withDeadline(connection, deadlineMs)
  try {
    let value: string | null = null
    for (const sql of statements) value = (await send(sql))[0]?.[0]?.val ?? null
    return value
  } finally {
    cancel()
    connection.destroy()
  }
}

function withDeadline(connection: SqlConnection, deadlineMs: number): { readonly send: SendSql; cancel(): void } {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    const message = `no answer within ${deadlineMs} ms`
    timer = setTimeout(() => reject(Object.assign(new Error(message), { code: 'NO_ANSWER' })), deadlineMs)
  })
  return { send: (sql) => Promise.race([late, connection.send(sql)]), cancel: () => clearTimeout(timer) }
}
