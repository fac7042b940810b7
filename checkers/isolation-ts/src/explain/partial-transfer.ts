/** Explains a wrong total by naming the balances that were read and the transfer that the reader saw only in part. */
import type { Meter } from '../budget.ts'
import {
  endsBefore,
  type History,
  type Initial,
  initialOf,
  isAnsweredRead,
  isCommitted,
  type KeyName,
  nameOf,
  type Transaction,
} from '../history.ts'
import { firstFew } from './first-few.ts'

/** All subsets of a counter's increments are tried only if there are at most this many increments. */
const MOST_INCREMENTS = 12

type Increment = { readonly txn: number; readonly key: KeyName; readonly amount: number }

/**
 * A transaction's last read of a counter. `own` is what it had added itself, and `increments` are those of all other
 * transactions.
 */
type Balance = {
  readonly key: KeyName
  readonly read: number
  readonly isNull: boolean
  readonly first: number
  readonly own: number
  readonly increments: Increment[]
}

function balancesRead(history: History, initial: Initial, reader: number): readonly Balance[] {
  const balances = new Map<KeyName, Balance>()
  const own = new Map<KeyName, number>()
  for (const op of history[reader]?.ops ?? []) {
    const [f, key, value] = op
    if (f === 'inc') own.set(key, (own.get(key) ?? 0) + value)
    if (!isAnsweredRead(op) || !Number.isSafeInteger(value ?? 0)) continue
    const first = Number(initialOf(initial, key))
    balances.set(key, {
      key,
      read: Number(value),
      isNull: value === null,
      first,
      own: own.get(key) ?? 0,
      increments: [],
    })
  }
  history.forEach(({ ops }, txn) => {
    for (const [f, key, amount] of ops) {
      if (f !== 'r' && f !== 'inc') balances.delete(key)
      if (f === 'inc' && txn !== reader) balances.get(key)?.increments.push({ txn, key, amount })
    }
  })
  return [...balances.values()]
}

export function totalSentence(history: History, initial: Initial, txn: number): string {
  const reader = nameOf(history, txn)
  const balances = balancesRead(history, initial, txn)
  const total = (part: 'read' | 'first' | 'own') => balances.reduce((sum, each) => sum + BigInt(each[part]), 0n)
  const reads = firstFew(balances, ({ key, read, isNull }) => `${isNull ? null : read} from key ${key}`)
  const own = total('own') === 0n ? '' : ` Before these reads ${reader} had added ${total('own')} itself.`
  return (
    `${reader} read ${reads}: a total of ${total('read')} instead of ${total('first') + total('own')}. ` +
    `These keys start with a total of ${total('first')}, and no whole transfer changes it.${own}`
  )
}

/** Finds the transfer that the reader saw only in part, as far as the values and times prove it. Throws BudgetSpent. */
export function partialTransfer(
  history: History,
  initial: Initial,
  reader: number,
  meter: Meter,
): { readonly transfer?: number; readonly sentence: string } {
  const balances = balancesRead(history, initial, reader)
  const name = nameOf(history, reader)
  const at = (txn: number) => history[txn] as Transaction
  const known: Visibility = (txn) => (endsBefore(history, reader, txn) ? 'missed' : 'open')
  // If no partly seen transfer can be proven, try again assuming that the reader saw every transfer that committed
  // before it began, and no aborted one. That leaves far fewer combinations of transfers that could explain the
  // balances.
  const assumed: Visibility = (txn) => {
    if (at(txn).status === 'aborted') return 'missed'
    return isCommitted(at(txn)) && endsBefore(history, txn, reader) ? 'seen' : known(txn)
  }
  const proved = seenInPart(balances, known, meter)
  const found = proved ?? seenInPart(balances, assumed, meter)
  if (found === undefined) {
    const transfers = new Set(balances.flatMap(({ increments }) => increments.map(({ txn }) => txn)))
    const open = [...transfers].filter((txn) => assumed(txn) === 'open').sort((a, b) => b - a)
    const named = firstFew(open, (txn) => nameOf(history, txn)) || 'none'
    return {
      sentence: `The checker cannot name a transfer that ${name} saw in part. Transfers that may have run at the same time: ${named}.`,
    }
  }
  const [seen, missed] = found
  const excess = balances.reduce((sum, { read, first, own }) => sum + (read - first - own), 0)
  const hasMoreParts = at(seen.txn).ops.filter(([f]) => f === 'inc').length > 2
  const aborted = at(seen.txn).status === 'aborted' ? ', which was aborted' : ''
  const rest =
    hasMoreParts || [seen.amount, -missed.amount].includes(excess) ? '' : ' That alone does not explain the total.'
  const subject =
    proved === undefined
      ? `If ${name} saw every transfer that committed before it began, and no aborted one, then it`
      : name
  return {
    transfer: seen.txn,
    sentence:
      `${subject} saw only a part of ${nameOf(history, seen.txn)}${aborted}: ` +
      `it saw the increment of key ${seen.key} by ${seen.amount} and missed that of key ${missed.key} by ${missed.amount}.${rest}`,
  }
}

type Visibility = (txn: number) => 'seen' | 'missed' | 'open'

/**
 * Finds a bank transfer of which the reader must have seen one increment and missed another. For each account it lists
 * the subsets of increments that add up to the balance read. An increment was seen if all those subsets hold it, and
 * missed if none does.
 */
function seenInPart(
  balances: readonly Balance[],
  visibility: Visibility,
  meter: Meter,
): readonly [Increment, Increment] | undefined {
  const seen: Increment[] = []
  const missed = new Map<number, Increment>()
  for (const { read, first, own, increments } of balances) {
    const { open = [], seen: given = [] } = Object.groupBy(increments, ({ txn }) => visibility(txn))
    if (open.length > MOST_INCREMENTS) continue
    meter.spend(open.length * 2 ** open.length)
    const wanted = given.reduce((rest, { amount }) => rest - amount, read - first - own)
    // Each index of `sums` is a bit mask of the increments that are included in that sum.
    const sums = [0]
    for (const { amount } of open) sums.push(...sums.map((sum) => sum + amount))
    const subsets = [...sums.keys()].filter((subset) => sums[subset] === wanted)
    if (subsets.length === 0) return undefined
    open.forEach((increment, bit) => {
      const holds = (subset: number) => (subset & (1 << bit)) !== 0
      if (subsets.every(holds)) seen.push(increment)
      else if (!subsets.some(holds)) missed.set(increment.txn, increment)
    })
  }
  const part = seen.find(({ txn }) => missed.has(txn))
  return part && [part, missed.get(part.txn) as Increment]
}
