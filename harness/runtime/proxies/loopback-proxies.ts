/**
 * Loopback ports through which any program on this machine reaches a set of servers. Data, FINs, resets and back-pressure
 * pass both ways. If only the tunnel reaches a server, route-table.ts diverts the onward connection into it.
 */
import { setMaxListeners } from 'node:events'
import { connect, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { AddressTranslator, Advertising } from '../../contracts/advertising.ts'
import type { WatchCluster } from '../../contracts/watch.ts'
import type { ServerAddress } from '../../core/server-address.ts'
import { reset } from '../reset-socket.ts'
import { type LoopbackProxy, openProxy } from './loopback-proxy.ts'

type Options = {
  /** With this, the servers seem to advertise the addresses of these proxies. */
  readonly advertising?: Advertising | undefined
  /**
   * Makes a stream for each connection, through which the client's bytes pass. It is ended or destroyed with the connection.
   * Its event 'reply' has the server's bytes, once they are on their way to the client.
   */
  readonly requests?: ((target: ServerAddress) => Duplex) | undefined
  /** With this, a proxy learns of its server's exit even while no client is connected. */
  readonly watch?: WatchCluster | undefined
}

export class LoopbackProxies {
  /** The addresses on 127.0.0.1, in the order of the targets. */
  readonly addresses: readonly ServerAddress[]
  readonly #proxies: readonly LoopbackProxy[]
  readonly #closing: AbortController
  /** The onward socket of each connection and the function that resets both, by the client's socket. */
  readonly #open = new Map<Socket, { readonly server: Socket; abort(): void }>()
  #stalled: PromiseWithResolvers<void> | undefined

  private constructor(proxies: readonly LoopbackProxy[], closing: AbortController) {
    this.#proxies = proxies
    this.#closing = closing
    this.addresses = proxies.map(({ address }) => address)
  }

  static async open(
    targets: readonly ServerAddress[],
    { advertising, requests, watch }: Options = {},
  ): Promise<LoopbackProxies> {
    const closing = new AbortController()
    setMaxListeners(0, closing.signal)
    const set = new LoopbackProxies(await Promise.all(targets.map((each) => openProxy(each, closing.signal))), closing)
    const translator = await advertising?.(targets, set.addresses).catch((error: unknown) => {
      set.close()
      throw error
    })
    watch?.({ on: 'exit' }, () => void set.check())
    for (const proxy of set.#proxies)
      proxy.listener.on('connection', (client) => set.#forward(client, proxy, requests?.(proxy.target), translator?.()))
    return set
  }

  /** The number of connections that their client has not ended yet. */
  get connections(): number {
    return [...this.#open.keys()].filter((client) => client.readable).length
  }

  /** Probes the servers now. Call it when one may have stopped or started, so that even the next client finds it so. */
  async check(): Promise<void> {
    await Promise.all(this.#proxies.map(({ watch }) => watch.check()))
  }

  /** Returns one of `addresses`, once its proxy accepts or refuses connections as its server does now. */
  async currentAddress(index: number): Promise<ServerAddress> {
    const { watch, address } = this.#proxies[index] as LoopbackProxy
    await watch.check()
    return address
  }

  /** Resets both sides of every connection, and returns how many there were. */
  reset(): number {
    const { size } = this.#open
    for (const { abort } of this.#open.values()) abort()
    return size
  }

  /** While stalled, the proxies accept connections, but pass no data, and tell neither side that the other has closed. */
  stall(isStalled: boolean): void {
    if (isStalled === (this.#stalled !== undefined)) return
    this.#stalled?.resolve()
    this.#stalled = isStalled ? Promise.withResolvers() : undefined
    for (const [client, { server }] of this.#open)
      for (const socket of [client, server]) socket[isStalled ? 'cork' : 'uncork']()
  }

  close(): void {
    this.#closing.abort()
    this.reset()
    this.stall(false)
  }

  #forward(client: Socket, { target, watch }: LoopbackProxy, requests?: Duplex, translator?: AddressTranslator): void {
    const server = connect({ ...target, allowHalfOpen: true, noDelay: true }).unref()
    const abort = () => {
      this.#open.delete(client)
      requests?.destroy()
      if (this.#stalled) void this.#stalled.promise.then(() => reset(server))
      else reset(server)
      reset(client)
    }
    this.#open.set(client.unref().on('error', abort), { server, abort })
    if (this.#stalled) for (const socket of [client, server]) socket.cork()
    // Ending a socket would send what the stall has kept back.
    client.on('end', () => this.#stalled && abort())
    for (const socket of [client, server]) socket.on('close', () => client.destroyed && server.destroyed && abort())

    const sent = requests === undefined ? client : client.pipe(requests.on('error', abort))
    sent.pipe(server)
    if (translator !== undefined) sent.on('data', (bytes: Buffer) => translator.request(bytes))
    client.on('drain', () => server.resume())
    server.on('data', (bytes: Buffer) => {
      for (const part of translator?.reply(bytes) ?? [bytes]) if (!client.write(part)) server.pause()
      const announce = () => requests?.destroyed === false && requests.emit('reply', bytes)
      if (this.#stalled) void this.#stalled.promise.then(announce)
      else announce()
    })

    // A client whose connection ends usually reconnects at once, and must be refused if the server has just died.
    server.on('end', async () => {
      if (client.readable) await watch.check()
      await this.#stalled?.promise
      client.end()
    })
    server.on('error', async () => {
      await watch.check()
      await this.#stalled?.promise
      client.write('', abort)
    })
  }
}
