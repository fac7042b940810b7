/**
 * Holds everything that a node may use during one step: its context, the rules in effect, and the lists that collect
 * its effects. The lists exist only for this step, so the step as a whole stays a pure function.
 */

import type { SimEffect, SimNodeContext } from '../../../harness/contracts/sim-system.ts'
import type { CompletionType } from '../../../harness/core/history/op.ts'
import type { Json } from '../../../harness/core/json.ts'
import type { Features } from '../options.ts'
import type { Mark } from './marks.ts'
import type { KvMessage } from './messages.ts'
import type { Rules } from './rules.ts'

export type Turn = {
  readonly context: SimNodeContext
  readonly rules: Rules
  readonly features: Features
  readonly effects: SimEffect[]
  /** The messages of this step. Those that depend on durable state wait for the disk (storage.ts). */
  readonly sends: Send[]
}

/** An outgoing message already has the shape of an effect, because most are sent unchanged. */
export type Send = { readonly type: 'send'; readonly to: string; readonly message: KvMessage }

export function send(turn: Turn, to: string, message: KvMessage): void {
  turn.sends.push({ type: 'send', to, message })
}

export function mark(turn: Turn, name: Mark): void {
  turn.effects.push({ type: 'mark', name })
}

export function replyOk(turn: Turn, request: number, value: Json): void {
  turn.effects.push({ type: 'reply', request, completion: { type: 'ok', value } })
}

/** Replies with an error. `value` is the request's own value, and the error codes are listed in outcomes.ts. */
export function replyError(
  turn: Turn,
  request: number,
  type: Exclude<CompletionType, 'ok'>,
  value: Json,
  error: { readonly code: string; readonly message: string },
): void {
  turn.effects.push({ type: 'reply', request, completion: { type, value, error } })
}
