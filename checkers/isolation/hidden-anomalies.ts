/**
 * Finds the anomalies behind the one that the checker reports, by taking each out of the history and checking the rest. Leaving out
 * reads cannot create a violation.
 */
import { type Anomaly, checkIsolation, type Guarantee, type History } from 'isolation-ts'
import { DEFAULT_BUDGET } from '../../harness/contracts/checker.ts'
import type { Doubt } from '../../harness/core/doubts/doubt.ts'
import { LOSS_UNDECIDED, SEARCH_UNFINISHED } from '../proof-of-loss.ts'
import { anomalyName } from './anomalies.ts'
import { judgeTransactions } from './judge.ts'

/** A frequent anomaly is first taken out of groups of this many transactions, and then out of larger ones. */
const NEIGHBOURS_MIN = 32
const STEPS_PER_NEIGHBOUR = 2_000
/** The limit on the transactions that all rounds check together. */
const TRANSACTIONS_MAX = 1_000_000

/** The final reads begin after the index `final`. Without it, losses are left to another checker. `doubt` says why there may be still more anomalies. */
export function hiddenInTransactions(
  history: History,
  asked: Guarantee,
  final: number | undefined,
): { readonly found: readonly Anomaly[]; readonly doubt?: string | Doubt } {
  const verdictOf = (part: History, guarantee: Guarantee) =>
    checkIsolation(part, { ...guarantee, ...DEFAULT_BUDGET }).verdict
  if (verdictOf(history, { ...asked, sessionOrder: false, realTime: false }) === 'kept') {
    if (final === undefined) return { found: [] }
    // Only the order in time is wrong. A lost write looks like that too, but it would also spoil the final reads.
    const onlyFinalReads = withoutReads(history, (txn) => Number(history[txn]?.start) < final)
    return { found: [], ...(verdictOf(onlyFinalReads, asked) !== 'kept' && { doubt: LOSS_UNDECIDED }) }
  }
  const found = new Map<string, Anomaly>()
  let left = TRANSACTIONS_MAX
  const judged = (part: History, steps = DEFAULT_BUDGET.steps) => {
    left -= part.length
    return judgeTransactions(part, asked, { ...DEFAULT_BUDGET, steps })
  }
  const setAside = new Set<number>()
  const writers = writersIn(history)
  /** Sets aside further anomalies of the names found so far. It checks only a few neighbours and the writes that they read, which is cheap. */
  function thinOut(from: number, size: number): void {
    const near = history.slice(from, from + size).flatMap((each, at) => [from + at, ...writers(each)])
    const txns = [...new Set(near)].sort((a, b) => a - b)
    const part = txns.flatMap((txn) => history[txn] ?? [])
    const isMuted = (txn = -1) => txn < from || txn >= from + size || setAside.has(txn)
    for (let before = -1; left > 0 && before < setAside.size; ) {
      before = setAside.size
      const rest = withoutReads(part, (at) => isMuted(txns[at]))
      const steps = STEPS_PER_NEIGHBOUR * size
      if (checkIsolation(rest, { ...asked, ...DEFAULT_BUDGET, steps }).verdict !== 'violated') return
      const [anomaly] = judged(rest, steps).anomalies
      if (anomaly === undefined || !found.has(anomalyName(anomaly))) return
      for (const at of anomaly.transactions) setAside.add(txns[at] as number)
    }
  }
  let size = NEIGHBOURS_MIN
  for (let before = -1; left > 0 && before < setAside.size; ) {
    before = setAside.size
    const { verdict, anomalies, undecided } = judged(withoutReads(history, (txn) => setAside.has(txn)))
    const [anomaly] = anomalies
    if (verdict === 'unknown' && undecided.length > 0) break
    if (verdict !== 'invalid' || anomaly === undefined) return { found: [...found.values()] }
    for (const txn of anomaly.transactions) setAside.add(txn)
    if (!found.has(anomalyName(anomaly))) {
      found.set(anomalyName(anomaly), anomaly)
      size = NEIGHBOURS_MIN
    } else if (size < history.length) {
      for (let from = 0; from < history.length; from += size / 2) thinOut(from, size)
      size *= 4
    }
  }
  return { found: [...found.values()], doubt: SEARCH_UNFINISHED }
}

function withoutReads(history: History, isChosen: (txn: number) => boolean): History {
  return history.map((each, txn) => (isChosen(txn) ? { ...each, ops: each.ops.filter(([f]) => f !== 'r') } : each))
}

/** Returns a function that lists the transactions whose writes a given one read. */
function writersIn(history: History): (reader: History[number]) => readonly number[] {
  const writers = new Map<string, number>()
  for (const [txn, { ops }] of history.entries())
    for (const [f, key, value] of ops) if (f !== 'r') writers.set(`${key} ${value}`, txn)
  return ({ ops }) =>
    ops.flatMap(([, key, value]) => [value].flat().flatMap((each) => writers.get(`${key} ${each}`) ?? []))
}
