/** Without real-time order, a commit that the final reads lack may only be late. This tells such silence from the proof of a loss. */
import type { RunFacts } from '../../harness/contracts/checker.ts'
import type { CommitLedger, LedgerTxn } from '../../harness/core/commits/ledger.ts'
import { hasCommitOrder, isCommitted, showsAll, type TxnWrite } from '../../harness/core/commits/missing-writes.ts'
import { guaranteeNamed, type Statement } from '../../harness/core/isolation.ts'

/**
 * Returns a test of whether a commit may still show. It may not if a read has shown it before. Where all commits have one order, a read
 * also vouches for every commit that had ended before one that it shows began.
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

/** A counter names no write, so it counts only if it has all that had begun. */
function writesShownBy(value: Statement[2], begun: readonly TxnWrite[]): readonly TxnWrite[] {
  if (begun[0]?.f === 'inc') return value !== 0 && showsAll(begun, value, () => false) ? begun.filter(isCommitted) : []
  const values = new Set([value].flat())
  return begun.filter((write) => values.has(write.value))
}
