/** Compares the value of one key with the transactions that wrote it. */
import { implies } from 'isolation-ts'
import { guaranteeNamed, type Statement } from '../isolation.ts'

/** `start` and `end` are positions in the order of the run's events. */
export type TxnCall = {
  readonly node: string
  readonly start: number
  readonly end: number
  readonly outcome: 'ok' | 'fail' | 'info'
}

export type TxnWrite = TxnCall & { readonly f: Exclude<Statement[0], 'r'>; readonly value: number }

/** Says whether `other` may have been unaware of `write`, and replaced it in a lost update that the isolation level allows. */
export type MayErase = (other: TxnWrite, write: TxnWrite) => boolean

/** From snapshot isolation on, every transaction sees a prefix of one order of the commits. */
export function hasCommitOrder(isolation: string): boolean {
  return implies(guaranteeNamed(isolation), guaranteeNamed('snapshot-isolation'))
}

/** Two writers can miss each other if they ran at the same time, or if one of them used a late replica. */
export function lostUpdatesAt(isolation = 'serializable', isLate = (_node: string) => false): MayErase {
  if (hasCommitOrder(isolation)) return () => false
  return (a, b) => a.start !== b.start && (!(precedes(a, b) || precedes(b, a)) || isLate(a.node) || isLate(b.node))
}

/** A transaction with an unknown outcome may take effect at any later time. */
function precedes(a: TxnCall, b: TxnCall): boolean {
  return a.outcome !== 'info' && a.end < b.start
}

/** Returns true if the value accounts for every committed write. */
export function showsAll(writes: readonly TxnWrite[], value: Statement[2], mayErase: MayErase): boolean {
  if (writes[0]?.f !== 'inc') return missingWrites(writes, value, mayErase)?.length === 0
  const committed = writes.filter(isCommitted)
  if (Number(value) === total(committed)) return true
  const due = dueIncrements(writes, mayErase)
  const optional = writes.filter((write) => write.outcome !== 'fail' && !due.includes(write))
  const rest = Number(value) - total(due)
  // A lost update leaves the other update, so it cannot explain a counter that shows no write at all.
  return (rest === 0 && due.length > 0) || someAddUpTo(optional, rest)
}

/**
 * Returns the committed writes that the value certainly lacks, or undefined if the value is wrong in another way than by a loss.
 * A counter can prove a loss without showing which write is lost, so an empty list does not imply `showsAll`.
 */
export function missingWrites(
  writes: readonly TxnWrite[],
  value: Statement[2],
  mayErase: MayErase,
): readonly TxnWrite[] | undefined {
  const committed = writes.filter(isCommitted)
  if (value === null) return committed
  if (writes[0]?.f === 'inc') return missingIncrements(writes, Number(value), mayErase)
  const values = new Set([value].flat())
  const shown = writes.filter((write) => values.has(write.value))
  if (shown.length < values.size) return undefined
  const replaces = (other: TxnWrite, write: TxnWrite) =>
    (write.f === 'w' && !precedes(other, write)) || mayErase(other, write)
  return committed.filter((write) => !values.has(write.value) && !shown.some((other) => replaces(other, write)))
}

function missingIncrements(
  writes: readonly TxnWrite[],
  sum: number,
  mayErase: MayErase,
): readonly TxnWrite[] | undefined {
  const possible = writes.filter(({ outcome }) => outcome !== 'fail')
  if (sum !== 0 && !someAddUpTo(possible, sum)) return undefined
  // By chance, one increment too many can give the same sum as several lost ones. The simpler explanation wins.
  const excess = sum - total(writes.filter(isCommitted))
  if (writes.some(({ value }) => value === excess) && !possible.some(({ value }) => value === -excess)) return undefined
  const othersThan = (write: TxnWrite) => possible.filter((other) => other !== write)
  return dueIncrements(writes, mayErase).filter(
    (write) => sum !== write.value && !someAddUpTo(othersThan(write), sum - write.value),
  )
}

function dueIncrements(writes: readonly TxnWrite[], mayErase: MayErase): readonly TxnWrite[] {
  return writes.filter(
    (write) => isCommitted(write) && !writes.some((other) => other.outcome !== 'fail' && mayErase(other, write)),
  )
}

/** Decides whether one or more of the increments have this sum. Bit `zero + n` of `sums` says that some of them add up to n. */
export function someAddUpTo(increments: readonly TxnWrite[], sum: number): boolean {
  const zero = -total(increments.filter(({ value }) => value < 0))
  let sums = 0n
  for (const { value } of increments) sums |= (sums | (1n << BigInt(zero))) << BigInt(value)
  return zero + sum >= 0 && ((sums >> BigInt(zero + sum)) & 1n) === 1n
}

export function isCommitted({ outcome }: TxnCall): boolean {
  return outcome === 'ok'
}

export function total(increments: readonly TxnWrite[]): number {
  return increments.reduce((sum, { value }) => sum + value, 0)
}
