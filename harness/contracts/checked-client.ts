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
   * The number of requests that one operation sends when nothing goes wrong. The default is 1. The client check lets
   * the earlier requests through, and starts injecting its fault at the last one.
   */
  readonly requests?: number
}

/** The argument of an operation that must succeed on its prepared key, and a test for the correct result. */
export type PreparedOperation = {
  readonly value: Json
  /** Returns whether this value of an ok completion is the correct result. */
  isRight(value: Json): boolean
}

/**
 * A direct connection to the server, which bypasses the faults that the client check injects. The check uses it to
 * prepare keys and to see what the server really did. Its methods reject with EnvironmentError SERVER_LOST.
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
  /** Opens a direct connection to the server that encodes keys and values as this system's own client does. */
  view(target: string): ServerView
  /**
   * Opens a direct connection to the server for checking a user's client. It uses each key unchanged, and stores
   * integers as decimal text.
   */
  plainView(target: string): ServerView
}
