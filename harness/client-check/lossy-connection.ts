/**
 * One connection through the proxy. Each of its two directions either forwards bytes or holds them back, without
 * parsing any protocol.
 */
import type { Socket } from 'node:net'
import { RequestLog } from './request-log.ts'

/** The traffic that the proxy holds back: none, the client's requests, the server's answers, or both. */
export type Held = 'nothing' | 'requests' | 'answers' | 'both'

type Piece = Buffer | 'end'

/** One direction of a connection. Held bytes keep their order, and the end of the stream waits behind them. */
class Direction {
  readonly #to: Socket
  readonly #passed: (bytes: Buffer) => void
  #waiting: Piece[] = []
  #holds = false

  constructor(to: Socket, passed: (bytes: Buffer) => void) {
    this.#to = to
    this.#passed = passed
  }

  hold(): void {
    this.#holds = true
  }

  release(): void {
    this.#holds = false
    for (const piece of this.#waiting.splice(0)) this.#pass(piece)
  }

  take(piece: Piece): void {
    if (this.#holds) this.#waiting.push(piece)
    else this.#pass(piece)
  }

  waitingBytes(): number {
    return this.#waiting.reduce((sum, piece) => sum + (piece === 'end' ? 0 : piece.length), 0)
  }

  #pass(piece: Piece): void {
    if (piece === 'end') this.#to.end()
    else if (this.#to.writable) {
      this.#passed(piece)
      this.#to.write(piece)
    }
  }
}

export class LossyConnection {
  /** `sent` logs the requests that the client sent, and `delivered` logs those that reached the server. */
  readonly sent: RequestLog = new RequestLog()
  readonly delivered: RequestLog = new RequestLog()
  readonly #near: Socket
  readonly #far: Socket
  readonly #requests: Direction
  readonly #answers: Direction

  /**
   * `near` is the client's socket and `far` is the server's. `sends` is called whenever the client sends bytes, before
   * they are forwarded.
   */
  constructor(near: Socket, far: Socket, held: Held, sends: () => void) {
    this.#near = near
    this.#far = far
    this.#requests = new Direction(far, (bytes) => this.delivered.push(bytes))
    this.#answers = new Direction(near, () => {})
    this.hold(held)
    near.setNoDelay(true)
    far.setNoDelay(true)
    near.on('data', (bytes) => {
      this.sent.push(bytes)
      sends()
      this.#requests.take(bytes)
    })
    far.on('data', (bytes) => this.#answers.take(bytes))
    near.on('close', () => this.#requests.take('end'))
    far.on('close', () => this.#answers.take('end'))
    // Socket errors can be ignored, because a 'close' event always follows them.
    near.on('error', () => {})
    far.on('error', () => {})
  }

  hold(held: Held): void {
    if (held === 'requests' || held === 'both') this.#requests.hold()
    if (held === 'answers' || held === 'both') this.#answers.hold()
  }

  /** Delivers the held bytes in order and stops holding. */
  release(): void {
    this.#requests.release()
    this.#answers.release()
  }

  answerBytesHeld(): number {
    return this.#answers.waitingBytes()
  }

  /** Destroys both sockets. The held bytes are lost. */
  cut(): void {
    this.#near.destroy()
    this.#far.destroy()
  }
}
