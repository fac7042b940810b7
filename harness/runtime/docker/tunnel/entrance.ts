/**
 * A loopback port that leads to one port of a node, for programs outside this process. The kernel accepts a connection
 * before the relay can try the node. To keep a refusal a refusal, the entrance therefore probes the node, and does not
 * listen while the node refuses. A connection that slips in between two probes is reset, and none of its data is sent.
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { setTimeout as later } from 'node:timers/promises'
import { within } from '../../../contracts/within.ts'
import { LOOPBACK, type ServerAddress } from '../../../core/server-address.ts'
import type { Relay } from './relay.ts'

const PROBE_EVERY_MS = 50
/** After a probe has gone unanswered for this long, the local port mimics the hanging node: it accepts connections and sends nothing. */
const SILENCE_MS = 1_000
/** The longest time for which a client is held up while the tunnel tests whether the node accepts connections. */
const WAIT_MS = 250

export class Entrance {
  readonly #relay: Relay
  readonly #target: ServerAddress
  readonly #server = createServer({ allowHalfOpen: true }).unref()
  readonly #held: Socket[] = []
  #port = 0
  #probes = 0
  #newestAnswered = 0
  #listens = true
  #isClosed = false

  private constructor(relay: Relay, target: ServerAddress) {
    this.#relay = relay
    this.#target = target
  }

  static async open(relay: Relay, target: ServerAddress): Promise<Entrance> {
    const entrance = new Entrance(relay, target)
    await entrance.#reservePort()
    await entrance.#catchUp(SILENCE_MS)
    void entrance.#watch()
    return entrance
  }

  /** Returns the local address. If the node has just begun to listen, it first waits until the local port listens too. */
  async address(): Promise<ServerAddress> {
    if (!this.#listens) await this.#catchUp()
    return { host: LOOPBACK, port: this.#port }
  }

  close(): void {
    this.#isClosed = true
    this.#server.close()
    for (const socket of this.#held) socket.destroy()
  }

  /**
   * Takes a free port and keeps one connection to it open. The kernel then gives the port to no other socket even while
   * this server is not listening, so a client cannot end up at another server, or connected to itself.
   */
  async #reservePort(): Promise<void> {
    const server = this.#server
    await once(server.listen(0, LOOPBACK), 'listening')
    this.#port = (server.address() as AddressInfo).port
    const own = connect(this.#port, LOOPBACK)
    const [[accepted]] = await Promise.all([once(server, 'connection'), once(own, 'connect')])
    this.#held.push(own.unref(), (accepted as Socket).unref())
    for (const socket of this.#held) socket.on('error', () => {}) // These sockets only reserve the port.
    server.on('connection', (socket) => void this.#forward(socket))
    server.on('error', (error) => this.#relay.fail(error.message))
  }

  async #forward(socket: Socket): Promise<void> {
    const channel = this.#relay.connect(this.#target)
    // A client whose connection ends usually reconnects at once, and must be refused if the server has just died.
    channel.join(socket, () => this.#catchUp())
    if ((await channel.failure) === undefined) return
    await this.#catchUp()
    channel.destroy()
  }

  async #watch(): Promise<void> {
    while (!this.#isClosed && !this.#relay.lost.aborted) {
      await later(PROBE_EVERY_MS, undefined, { ref: false })
      await Promise.race([this.#probe(), later(WAIT_MS, undefined, { ref: false })])
    }
  }

  /** Probes the node, and waits a short time for the result. */
  async #catchUp(withinMs = WAIT_MS): Promise<void> {
    await within(withinMs, this.#probe(), undefined)
  }

  async #probe(): Promise<void> {
    const number = ++this.#probes
    const probe = this.#relay.probe(this.#target)
    const timer = setTimeout(() => probe.destroy(), SILENCE_MS).unref()
    const failure = await probe.failure
    // A probe that timed out means that the node hangs, not that it refuses connections.
    const shouldListen = failure === undefined || probe.destroyed
    clearTimeout(timer)
    probe.destroy()
    if (this.#isClosed || number < this.#newestAnswered) return
    this.#newestAnswered = number
    if (shouldListen === this.#listens) return
    this.#listens = shouldListen
    if (shouldListen) this.#server.listen(this.#port, LOOPBACK)
    else this.#server.close()
  }
}
