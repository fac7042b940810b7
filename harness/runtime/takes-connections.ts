/** Checks whether a server accepts TCP connections, which is all that can be observed without its client. */
import { connect } from 'node:net'
import type { ServerAddress } from '../core/server-address.ts'

/** Resolves if the server accepts a connection in time, and otherwise rejects with the reason. */
export function takesConnections({ host, port }: ServerAddress, deadlineMs: number): Promise<void> {
  return new Promise((done, reject) => {
    const socket = connect({ host, port, timeout: deadlineMs })
    const end = (error?: Error) => {
      socket.destroy()
      if (error === undefined) done()
      else reject(error)
    }
    socket.on('connect', () => end())
    socket.on('error', end)
    socket.on('timeout', () => end(new Error(`port ${port} did not answer within ${deadlineMs} ms`)))
  })
}
