/** Compares the checker with brute-force enumeration on one random history, at every isolation level. */
import assert from 'node:assert/strict'
import { type Anomaly, allowsRealTime, checkIsolation, type Guarantee, type History, LEVELS } from 'isolation-ts'
import { partOf } from '../../../checkers/isolation-ts/src/explain/shrink.ts'
import { IndexedHistory } from '../../../checkers/isolation-ts/src/indexed/indexed-history.ts'
import { keptByEnumeration } from './enumerate.ts'
import { type ObjectKind, randomHistory } from './random-history.ts'

/**
 * Throws if the two disagree. Returns the anomaly found at each level, or an empty list if the history has no read to
 * check.
 */
export function compareWithEnumeration(
  seed: number,
  object: ObjectKind,
  most?: number,
): readonly (Anomaly | undefined)[] {
  const timed = randomHistory(seed, object, most)
  const history = seed % 3 === 0 ? timed.map(({ start: _, end: __, ...rest }) => rest) : timed
  /** Once enumeration refutes a level, the stronger levels are taken as refuted too, which saves slow enumerations. */
  let isKept = true
  return LEVELS.flatMap((level) => {
    const guarantee = { level, sessionOrder: seed % 2 === 0, realTime: seed % 3 === 1 && allowsRealTime(level) }
    try {
      const outcome = checkIsolation(history, guarantee)
      if (outcome.verdict === 'undecided' && outcome.reason === 'no-reads') return []
      const wasKept = isKept
      isKept &&= keptByEnumeration(history, guarantee)
      assert.equal(outcome.verdict, isKept ? 'kept' : 'violated')
      if (outcome.verdict !== 'violated') return [undefined]
      if (wasKept || level === 'serializable') assertMinimal(history, guarantee, outcome.anomaly)
      return [outcome.anomaly]
    } catch (cause) {
      throw new Error(JSON.stringify({ seed, object, guarantee, history }), { cause })
    }
  })
}

function assertMinimal(history: History, asked: Guarantee, { name, breaks, transactions, cycle }: Anomaly): void {
  if (name === 'wrong-total') return
  const part = (txns: readonly number[]) => partOf(new IndexedHistory(history, null), txns).history
  assert(!keptByEnumeration(part(transactions), breaks), 'the transactions break the guarantee alone')
  for (const left of transactions)
    assert(keptByEnumeration(part(transactions.filter((txn) => txn !== left)), asked), 'each is needed')
  assert(
    cycle.every(({ from }, at) => from === cycle.at(at - 1)?.to),
    'the edges form a cycle',
  )
}
