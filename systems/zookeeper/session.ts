/**
 * Implements one connection of a ZooKeeper session, which never reconnects or resends. The existing libraries for Node
 * are unsuitable: node-zookeeper-client has no `sync`, and zookeeper is a native add-on.
 */
import { connect, type Socket } from 'node:net'
import { CodedError } from '../coded-error.ts'
import { type Field, packet, Reader } from './jute.ts'

/** An error whose `code` is either a server error, named as in KeeperException.Code, or a failure of the connection. */
export class ZooKeeperError extends CodedError {}

const CODES = new Map([
  [-4, 'CONNECTIONLOSS'],
  [-101, 'NONODE'],
  [-102, 'NOAUTH'],
  [-103, 'BADVERSION'],
  [-110, 'NODEEXISTS'],
  [-112, 'SESSIONEXPIRED'],
])
const [PING, CLOSE_SESSION] = [11, -11]
const PING_XID = -2
/** The handshake has no request id (xid), so it is tracked under 0. Real requests count from 1. */
const HANDSHAKE = 0
const CLOSE_MS = 500
/** The limit for a packet is four times the server's default for jute.maxbuffer. */
const PACKET_BYTES_MAX = 4 * 2 ** 20

/** The session data that the server granted. A new connection presents it to resume the session. */
export type Grant = { readonly timeoutMs: number; readonly id: bigint; readonly password: Buffer }

export function newSession(timeoutMs: number): Grant {
  return { timeoutMs, id: 0n, password: Buffer.alloc(16) }
}

export function serverError(status: number): ZooKeeperError {
  const code = CODES.get(status) ?? String(status)
  return new ZooKeeperError(code, `the server answered ${code}`)
}

export class ZooKeeperSession {
  /** Resolves when the server has created the session, which requires a quorum. */
  readonly #established: Promise<void>
  /** The highest transaction id (zxid) seen in any reply. */
  zxid: bigint
  /** The session's id, password and timeout. It is undefined once the server has reported that the session expired. */
  grant: Grant | undefined
  readonly #socket: Socket
  readonly #waiting = new Map<number, { resolve(reply: Reader): void; reject(error: Error): void }>()
  #received: Buffer = Buffer.alloc(0)
  #xid = HANDSHAKE
  #pings: NodeJS.Timeout | undefined
  #ended: Error | undefined

  /**
   * Connects to `target` (host:port). A server that is behind `zxid` refuses the session, so a client never sees older
   * state than before.
   */
  constructor(target: string, zxid = 0n, grant: Grant = newSession(10_000)) {
    const colon = target.lastIndexOf(':')
    this.zxid = zxid
    this.grant = grant
    this.#socket = connect({ host: target.slice(0, colon), port: Number(target.slice(colon + 1)), noDelay: true })
      .on('data', (bytes: Buffer) => this.#receive(bytes))
      .on('error', (error) => this.#end(error))
      .on('close', () => this.#end(new ZooKeeperError('CONNECTIONLOSS', 'the server closed the connection')))
    // The fields of a ConnectRequest are the protocol version, last zxid, timeout, session id, password and read-only
    // flag.
    this.#established = this.#send(HANDSHAKE, [0, zxid, grant.timeoutMs, grant.id, grant.password, false]).then(
      () => {},
    )
    this.#established.catch(() => {}) // A failed handshake is reported by the first operation.
  }

  get isEnded(): boolean {
    return this.#ended !== undefined
  }

  /** Runs `work` once the session is established. At the deadline the connection is closed, so that all calls reject. */
  async within<Result>(deadlineMs: number, work: (session: ZooKeeperSession) => Promise<Result>): Promise<Result> {
    const late = () => this.#end(new ZooKeeperError('NO_ANSWER', `no answer within ${deadlineMs} ms`))
    const timer = setTimeout(late, deadlineMs)
    try {
      await this.#established
      return await work(this)
    } finally {
      clearTimeout(timer)
    }
  }

  call(opcode: number, ...fields: readonly Field[]): Promise<Reader> {
    const xid = ++this.#xid
    return this.#send(xid, [xid, opcode, ...fields])
  }

  /** Closes the session and never rejects. If closing fails, the server lets the session expire. */
  async close(): Promise<void> {
    if (this.#waiting.size === 0) await this.within(CLOSE_MS, () => this.call(CLOSE_SESSION)).catch(() => {})
    this.disconnect()
  }

  /** Closes only the connection. The session and its ephemeral znodes remain until the session expires. */
  disconnect(): void {
    this.#end(new ZooKeeperError('CLOSED', 'the client was closed'))
  }

  #send(xid: number, fields: readonly Field[]): Promise<Reader> {
    if (this.#ended !== undefined) return Promise.reject(this.#ended)
    this.#socket.write(packet(fields))
    return new Promise((resolve, reject) => this.#waiting.set(xid, { resolve, reject }))
  }

  #receive(bytes: Buffer): void {
    this.#received = Buffer.concat([this.#received, bytes])
    try {
      while (this.#received.length >= 4) {
        const end = 4 + this.#received.readUInt32BE()
        if (end > PACKET_BYTES_MAX) throw new RangeError(`it announces ${end} bytes`)
        if (this.#received.length < end) return
        const reply = new Reader(this.#received.subarray(4, end))
        this.#received = this.#received.subarray(end)
        if (this.#waiting.has(HANDSHAKE)) this.#onHandshake(reply)
        else this.#onReply(reply)
      }
    } catch (error) {
      this.#end(new ZooKeeperError('BAD_REPLY', `the reply is not ZooKeeper's: ${(error as Error).message}`))
    }
  }

  #onHandshake(reply: Reader): void {
    const [, timeoutMs] = [reply.int(), reply.int()]
    if (timeoutMs <= 0) {
      this.grant = undefined
      this.#end(new ZooKeeperError('SESSIONEXPIRED', 'the session has expired'))
      return
    }
    this.grant = { timeoutMs, id: reply.long(), password: reply.take(reply.int()) }
    this.#pings = setInterval(() => this.#socket.write(packet([PING_XID, PING])), timeoutMs / 3)
    this.#waiting.get(HANDSHAKE)?.resolve(reply)
    this.#waiting.delete(HANDSHAKE)
  }

  #onReply(reply: Reader): void {
    const [xid, zxid, status] = [reply.int(), reply.long(), reply.int()]
    if (zxid > this.zxid) this.zxid = zxid
    if (status === 0) this.#waiting.get(xid)?.resolve(reply)
    else this.#waiting.get(xid)?.reject(serverError(status))
    this.#waiting.delete(xid)
  }

  #end(error: Error): void {
    this.#ended ??= error
    clearInterval(this.#pings)
    this.#socket.destroy()
    for (const { reject } of this.#waiting.values()) reject(this.#ended)
    this.#waiting.clear()
  }
}
