/** Sends one operation to a client and records whether the client answers, throws or hangs. */
import { setTimeout as later } from 'node:timers/promises'
import { type AsyncClient, CLIENT_DIED, type ClientRequest, type Completion } from '../contracts/client.ts'
import { HarnessError } from '../core/errors.ts'
import type { Json } from '../core/json.ts'
import type { Said } from './observation.ts'

/**
 * This long after the deadline, a timer checks whether this process was stalled. A check at the deadline itself would
 * miss a stall that begins just before the client's own timer fires.
 */
const LOOK_MS = 25

/** The check stops waiting for a client this long after the deadline. */
const TIMEOUT_MS = 1_000

export type TimedAnswer = {
  readonly said: Said
  readonly value?: Json
  readonly error?: string
  readonly tookMs: number
  /**
   * The elapsed time at which a timer of this process for the deadline fired, or would have fired. It is never less
   * than the deadline.
   */
  readonly allowedMs: number
}

/**
 * Resolves at most 1 s after the deadline. It rejects only with a HarnessError, which means that the client could not
 * be invoked at all.
 */
export async function ask(client: AsyncClient, request: ClientRequest, deadlineMs: number): Promise<TimedAnswer> {
  const began = performance.now()
  const elapsed = () => performance.now() - began
  const done = new AbortController()
  let timerMs: number | undefined
  void later(deadlineMs + LOOK_MS, undefined, { signal: done.signal }).then(
    () => {
      timerMs = elapsed() - LOOK_MS
    },
    () => {},
  )
  const gaveUp = later(deadlineMs + TIMEOUT_MS, undefined, { signal: done.signal })
  try {
    const answer = await Promise.race([answerOf(client, request, deadlineMs), gaveUp])
    const tookMs = elapsed()
    // If our own deadline timer has not fired yet, allow the client all the time that it took: this process was late,
    // not the client.
    return { ...(answer ?? { said: 'nothing' }), tookMs, allowedMs: timerMs ?? Math.max(deadlineMs, tookMs) }
  } finally {
    gaveUp.catch(() => {})
    done.abort()
  }
}

type Reply = Pick<TimedAnswer, 'said' | 'value' | 'error'>

async function answerOf(client: AsyncClient, request: ClientRequest, deadlineMs: number): Promise<Reply> {
  try {
    const { type, value, error } = await client.invoke(request, deadlineMs)
    if (error?.code === CLIENT_DIED) return { said: 'died', error: error.message }
    return { said: type, value, ...(error !== undefined && { error: textOf(error) }) }
  } catch (error) {
    if (error instanceof HarnessError) throw error
    return { said: 'threw', error: error instanceof Error ? error.message : String(error) }
  }
}

function textOf({ code, message }: NonNullable<Completion['error']>): string {
  return message === undefined || message === '' ? code : `${code}: ${message}`
}
