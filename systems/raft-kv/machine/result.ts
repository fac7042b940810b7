/** Defines the results that the state machine returns for a command. */

import type { OpError } from '../../../harness/core/history/op.ts'
import type { Json } from '../../../harness/core/json.ts'

/**
 * `ok` means that the command was executed, even if its own condition failed, and `value` is as described in
 * execute.ts. `info` means that this log entry was skipped but an earlier copy of the command may have been applied, so
 * the outcome is unknown.
 */
export type Result = { readonly type: 'ok'; readonly value: Json } | Refused

type Refused = { readonly type: 'info'; readonly error: OpError }

/** The result of a repeated command that its client has already acknowledged, so no client is waiting for it. */
export const STALE_SESSION: Refused = {
  type: 'info',
  error: { code: 'stale-session', message: 'the result of this serial was acknowledged, and is kept no longer' },
}

/** The result of a command whose session may have been dropped. The client must open a new session. */
export const SESSION_EXPIRED: Refused = {
  type: 'info',
  error: { code: 'session-expired', message: 'the session may have been dropped with the results that it kept' },
}
