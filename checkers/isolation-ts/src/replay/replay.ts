/**
 * Checks a witness against the definition of its level. It executes the history as it was given and uses nothing that the
 * deciders derived, so a bug in a decider cannot make a history pass.
 */
import { Arena } from '../arena.ts'
import type { Witness } from '../decision.ts'
import { type History, type Initial, isCommitted, nameOf, type Transaction } from '../history.ts'
import type { Guarantee } from '../levels.ts'
import { DirtyReads } from './dirty-reads.ts'
import { type Schedule, wrongReader } from './execute.ts'
import { Store } from './store.ts'

/** Why the witness does not explain the history; undefined if it does. */
export function replayProblem(
  history: History,
  guarantee: Guarantee,
  witness: Witness,
  initial: Initial = null,
): string | undefined {
  return replayIn(new Arena(), history, guarantee, witness, initial)
}

/** As `replayProblem`. It takes only unused memory from the arena. */
export function replayIn(
  arena: Arena,
  history: History,
  guarantee: Guarantee,
  witness: Witness,
  initial: Initial,
): string | undefined {
  const { level, sessionOrder, realTime } = guarantee
  // Session order only adds demands, and with it the readers of a session share one search for their ancestors.
  if (
    level === 'causal' &&
    !sessionOrder &&
    !replayIn(arena, history, { ...guarantee, sessionOrder: true }, witness, initial)
  )
    return undefined
  const schedule = scheduleOf(history, guarantee, witness, arena)
  if (typeof schedule === 'string') return schedule
  const { places, snapshots } = schedule
  const name = (place: number) => nameOf(history, witness.order[place] as number)
  const precedes = (source: number, txn: number) =>
    places[source] !== -1 && Number(places[source]) < Number(places[txn])
  const ahead = witness.readsFrom?.find(({ txn, sources }) => !sources.every((source) => precedes(source, txn)))
  if (ahead !== undefined) return `${nameOf(history, ahead.txn)} reads from a transaction that did not commit before it`
  const stale = realTime ? againstRealTime(history, witness.order, snapshots) : -1
  if (stale !== -1) return `${name(stale)} does not follow a transaction that committed before it began`
  const wrongRead = (place: number) =>
    place === -1 ? undefined : `${name(place)} read what it cannot read at its place`
  if (level === 'read-uncommitted') return wrongRead(new DirtyReads(history, places, initial).wrongReader())
  const store = new Store(history, initial, arena)
  const wrong = wrongReader(history, level, schedule, store, arena)
  const second = level === 'snapshot-isolation' ? overlappingWriter(store, snapshots) : -1
  return second === -1 ? wrongRead(wrong) : `${name(second)} overlaps another writer of its key`
}

/** Or why the witness is no order of the committed transactions and their sessions. */
function scheduleOf(
  history: History,
  { level, sessionOrder }: Guarantee,
  witness: Witness,
  arena: Arena,
): Schedule | string {
  const { order } = witness
  const given = level === 'prefix' || level === 'snapshot-isolation' ? witness.snapshots : undefined
  const places = arena.ints(history.length).fill(-1)
  const snapshots = arena.ints(order.length)
  const previous = arena.ints(order.length)
  const sessions = arena.ints(order.length)
  for (let place = 0; place < order.length; place++) {
    const txn = order[place] as number
    const snapshot = Math.min(place, given?.[place] ?? place)
    if (places[txn] !== -1) return `${nameOf(history, txn)} cannot commit here`
    if (snapshot >>> 0 !== snapshot) return `the snapshot of ${nameOf(history, txn)} is no number of commits`
    places[txn] = place
    snapshots[place] = snapshot
  }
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
    sessions[place] = before !== -1 && status === 'committed' ? (sessions[before] as number) : place
    if (sessionOrder && session !== undefined && status === 'committed') latest.set(session, place)
  }
  return { witness, places, snapshots, previous, sessions }
}

/** The place of a writer whose snapshot lacks the version that it replaces, or -1. */
function overlappingWriter({ count, writers, earlier }: Store, snapshots: Int32Array): number {
  for (let write = 1; write <= count; write++) {
    const writer = writers[write] as number
    const replaced = writers[earlier[write] as number] as number
    if (replaced !== writer && replaced >= (snapshots[writer] as number)) return writer
  }
  return -1
}

/** The place of a transaction whose snapshot lacks one that ended before it began, or -1. */
function againstRealTime(history: History, order: readonly number[], snapshots: Int32Array): number {
  const firstEndFrom = new Float64Array(order.length + 1).fill(Number.POSITIVE_INFINITY)
  for (let place = order.length - 1; place >= 0; place--) {
    const transaction = history[order[place] as number] as Transaction
    const end = isCommitted(transaction) ? Number(transaction.end) : Number.POSITIVE_INFINITY
    firstEndFrom[place] = Math.min(end, firstEndFrom[place + 1] as number)
  }
  return order.findIndex(
    (txn, place) => !((firstEndFrom[snapshots[place] as number] as number) >= Number(history[txn]?.start)),
  )
}
