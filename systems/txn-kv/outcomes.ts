/** Lists whether each error of txn-kv means `fail` or `info`. */
import type { OutcomeRow } from '../../harness/contracts/system-facts.ts'
import { CONFLICTS } from './store.ts'

export const outcomes: readonly OutcomeRow[] = [
  ...Object.entries(CONFLICTS).map(
    ([error, cause]): OutcomeRow => ({
      error,
      completion: 'fail',
      source: `the primary aborted the transaction: ${cause}`,
    }),
  ),
  { error: 'no answer', completion: 'info', source: 'the primary may have committed the transaction' },
]
