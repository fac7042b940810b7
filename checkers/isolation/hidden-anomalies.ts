/**
 * Finds the anomalies behind the one that the checker reports, by taking each out of the history and checking the rest. Leaving out
 * reads, or all statements on a key, cannot create a violation.
 */
import { type Anomaly, checkIsolation, type Guarantee, type History } from 'isolation-ts'
import { DEFAULT_BUDGET } from '../../harness/contracts/checker.ts'
import { LOSS_UNDECIDED, SEARCH_UNFINISHED } from '../proof-of-loss.ts'
import { anomalyName } from './anomalies.ts'
import { judgeTransactions } from './judge.ts'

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
  const found = new Map<string, Anomaly>()
  let left = TRANSACTIONS_MAX
  const judged = (part: History) => {
    left -= part.length
    return judgeTransactions(part, asked, DEFAULT_BUDGET)
  }
  const setAside = new Set<number>()
  const rest = () => withoutReads(history, (txn) => setAside.has(txn))
  /** Sets aside further anomalies of the names found so far. Checking only a few keys makes that cheap. */
  function thinOut(keys: Anomaly['keys']): void {
    const part = rest()
      .map((each, txn) => ({ ...each, txn, ops: each.ops.filter(([, key]) => keys.includes(key)) }))
      .filter(({ ops }) => ops.length > 0)
    const inHistory = (at: number) => part[at]?.txn as number
    for (let before = -1; left > 0 && before < setAside.size; ) {
      before = setAside.size
      const {
        verdict,
        anomalies: [anomaly],
      } = judged(withoutReads(part, (at) => setAside.has(inHistory(at))))
      if (verdict !== 'invalid' || anomaly === undefined || !found.has(anomalyName(anomaly))) return
      for (const at of anomaly.transactions) setAside.add(inHistory(at))
    }
  }
  for (let before = -1; left > 0 && before < setAside.size; ) {
    before = setAside.size
    const {
      verdict,
      anomalies: [anomaly],
      undecided,
    } = judged(rest())
    if (verdict === 'unknown' && undecided.length > 0) break
    if (verdict !== 'invalid' || anomaly === undefined) return { found: [...found.values()] }
    for (const txn of anomaly.transactions) setAside.add(txn)
    if (found.has(anomalyName(anomaly))) thinOut(anomaly.keys)
    else found.set(anomalyName(anomaly), anomaly)
  }
  return { found: [...found.values()], doubt: SEARCH_UNFINISHED }
}

function withoutReads(history: History, isChosen: (txn: number) => boolean): History {
  return history.map((each, txn) => (isChosen(txn) ? { ...each, ops: each.ops.filter(([f]) => f !== 'r') } : each))
}
