/**
 * Checks the invariant of Jepsen's bank test. If no transaction changes the total of some counters, then a reader of
 * all of them that sees only whole transactions gets the initial total. A search over orders would need exponential
 * time to prove that.
 */
import type { Meter } from '../budget.ts'
import { type Refutation, refutedBy } from '../decision.ts'
import type { Key } from '../indexed/indexed-history.ts'
import type { Observation } from './observe.ts'

export function wrongTotal({ ambiguous, writersOf }: Observation, meter: Meter): Refutation | undefined {
  const keepTotal = (keys: readonly Key[]): boolean => {
    const changes = new Map<number, bigint>()
    for (const key of keys)
      for (const txn of writersOf(key).all)
        changes.set(txn, (changes.get(txn) ?? 0n) + BigInt(key.amounts?.get(txn) ?? 0))
    meter.spend(keys.length * changes.size)
    return [...changes.values()].every((change) => change === 0n)
  }
  const tried = new Set<string>()
  const reads = ambiguous.filter(({ key }) => key.kind === 'counter')
  for (const [txn, own] of Map.groupBy(reads, (read) => read.txn)) {
    const sums = new Map(own.map(({ key, sum }) => [key, BigInt(sum)]))
    const excess = [...sums.values()].reduce((total, sum) => total + sum)
    const group = `${[...sums.keys()].map(({ id }) => id).sort()}`
    if (sums.size < 2 || excess === 0n || tried.has(group)) continue
    if (keepTotal([...sums.keys()])) return refutedBy({ name: 'wrong-total', txn, op: own[0]?.op ?? 0 })
    tried.add(group)
  }
  return undefined
}
