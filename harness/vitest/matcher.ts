/** Implements the vitest matcher `toBeLinearizable`. */

import type { History } from '../core/history/history.ts'
import { recordOfHistory } from '../execute/check/history-record.ts'
import { historyText } from './failure-text.ts'
import { type GivenOp, historyFrom } from './given-ops.ts'

export function toBeLinearizable(
  this: { readonly isNot: boolean },
  received: History | readonly GivenOp[],
  model: string,
): { readonly pass: boolean; readonly message: () => string } {
  const history = historyFrom(received)
  const record = recordOfHistory('the history', history, model, ['linearizability'])
  // A history that cannot be decided fails the assertion, both with and without `not`.
  const pass = record.verdict === 'unknown' ? this.isNot : record.verdict === 'valid'
  return { pass, message: () => historyText(record, history, model) }
}
