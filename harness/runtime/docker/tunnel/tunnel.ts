/**
 * Carries connections between this machine and the nodes, through the relay. Everything here listens on loopback only.
 *
 *     client in this process, or a proxy     -> route-table.ts -> one shared port -+-> engine's API -> relay -> node
 *     peer proxy                             <- `expose` <-------------------------+
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { constants } from 'node:os'
import type { PeerTunnel } from '../../../contracts/peer-proxy.ts'
import { LOOPBACK, type ServerAddress } from '../../../core/server-address.ts'
import { LoopbackProxies } from '../../proxies/loopback-proxies.ts'
import { addRoute, type Route, type RouteProbe } from '../../route-table.ts'
import type { Channel } from './channel.ts'
import type { Relay } from './relay.ts'

/** Linux gives up a connection attempt after this time. */
const CONNECT_MS = 127_000
const ACCEPT_MS = 1_000

export class Tunnel implements Route, PeerTunnel {
  readonly port: number
  readonly #relay: Relay
  readonly #address: string
  readonly #server: Server
  readonly #nodeAddresses: () => readonly string[]
  /** Every address that a node has had. A client may still use an old one, which must not lead anywhere else. */
  readonly #known = new Set<string>()
  /** The open connections to nodes that wait for their local socket to reach the tunnel's listener, keyed by its source port. */
  readonly #expected = new Map<number | undefined, Channel>()
  readonly #proxies = new Map<string, Promise<LoopbackProxies>>()
  readonly #removeRoute: () => void

  private constructor(relay: Relay, address: string, server: Server, nodeAddresses: () => readonly string[]) {
    this.#relay = relay
    this.#address = address
    this.#server = server
    this.#nodeAddresses = nodeAddresses
    this.port = (server.address() as AddressInfo).port
    server.on('connection', (socket) => this.#pair(socket))
    server.on('error', (error) => relay.fail(error.message))
    this.#removeRoute = addRoute(this)
  }

  /** Diverts connections to the nodes' addresses until `close`. `address` is the relay's own in the nodes' network. */
  static async open(relay: Relay, address: string, nodeAddresses: () => readonly string[]): Promise<Tunnel> {
    const server = createServer({ allowHalfOpen: true }).unref()
    await once(server.listen(0, LOOPBACK), 'listening')
    return new Tunnel(relay, address, server, nodeAddresses)
  }

  covers(host: string): boolean {
    for (const address of this.#nodeAddresses()) if (address !== '') this.#known.add(address)
    return this.#known.has(host)
  }

  connect(socket: Socket, target: ServerAddress, proceed: (error?: Error) => void): void {
    const channel = this.#relay.connect(target)
    const giveUp = () => channel.destroy()
    socket.once('close', giveUp).once('connect', () => socket.off('close', giveUp))
    // The timer also keeps this process from exiting, as a pending TCP connect would.
    const timer = setTimeout(() => socket.destroy(connectError('ETIMEDOUT', target)), CONNECT_MS)
    void channel.failure.then((code) => {
      clearTimeout(timer)
      if (code !== undefined) {
        channel.destroy()
        return proceed(connectError(code, target))
      }
      proceed()
      this.#expect(socket, channel)
    })
  }

  probe(target: ServerAddress): RouteProbe {
    return this.#relay.probe(target)
  }

  async entrance(target: ServerAddress): Promise<ServerAddress> {
    const key = `${target.host}:${target.port}`
    const proxy = this.#proxies.get(key) ?? LoopbackProxies.open([target])
    this.#proxies.set(key, proxy)
    return (await proxy).currentAddress(0)
  }

  async expose(ports: { readonly [sender: string]: number }): Promise<ServerAddress> {
    const port = await this.#relay.listen((channel, sender) => {
      const port = ports[sender]
      if (port === undefined) channel.destroy()
      else channel.join(connect({ host: LOOPBACK, port, allowHalfOpen: true }))
    })
    return { host: this.#address, port }
  }

  async close(): Promise<void> {
    this.#relay.close()
    this.#removeRoute()
    this.#server.close()
    for (const proxy of await Promise.allSettled(this.#proxies.values()))
      if (proxy.status === 'fulfilled') proxy.value.close()
  }

  #expect(socket: Socket, channel: Channel): void {
    const { localPort } = socket
    const isExpected = () => this.#expected.get(localPort) === channel
    this.#expected.set(localPort, channel)
    channel.once('close', () => isExpected() && this.#expected.delete(localPort))
    // A connection that is reset before it is accepted has no port any more, so it is never paired.
    socket.once('close', () => {
      if (isExpected()) setTimeout(() => isExpected() && channel.destroy(), ACCEPT_MS).unref()
    })
  }

  /** Joins an incoming socket to its node's connection. Sockets unknown to `connect` are closed, so other processes cannot get in. */
  #pair(socket: Socket): void {
    const channel = socket.remoteAddress === LOOPBACK ? this.#expected.get(socket.remotePort) : undefined
    if (channel === undefined) return void socket.destroy()
    this.#expected.delete(socket.remotePort)
    channel.join(socket)
  }
}

/** Returns the error that Node gives for a failed connection, since client libraries tell outcomes apart by it. */
function connectError(code: string, { host, port }: ServerAddress): Error {
  const errno = -(constants.errno[code as keyof typeof constants.errno] ?? 0)
  const error = new Error(`connect ${code} ${host}:${port}`)
  return Object.assign(error, { errno, code, syscall: 'connect', address: host, port })
}
