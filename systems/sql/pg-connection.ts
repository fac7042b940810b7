/** Connects over PostgreSQL's protocol with the library pg. */

import { Socket } from 'node:net'
import type { ServerAddress } from '../../harness/core/server-address.ts'
import { ServerError, type SqlConnection } from './connection.ts'

/** The data needed to log in. `options` holds session parameters in the form `-c name=value`. */
type Login = ServerAddress & { readonly user: string; readonly database: string; readonly options: string }

/**
 * pg takes each field that is absent or empty from PGPASSWORD, PGSSLMODE and similar variables, which the user has set
 * for other servers (lib/connection-parameters.js).
 */
const NOT_FROM_ENVIRONMENT = {
  password: 'none',
  ssl: false,
  sslnegotiation: 'postgres',
  client_encoding: 'utf8',
  application_name: 'ordeal',
} as const

export function pgConnection(login: Login): SqlConnection {
  const socket = new Socket()
  const connecting = import('pg').then(async ({ Client }) => {
    if (socket.destroyed) throw new Error('the connection is closed')
    const client = new Client({ ...login, ...NOT_FROM_ENVIRONMENT, stream: () => socket })
    // pg has no value that overrides PGREPLICATION without being sent to the server, which may not know the parameter.
    delete (client as unknown as { connectionParameters: { replication?: string } }).connectionParameters.replication
    client.on('error', () => {}) // The error is ignored here because the next query reports it.
    await client.connect()
    return client
  })
  connecting.catch(() => {}) // A failure to connect is also reported by the next query.
  return {
    async send(sql) {
      try {
        return [await (await connecting).query(sql)].flat().map(({ rows }) => rows)
      } catch (error) {
        const { DatabaseError } = await import('pg')
        throw error instanceof DatabaseError ? new ServerError(error.code ?? 'XX000', error.message) : error
      }
    },
    destroy: () => void socket.destroy(),
  }
}
