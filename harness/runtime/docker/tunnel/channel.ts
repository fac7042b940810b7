/** One TCP connection of the relay, as a stream. helpers/links/ordeal-relay.c documents the frames. */
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { reset } from '../../reset-socket.ts'

/** The most bytes that may be under way in one direction of a connection. The relay has the same number. */
const WINDOW = 1 << 18

export type SendFrame = (type: string, payload?: Uint8Array) => void

export class Channel extends Duplex {
  readonly #send: SendFrame
  readonly #opened = Promise.withResolvers<string | undefined>()
  #credit = WINDOW
  #owed = 0
  #writeRest: (() => void) | undefined
  #hasEnded = false
  #wasReset = false

  constructor(send: SendFrame) {
    super()
    this.#send = send
  }

  /** Resolves with undefined once the node has accepted, or with the code of the failure, such as ECONNREFUSED. */
  get failure(): Promise<string | undefined> {
    return this.#opened.promise
  }

  /** Handles a frame that the relay sent for this connection. */
  receive(type: string, payload: Buffer): void {
    if (type === 'O') this.#opened.resolve(undefined)
    else if (type === 'F') this.#opened.resolve(payload.toString())
    else if (type === 'D') {
      this.#owed += payload.length
      this.push(payload)
    } else if (type === 'C') {
      this.#credit += payload.readUInt32BE()
      this.#writeRest?.()
    } else {
      // Even after a TCP reset the stream ends normally, so that the data received before the reset is still delivered.
      this.#wasReset = type === 'R'
      if (!this.#hasEnded) this.push(null)
      this.#hasEnded = true
      this.#writeRest?.()
    }
  }

  /** Pipes this connection to and from `socket`, which must allow half-open connections. Data, FINs and resets pass both ways. */
  join(socket: Socket): void {
    socket.setNoDelay(true).unref()
    socket.on('error', () => this.destroy())
    this.on('close', () => {
      if (!this.readableEnded || !this.writableFinished) reset(socket)
    })
    this.on('end', () => {
      if (!this.#wasReset) socket.end()
      else socket.write('', () => reset(socket))
    })
    socket.on('close', () => {
      if (!socket.readableEnded) this.destroy()
    })
    if (this.destroyed) reset(socket)
    else socket.pipe(this).pipe(socket, { end: false })
  }

  override _read(): void {
    if (this.#owed < WINDOW / 2) return
    const count = Buffer.alloc(4)
    count.writeUInt32BE(this.#owed)
    this.#owed = 0
    this.#send('C', count)
  }

  override _write(bytes: Buffer, encoding: BufferEncoding, done: () => void): void {
    this.#writeRest = undefined
    if (this.#wasReset) {
      if (this.readableEnded) this.destroy()
      done()
      return
    }
    const part = bytes.subarray(0, this.#credit)
    this.#credit -= part.length
    if (part.length > 0) this.#send('D', part)
    if (part.length === bytes.length) done()
    else this.#writeRest = () => this._write(bytes.subarray(part.length), encoding, done)
  }

  override _final(done: () => void): void {
    this.#send('E')
    done()
  }

  override _destroy(_: Error | null, done: () => void): void {
    this.#opened.resolve('ECONNABORTED')
    if (!this.#hasEnded || !this.writableFinished) this.#send('R')
    done()
  }
}
