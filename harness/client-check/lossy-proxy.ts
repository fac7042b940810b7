/**
 * A TCP proxy that loses and delays traffic as a network does, and counts the requests that pass through it. Every
 * fault works the same way: bytes are held back, and then either delivered late or lost with their connection. A lost
 * reply is an answer that is held and then cut. A black hole holds both directions.
 */
import { connect, createServer, type Server } from 'node:net'
import { EnvironmentError } from '../core/errors.ts'
import { type Held, LossyConnection } from './lossy-connection.ts'

/**
 * The proxy listens below the ephemeral port range (32768 and up on Linux). A client that keeps connecting to a closed
 * port in that range can end up connected to itself.
 */
const [PORT_MIN, PORT_MAX] = [20_000, 32_000]

export class LossyProxy {
  readonly #server: Server
  readonly #port: number
  #connections: LossyConnection[] = []
  #held: Held = 'nothing'
  #sends: () => void = () => {}

  private constructor(server: Server, port: number, target: { readonly host: string; readonly port: number }) {
    this.#server = server
    this.#port = port
    server.on('connection', (near) => {
      this.#connections.push(new LossyConnection(near, connect(target), this.#held, () => this.#sends()))
    })
  }

  /**
   * Opens a proxy for `target` (host and port) on a free loopback port. Throws EnvironmentError NO_PORT if no port is
   * free.
   */
  static async open(target: string): Promise<LossyProxy> {
    const colon = target.lastIndexOf(':')
    const server = createServer()
    const port = await listenOnFreePort(server)
    return new LossyProxy(server, port, { host: target.slice(0, colon), port: Number(target.slice(colon + 1)) })
  }

  /** The host and port at which clients reach the proxy. */
  get address(): string {
    return `127.0.0.1:${this.#port}`
  }

  /** Holds back the given traffic from now on, on all current and future connections. */
  hold(held: Held): void {
    this.#held = held
    for (const connection of this.#connections) connection.hold(held)
  }

  /**
   * Starts to hold back traffic once clients have sent `count` requests that contain `text`. The hold already applies
   * to the last of these requests.
   */
  holdFrom(held: Held, text: string, count: number): void {
    this.#sends = () => {
      if (this.sent(text) < count) return
      this.#sends = () => {}
      this.hold(held)
    }
  }

  /** Delivers the held bytes and stops holding. */
  release(): void {
    this.#holdNothing()
    for (const connection of this.#connections) connection.release()
  }

  /** Breaks every connection, discards the held bytes and stops holding. */
  cut(): void {
    this.#holdNothing()
    for (const connection of this.#connections) connection.cut()
  }

  /** Breaks every connection and closes the port, so that new connections are refused. */
  async refuse(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve))
    this.cut()
    await closed
  }

  /** Opens the port again after `refuse`. */
  accept(): Promise<void> {
    return listen(this.#server, this.#port)
  }

  /** Returns the number of connections accepted so far. */
  accepted(): number {
    return this.#connections.length
  }

  /** Counts the requests containing `text` that clients sent, over all connections. */
  sent(text: string): number {
    return this.#connections.reduce((sum, { sent }) => sum + sent.holding(text), 0)
  }

  /** Counts all requests that clients sent. Returns undefined if the proxy does not understand their protocol. */
  sentInAll(): number | undefined {
    const counts = this.#connections.map(({ sent }) => sent.count())
    return counts.reduce((sum, count) => (sum === undefined || count === undefined ? undefined : sum + count), 0)
  }

  /** Counts the requests containing `text` that reached the server. */
  delivered(text: string): number {
    return this.#connections.reduce((sum, { delivered }) => sum + delivered.holding(text), 0)
  }

  /** Returns the number of bytes from the server that the proxy is holding back. */
  answerBytesHeld(): number {
    return this.#connections.reduce((sum, connection) => sum + connection.answerBytesHeld(), 0)
  }

  #holdNothing(): void {
    this.#held = 'nothing'
    this.#sends = () => {}
  }

  /** Closes the port and all connections. The promise never rejects. */
  async close(): Promise<void> {
    if (this.#server.listening) await this.refuse()
    this.cut()
    this.#connections = []
  }
}

/**
 * The search for a free port starts at a different port in each process, because several processes may run on one
 * machine.
 */
let next = PORT_MIN + ((process.pid * 37) % (PORT_MAX - PORT_MIN))

async function listenOnFreePort(server: Server): Promise<number> {
  for (let tried = PORT_MIN; tried < PORT_MAX; tried++) {
    const port = next
    next = next + 1 < PORT_MAX ? next + 1 : PORT_MIN
    try {
      await listen(server, port)
      return port
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error
    }
  }
  throw new EnvironmentError('NO_PORT', `no port of ${PORT_MIN} to ${PORT_MAX} is free`, {
    hint: 'Wait for other runs to end.',
  })
}

function listen(server: Server, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject)
    server.listen(port, '127.0.0.1', () => {
      server.off('error', reject)
      resolve()
    })
  })
}
