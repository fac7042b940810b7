/** The observation of one operation under one failure mode: what the client reported, and what really happened. */
import type { CheckedFunction } from '../contracts/checked-client.ts'

/**
 * The outcome that the client reported. `threw` means that it rejected or threw. `died` means that its process exited.
 * `nothing` means that it had still not answered long after the deadline.
 */
export type Said = 'ok' | 'fail' | 'info' | 'threw' | 'died' | 'nothing'

export type Observation = {
  readonly mode: string
  readonly f: string
  readonly effect: CheckedFunction['effect']
  /** The number of requests that one operation normally needs. */
  readonly requests: number
  readonly said: Said
  /** The code and message of the client's error, or the message of the exception that it threw. */
  readonly error?: string
  readonly tookMs: number
  /**
   * The deadline, extended by the delay of this process's own timer, because the client's timer cannot have fired any
   * earlier.
   */
  readonly allowedMs: number
  /**
   * This is false if the connection was to be cut after the server had executed the operation, but the client answered
   * before that execution was seen. The trial then proves nothing.
   */
  readonly reached: boolean
  /**
   * The final number of requests that the client sent for the operation. It is undefined if requests cannot be told
   * apart.
   */
  readonly sent: number | undefined
  /** The number of the operation's requests that reached the server. */
  readonly delivered: number | undefined
  /** The final number of times that the server applied the operation. It is undefined if effects cannot be counted. */
  readonly applied: number | undefined
  /** The time from the end of the failure to the client's first ok. It is undefined if no ok came in time. */
  readonly usableAfterMs: number | undefined
  /**
   * After the network failure, the client gets further operations until one succeeds. These are the most requests that
   * it sent for any one of them, and the most times that the server applied any one of them.
   */
  readonly laterSent: number
  readonly laterApplied: number
  /**
   * True if the client returned ok with a value other than the one expected for the operation's key, such as the reply
   * to an earlier request.
   */
  readonly wrongAnswer: boolean
}
