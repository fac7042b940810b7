/**
 * Checks the commit order of a witness without looking at operations. A transaction's place is its index in that order.
 */
import type { Arena } from '../arena.ts'
import type { Witness } from '../decision.ts'
import { type History, isCommitted, nameOf, type Transaction } from '../history.ts'
import type { Guarantee } from '../levels.ts'

/**
 * The commit order with its sessions and snapshots. Without session order, each transaction counts as its own session.
 */
export type Schedule = {
  readonly witness: Witness
  /** The position of each transaction in the commit order, or -1 if it did not commit. */
  readonly places: Int32Array
  /** For each position in the commit order, the number of commits that the transaction can see. */
  readonly snapshots: Int32Array
  /** For each position in the commit order, the previous committed transaction of the same session, or -1. */
  readonly previous: Int32Array
  /**
   * Identifies each transaction's session by the commit position of that session's first committed transaction. It is
   * indexed by commit position too. A transaction of unknown outcome counts as its own session.
   */
  readonly sessions: Int32Array
  /** Holds 1 for a transaction that has a committed successor in its session. It is indexed by commit position. */
  readonly isContinued: Uint8Array
}

/**
 * Validates a claimed commit order, and returns it with its snapshots and sessions. If the order is invalid, it returns
 * a sentence that says why.
 */
export function scheduleOf(history: History, guarantee: Guarantee, witness: Witness, arena: Arena): Schedule | string {
  const { level, sessionOrder, realTime } = guarantee
  const schedule = {
    witness,
    places: arena.ints(history.length).fill(-1),
    snapshots: arena.ints(witness.order.length),
    previous: arena.ints(witness.order.length),
    sessions: arena.ints(witness.order.length),
    isContinued: new Uint8Array(witness.order.length),
  }
  const snapshots = level === 'prefix' || level === 'snapshot-isolation' ? witness.snapshots : undefined
  return (
    setPlaces(history, schedule, snapshots) ??
    setSessions(history, schedule, sessionOrder) ??
    sourcesProblem(history, schedule) ??
    (realTime ? realTimeProblem(history, schedule) : undefined) ??
    schedule
  )
}

/**
 * Fills in each transaction's commit position and snapshot. Returns an error message if a transaction cannot commit
 * there or a snapshot is malformed.
 */
function setPlaces(
  history: History,
  { witness, places, snapshots }: Schedule,
  given: Witness['snapshots'],
): string | undefined {
  for (let place = 0; place < witness.order.length; place++) {
    const txn = witness.order[place] as number
    const snapshot = Math.min(place, given?.[place] ?? place)
    if (places[txn] !== -1) return `${nameOf(history, txn)} cannot commit here`
    if (snapshot >>> 0 !== snapshot) return `the snapshot of ${nameOf(history, txn)} is no number of commits`
    places[txn] = place
    snapshots[place] = snapshot
  }
  return undefined
}

/**
 * Links each transaction to its predecessor in its session. Returns an error message if the commit order breaks a
 * session, lacks a committed transaction or holds an aborted one.
 */
function setSessions(history: History, schedule: Schedule, sessionOrder: boolean): string | undefined {
  const { places, snapshots, previous, sessions, isContinued } = schedule
  const latest = new Map<Transaction['session'], number>()
  for (let txn = 0; txn < history.length; txn++) {
    const { status = 'committed', session } = history[txn] as Transaction
    const place = places[txn] as number
    if (place === -1 && status === 'committed') return `${nameOf(history, txn)} committed, but the order lacks it`
    if (place === -1) continue
    if (status === 'aborted') return `${nameOf(history, txn)} cannot commit here`
    const before = latest.get(session) ?? -1
    if (before >= (snapshots[place] as number)) return `${nameOf(history, txn)} does not follow its session`
    previous[place] = before
    const continues = before !== -1 && status === 'committed'
    if (continues) isContinued[before] = 1
    sessions[place] = continues ? (sessions[before] as number) : place
    if (sessionOrder && session !== undefined && status === 'committed') latest.set(session, place)
  }
  return undefined
}

function sourcesProblem(history: History, { witness, places }: Schedule): string | undefined {
  const precedes = (source: number, txn: number) =>
    places[source] !== -1 && Number(places[source]) < Number(places[txn])
  const ahead = witness.readsFrom?.find(({ txn, sources }) => !sources.every((source) => precedes(source, txn)))
  return ahead && `${nameOf(history, ahead.txn)} reads from a transaction that did not commit before it`
}

function realTimeProblem(history: History, { witness: { order }, snapshots }: Schedule): string | undefined {
  const firstEndFrom = new Float64Array(order.length + 1).fill(Number.POSITIVE_INFINITY)
  for (let place = order.length - 1; place >= 0; place--) {
    const transaction = history[order[place] as number] as Transaction
    const end = isCommitted(transaction) ? Number(transaction.end) : Number.POSITIVE_INFINITY
    firstEndFrom[place] = Math.min(end, firstEndFrom[place + 1] as number)
  }
  const stale = order.find(
    (txn, place) => !((firstEndFrom[snapshots[place] as number] as number) >= Number(history[txn]?.start)),
  )
  if (stale === undefined) return undefined
  return `${nameOf(history, stale)} does not follow a transaction that committed before it began`
}
