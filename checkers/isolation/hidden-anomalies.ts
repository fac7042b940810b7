/**
 * Finds the anomalies behind the one that the checker reports, by taking each out of the history and checking the rest. Leaving out
 * reads, or all statements on a key, cannot create a violation.
 */
import { type Anomaly, checkIsolation, type Guarantee, type History } from 'isolation-ts'
import { DEFAULT_BUDGET } from '../../harness/contracts/checker.ts'
import { LOSS_UNDECIDED } from '../proof-of-loss.ts'
import { judgeTransactions } from './judge.ts'

/** A frequent anomaly cannot be taken out read by read, so whole keys go after this many rounds. */
const ROUNDS_BY_READS = 20
/** The limit on the transactions that all rounds check together. */
const TRANSACTIONS_MAX = 1_000_000

/** The final reads begin after the index `final`. `doubt` says why there may be still more anomalies. */
export function hiddenInTransactions(
  history: History,
  asked: Guarantee,
  final: number,
): { readonly found: readonly Anomaly[]; readonly doubt?: string } {
  const verdictOf = (part: History, guarantee: Guarantee) =>
    checkIsolation(part, { ...guarantee, ...DEFAULT_BUDGET }).verdict
  if (verdictOf(history, { ...asked, sessionOrder: false, realTime: false }) === 'kept') {
    // Only the order in time is wrong. A lost write looks like that too, but it would also spoil the final reads.
    const onlyFinalReads = withoutReads(history, (txn) => Number(history[txn]?.start) < final)
    return { found: [], ...(verdictOf(onlyFinalReads, asked) !== 'kept' && { doubt: LOSS_UNDECIDED }) }
  }
  const found: Anomaly[] = []
  let rest = history
  while (found.length * history.length < TRANSACTIONS_MAX) {
    const {
      verdict,
      anomalies: [anomaly],
      undecided,
    } = judgeTransactions(rest, asked, DEFAULT_BUDGET)
    if (verdict === 'unknown' && undecided.length > 0) break
    if (verdict !== 'invalid' || anomaly === undefined) return { found }
    found.push(anomaly)
    const involved = new Set(anomaly.transactions)
    const statements = anomaly.transactions.flatMap((txn) => rest[txn]?.ops ?? [])
    const keys = new Set(anomaly.keys.length > 0 ? anomaly.keys : statements.map(([, key]) => key))
    rest =
      found.length <= ROUNDS_BY_READS && statements.some(([f]) => f === 'r')
        ? withoutReads(rest, (txn) => involved.has(txn))
        : rest.map((each) => ({ ...each, ops: each.ops.filter(([, key]) => !keys.has(key)) }))
  }
  return { found, doubt: 'the search for further anomalies reached its limit' }
}

function withoutReads(history: History, isChosen: (txn: number) => boolean): History {
  return history.map((each, txn) => (isChosen(txn) ? { ...each, ops: each.ops.filter(([f]) => f !== 'r') } : each))
}
