/**
 * Classifies the errors of SQL transactions as `fail` or `info`. The rules are the same for all SQL systems, but each
 * system cites its own sources.
 */
import type { OutcomeRow } from '../../harness/contracts/system-facts.ts'
import { ServerError } from './connection.ts'

/**
 * These SQLSTATEs, serialization failure and deadlock, prove a rollback. The rest of class 40 is excluded because 40003
 * means that the outcome is unknown.
 */
const ROLLED_BACK = ['40001', '40P01']

export function isRolledBack(error: unknown): boolean {
  return error instanceof ServerError && ROLLED_BACK.includes(error.code)
}

/**
 * Returns the table of error outcomes. `source` cites the system's documentation that these SQLSTATEs abort a
 * transaction.
 */
export function sqlOutcomes(source: string): readonly OutcomeRow[] {
  return [
    {
      error: 'any error, or no answer, before COMMIT was sent',
      completion: 'fail',
      source: 'the client never sends that COMMIT: it rolls back, or closes the connection',
    },
    { error: `SQLSTATE ${ROLLED_BACK.join(' or ')} after COMMIT was sent`, completion: 'fail', source },
    {
      error: 'any other error, or no answer, after COMMIT was sent',
      completion: 'info',
      source: 'the server may have committed, or may still commit',
    },
  ]
}
