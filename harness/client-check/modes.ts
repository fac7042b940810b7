/**
 * The network failures that the client check injects between a client and its server. Each mode defines when the
 * failure begins, when it ends, and what happens to the bytes that were held back.
 */
import type { Held } from './lossy-connection.ts'

export type Mode = {
  readonly name: string
  /** A description of the failure that completes a sentence beginning with "when". */
  readonly summary: string
  /** A `warm` client has already completed an operation over its connection. A `cold` client was only just opened. */
  readonly client: 'warm' | 'cold'
  /**
   * The traffic that the proxy holds back, starting before the operation or at its last request. `refuse` breaks the
   * connections and closes the port instead.
   */
  readonly does: Held | 'refuse'
  /**
   * The moment at which the failure ends.
   * - server-done: The server has executed the operation, and the proxy holds its answer.
   * - client-done: The client has reported an outcome, or should have done so.
   * - late: The client is done, and `LATE_MS` have passed since the deadline.
   */
  readonly until: 'server-done' | 'client-done' | 'late'
  /**
   * How the proxy ends the failure. `deliver` forwards the held bytes, `cut` drops them and breaks the connections, and
   * `accept` reopens the closed port. `refuse` cuts and also refuses new connections until the client has answered.
   */
  readonly ends: 'deliver' | 'cut' | 'refuse' | 'accept'
}

/** In the late modes, the held bytes are delivered this long after the deadline. */
export const LATE_MS = 300

/** A client must work again within this time after a failure has ended. */
export const USABLE_WITHIN_MS = 2_000

/** The baseline, in which the proxy passes all traffic and injects no failure. */
export const PASS: Mode = {
  name: 'pass',
  summary: 'nothing goes wrong',
  client: 'warm',
  does: 'nothing',
  until: 'client-done',
  ends: 'deliver',
}

export const MODES: readonly Mode[] = [
  PASS,
  {
    name: 'reply-lost',
    summary: 'the server does it, its reply is lost and the connection breaks',
    client: 'warm',
    does: 'answers',
    until: 'server-done',
    ends: 'cut',
  },
  {
    name: 'server-lost',
    summary: 'the server does it and goes away before it replies',
    client: 'warm',
    does: 'answers',
    until: 'server-done',
    ends: 'refuse',
  },
  {
    name: 'reply-late',
    summary: 'the server does it, and its reply comes after the deadline',
    client: 'warm',
    does: 'answers',
    until: 'late',
    ends: 'deliver',
  },
  {
    name: 'request-late',
    summary: 'the request reaches the server after the deadline',
    client: 'warm',
    does: 'requests',
    until: 'late',
    ends: 'deliver',
  },
  {
    name: 'black-hole',
    summary: 'nothing is delivered either way, and then the connection breaks',
    client: 'warm',
    does: 'both',
    until: 'client-done',
    ends: 'cut',
  },
  {
    name: 'black-hole-connect',
    summary: 'the client connects to something that never answers',
    client: 'cold',
    does: 'both',
    until: 'client-done',
    ends: 'cut',
  },
  {
    name: 'refused',
    summary: 'the server goes away, and connections are refused',
    client: 'warm',
    does: 'refuse',
    until: 'client-done',
    ends: 'accept',
  },
  {
    name: 'refused-connect',
    summary: 'the first connection of the client is refused',
    client: 'cold',
    does: 'refuse',
    until: 'client-done',
    ends: 'accept',
  },
]
