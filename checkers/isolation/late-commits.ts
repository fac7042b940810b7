/** Without real-time order, a commit that the final reads lack may only be late. This file finds the commits that cannot be. */
import type { RunFacts } from '../../harness/contracts/checker.ts'
import type { CommitLedger, LedgerTxn } from '../../harness/core/commits/ledger.ts'
import {
  hasCommitOrder,
  isCommitted,
  showsAll,
  someAddUpTo,
  type TxnWrite,
} from '../../harness/core/commits/missing-writes.ts'
import { guaranteeNamed, type Statement } from '../../harness/core/isolation.ts'

/**
 * Returns a test of whether a missing commit may only be late. It is not late if an earlier read has shown it. If the level puts all
 * commits in one order, it is not late either if a read has shown a commit that began after it had ended.
 */
export function mayStillShow(
  transactions: readonly LedgerTxn[],
  ledger: CommitLedger,
  { isolation = 'serializable' }: RunFacts,
): (write: TxnWrite) => boolean {
  if (guaranteeNamed(isolation).realTime) return () => false
  const shown = new Set<number>()
  for (const { start, end, statements } of transactions.filter(isCommitted))
    for (const [f, key, value] of statements) {
      if (f !== 'r' || value === null) continue
      const begun = (ledger.writes.get(key) ?? []).filter((write) => write.start < end)
      // A transaction sees its own writes, even if no other one ever does.
      for (const write of writesShownBy(value, begun)) if (write.start !== start) shown.add(write.start)
    }
  const newest = hasCommitOrder(isolation) ? [...shown].reduce((a, b) => Math.max(a, b), -1) : -1
  return ({ start, end }) => !shown.has(start) && end > newest
}

function writesShownBy(value: Statement[2], begun: readonly TxnWrite[]): readonly TxnWrite[] {
  if (begun[0]?.f === 'inc') return provesAllIncrements(value, begun) ? begun.filter(isCommitted) : []
  const values = new Set([value].flat())
  return begun.filter((write) => values.has(write.value))
}

/**
 * A counter does not name its increments, so only their full sum shows them. Even that proves nothing if some of them cancel each other
 * out, because a stale counter may then have the same value.
 */
function provesAllIncrements(value: Statement[2], begun: readonly TxnWrite[]): boolean {
  const possible = begun.filter(({ outcome }) => outcome !== 'fail')
  return value !== 0 && showsAll(begun, value, () => false) && !someAddUpTo(possible, 0)
}
