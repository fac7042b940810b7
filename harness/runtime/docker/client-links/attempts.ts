/**
 * Opens probe connections from the host to a node, to measure what client traffic reaches it. An attempt is a new
 * connection, and a witness is a connection that was opened before the fault.
 */
import { connect, type Socket } from 'node:net'

/**
 * The results of a connection attempt:
 * - connected: the node accepted the connection.
 * - refused: nothing listens on the port, but packets passed in both directions.
 * - silent: no reply arrived in time.
 */
export type ConnectResult = 'connected' | 'refused' | 'silent'

export type Address = { readonly address: string; readonly port: number }

export async function attempt(to: Address, withinMs: number): Promise<ConnectResult> {
  const { end, socket } = await open(to, withinMs)
  // Close an established connection with a TCP reset, and destroy one that is still connecting. Node would delay the
  // reset until it connects, which may be after the fault.
  if (end === 'connected') socket.resetAndDestroy()
  else socket.destroy()
  return end
}

/** An idle connection that is opened before a fault and stands in for the clients' existing connections. */
export class IdleConnection {
  readonly #socket: Socket
  #isReset = false

  private constructor(socket: Socket) {
    this.#socket = socket
    socket.unref() // Let an aborted run exit even while this socket is open.
    socket.on('error', (error: NodeJS.ErrnoException) => {
      this.#isReset ||= error.code === 'ECONNRESET' || error.code === 'EPIPE'
    })
  }

  /** Opens the connection, or returns undefined if the node does not accept it. */
  static async open(to: Address, withinMs: number): Promise<IdleConnection | undefined> {
    const { end, socket } = await open(to, withinMs)
    if (end === 'connected') return new IdleConnection(socket)
    socket.destroy()
    return undefined
  }

  /** True if the other side has reset the connection. */
  get isReset(): boolean {
    return this.#isReset
  }

  /** Sends one byte. The caller observes the effect through packet counters or `isReset`. */
  sendByte(): void {
    if (!this.#socket.destroyed) this.#socket.write('\n')
  }

  close(): void {
    this.#socket.resetAndDestroy()
  }
}

function open(
  { address, port }: Address,
  withinMs: number,
): Promise<{ readonly end: ConnectResult; readonly socket: Socket }> {
  return new Promise((resolve) => {
    const socket = connect({ host: address, port })
    const timer = setTimeout(() => done('silent'), withinMs)
    const done = (end: ConnectResult) => {
      clearTimeout(timer)
      resolve({ end, socket })
    }
    socket.on('connect', () => done('connected'))
    // Errors after the attempt has ended are ignored here. A Witness handles them itself.
    socket.on('error', (error: NodeJS.ErrnoException) => done(error.code === 'ECONNREFUSED' ? 'refused' : 'silent'))
  })
}
