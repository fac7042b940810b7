/** Connects to MariaDB with the library mysql2. Each message to the server holds one statement. */

import { connect } from 'node:net'
import { messageOf } from '../../harness/core/errors.ts'
import type { ServerAddress } from '../../harness/core/server-address.ts'
import { type Rows, ServerError, type SqlConnection } from '../sql/connection.ts'

export function mariadbConnection(endpoint: ServerAddress): SqlConnection {
  const closing = new AbortController()
  const connecting = import('mysql2/promise').then(async ({ createConnection }) => {
    closing.signal.throwIfAborted()
    const stream = connect({ ...endpoint, noDelay: true, signal: closing.signal })
    const connection = await createConnection({ stream, user: 'ordeal', database: 'ordeal' })
    connection.on('error', () => {}) // The error is ignored here because the next query reports it.
    return connection
  })
  connecting.catch(() => {}) // A failure to connect is also reported by the next query.
  return {
    async send(sql) {
      try {
        const [rows] = await (await connecting).query(sql)
        return [Array.isArray(rows) ? (rows as unknown as Rows) : []]
      } catch (error) {
        const { sqlState } = error as { sqlState?: string }
        throw sqlState ? new ServerError(sqlState, messageOf(error)) : error
      }
    },
    destroy: () => closing.abort(),
  }
}
