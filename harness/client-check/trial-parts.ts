/** The types and small helpers of a trial, which runs one operation under one failure mode. */
import type { CheckedFunction, PreparedOperation } from '../contracts/checked-client.ts'
import type { AsyncClient } from '../contracts/client.ts'
import type { TimedAnswer } from './ask.ts'
import type { LossyProxy } from './lossy-proxy.ts'
import type { Mode } from './modes.ts'
import type { TestedClient } from './subject.ts'

/** The interval at which a trial polls for a condition. */
export const POLL_MS = 10

export type TrialSetting = {
  readonly deadlineMs: number
  /**
   * `by-key` counts the requests that contain the operation's key. `all` counts every request sent during the
   * operation, for protocols in which keys cannot be seen.
   */
  readonly counting: 'by-key' | 'all'
  /** The first operation, which runs before any failure, must succeed within this time. The default is 10 s. */
  readonly firstOkMs?: number
}

export type Trial = TrialSetting & {
  readonly subject: TestedClient
  readonly mode: Mode
  readonly tried: CheckedFunction
  readonly key: string
  readonly prepared: PreparedOperation
  readonly proxy: LossyProxy
  readonly client: AsyncClient
}

/**
 * Returns true if the client answered ok with a value other than the one expected for the operation's key, such as the
 * reply to an earlier request.
 */
export function isWrong({ said, value }: TimedAnswer, prepared: PreparedOperation): boolean {
  return said === 'ok' && !prepared.isRight(value ?? null)
}
