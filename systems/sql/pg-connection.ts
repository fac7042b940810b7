/** Connects over PostgreSQL's protocol with the library pg. */
import { Socket } from 'node:net'
import { type Connection, type Endpoint, ServerError } from './connection.ts'

/** The data needed to log in. `options` holds session parameters in the form `-c name=value`. */
type Login = Endpoint & { readonly user: string; readonly database: string; readonly options: string }

export function pgConnection(login: Login): Connection {
  const socket = new Socket()
  const connecting = import('pg').then(async ({ Client }) => {
    if (socket.destroyed) throw new Error('the connection is closed')
    // Every field is set explicitly, because pg would otherwise read the user's own values from PGPASSWORD and similar
    // variables.
    const client = new Client({ ...login, password: 'none', ssl: false, stream: () => socket })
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
