/**
 * Wraps one worker's AMQP connection to one node, using amqplib 2.3.1. The connection is opened on first use, and
 * reopened after it was lost or dropped. Connecting is not retried, and ends by its deadline whatever the library does.
 */

import type { Socket } from 'node:net'
import { type Channel, type ChannelModel, type ConfirmChannel, connect, credentials } from 'amqplib'
import { within } from '../../harness/contracts/within.ts'
import { messageOf } from '../../harness/core/errors.ts'
import { ACCESS, GUEST } from './access.ts'

/** The heartbeat interval in seconds. Either side closes the connection after two intervals of silence. */
const HEARTBEAT_S = 2

/** The client waits this long for the server to confirm that the connection is closed. */
const CLOSE_MS = 500

/** An open channel. `lost` resolves with the reason when the channel or its connection closes. */
export type Opened<Kind> = { readonly channel: Kind; readonly lost: Promise<string> }

/** This error means that nothing was sent for the operation, because no connection or channel could be opened. */
export class NotConnected extends Error {}

export class AmqpConnection {
  readonly #target: string
  readonly #vhost: string | undefined
  #model: ChannelModel | undefined
  #publishing: Opened<ConfirmChannel> | undefined
  #closed = false

  /** Does not connect until a channel is needed. `target` is an address with a port. */
  constructor(target: string, vhost?: string) {
    this.#vhost = vhost
    this.#target = target
  }

  /**
   * Returns the publishing channel, which is reused across operations. If `confirms` is false, the caller must never
   * wait for a confirm on it. Throws NotConnected.
   */
  async publishing(deadlineMs: number, confirms: boolean): Promise<Opened<ConfirmChannel>> {
    if (this.#publishing !== undefined) return this.#publishing
    const make = async (model: ChannelModel) =>
      confirms ? await model.createConfirmChannel() : ((await model.createChannel()) as ConfirmChannel)
    const opened = watched(await this.#open(deadlineMs, make))
    this.#publishing = opened
    void opened.lost.then(() => {
      if (this.#publishing === opened) this.#publishing = undefined
    })
    return opened
  }

  /** Opens a channel for one operation. Closing it requeues its unacknowledged messages. Throws NotConnected. */
  async channel(deadlineMs: number): Promise<Opened<Channel>> {
    return watched(await this.#open(deadlineMs, (model) => model.createChannel()))
  }

  /** Works like `channel`, with publisher confirms. */
  async confirming(deadlineMs: number): Promise<Opened<ConfirmChannel>> {
    return watched(await this.#open(deadlineMs, (model) => model.createConfirmChannel()))
  }

  /** Destroys the connection at once, without notifying the server. */
  drop(): void {
    const model = this.#model
    this.#model = undefined
    this.#publishing = undefined
    if (model !== undefined) socketOf(model).destroy()
  }

  /**
   * Closes the connection gracefully, as a real application would, so that pending writes reach the server. It drops
   * the connection if the server does not reply, and never rejects.
   */
  async close(): Promise<void> {
    this.#closed = true
    await within(CLOSE_MS, this.#closeGracefully(), undefined)
    this.drop()
  }

  /**
   * Closes the channel before the connection, because closing the connection would overtake the channel's pending
   * writes.
   */
  async #closeGracefully(): Promise<void> {
    try {
      await this.#publishing?.channel.close()
      await this.#model?.close()
    } catch {
      // The connection was already closed.
    }
  }

  /** Opens a channel within the deadline. A connection that is established too late is dropped. */
  async #open<Kind>(deadlineMs: number, make: (model: ChannelModel) => Promise<Kind>): Promise<Kind> {
    if (deadlineMs <= 0) throw new NotConnected('no time is left to connect')
    const gaveUp = Promise.withResolvers<never>()
    const timer = setTimeout(() => {
      this.drop()
      gaveUp.reject(new NotConnected(`no channel within ${Math.round(deadlineMs)} ms`))
    }, deadlineMs)
    let late = false
    const opening = this.#connected(deadlineMs, () => late).then(make)
    opening.catch(() => {}) // The race below reports this error, unless the deadline has already passed.
    try {
      return await Promise.race([opening, gaveUp.promise])
    } catch (error) {
      late = true
      throw error instanceof NotConnected ? error : new NotConnected(messageOf(error))
    } finally {
      clearTimeout(timer)
    }
  }

  async #connected(timeoutMs: number, isLate: () => boolean): Promise<ChannelModel> {
    if (this.#model !== undefined) return this.#model
    const access = ACCESS.at(this.#target)
    const { tls, login = GUEST } = access ?? {}
    const place = `${ACCESS.addressOf(this.#target)}/${encodeURIComponent(this.#vhost ?? access?.vhost ?? '/')}`
    // `noDelay` is set because Nagle's algorithm would delay an acknowledgement by 40 ms.
    const model = await connect(`${tls ? 'amqps' : 'amqp'}://${place}?heartbeat=${HEARTBEAT_S}`, {
      ...tls,
      credentials: credentials.plain(login.username, login.password),
      noDelay: true,
      timeout: Math.ceil(timeoutMs),
    })
    const forget = () => {
      if (this.#model === model) this.#model = undefined
    }
    // An 'error' event without a listener would crash the process. A 'close' event follows it.
    model.on('error', forget)
    model.on('close', forget)
    if (isLate() || this.#closed) {
      socketOf(model).destroy()
      throw new NotConnected('connected too late')
    }
    this.#model = model
    return model
  }
}

function watched<Kind extends Channel>(channel: Kind): Opened<Kind> {
  const { promise: lost, resolve } = Promise.withResolvers<string>()
  channel.on('error', (error) => resolve(messageOf(error)))
  channel.on('close', () => resolve('channel closed'))
  return { channel, lost }
}

/** Returns the connection's socket, because amqplib cannot close a connection without a handshake. */
function socketOf(model: ChannelModel): Socket {
  return (model.connection as unknown as { readonly stream: Socket }).stream
}
