/**
 * The contract between a system and the client check, which tests whether a client reports its outcomes correctly. The
 * system describes its client's functions, and provides a direct connection to the server that shows what the server
 * really did.
 */
import type { Json } from '../core/json.ts'
import type { AsyncClient } from './client.ts'

export type CheckedFunction = {
  readonly f: string
  /**
   * The effect of the function on the server:
   * - counted: it changes its key, and `ServerView.effects` counts how often.
   * - uncounted: it changes something, but a repetition changes nothing more.
   * - none: it only reads.
   */
  readonly effect: 'counted' | 'uncounted' | 'none'
  /**
   * The number of requests that one operation sends when nothing goes wrong. The default is 1. The check injects its
   * faults from the last of these requests on.
   */
  readonly requests?: number
}

/** An operation that a correct server is known to carry out. */
export type PreparedOperation = {
  readonly value: Json
  /** Returns whether this value of an ok completion is the correct result. */
  isRight(value: Json): boolean
}

/**
 * A connection to the server that bypasses the faults of the check. Its methods reject with EnvironmentError
 * SERVER_LOST.
 */
export interface ServerView {
  /** Puts an unused key into a state in which the function `f` must succeed. */
  prepare(f: string, key: string): Promise<PreparedOperation>
  /** Returns how many client operations have changed the key since it was prepared. */
  effects(key: string): Promise<number>
  close(): void
}

/** A system's client as the client check uses it. Each `target` is a server address with a port. */
export type CheckedClient = {
  /** Every function of the client, in the order in which the check tries them. */
  readonly functions: readonly CheckedFunction[]
  open(target: string): AsyncClient
  /** Opens a view that stores keys and values in the format of this system's own client. */
  view(target: string): ServerView
  /** Opens a view for checking a user's client: it uses each key unchanged, and stores integers as decimal text. */
  plainView(target: string): ServerView
}
