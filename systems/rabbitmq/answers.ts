/**
 * Builds the completion of an unsuccessful operation. The table in outcomes.ts decides whether it is `fail` or `info`.
 */
import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import { type Code, ROWS } from './outcomes.ts'

export function ended({ value }: ClientRequest, code: Code, message: string): Completion {
  return { type: ROWS[code].completion, value, error: { code, message } }
}
