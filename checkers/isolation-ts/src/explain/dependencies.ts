/**
 * Builds Adya's dependencies between a few transactions. Unlike his graph, this one links a version to all later
 * versions.
 */
import type { Meter } from '../budget.ts'
import { isRefutation, type Witness } from '../decision.ts'
import { isCommitted, type KeyName, type Scalar, type Transaction } from '../history.ts'
import type { IndexedHistory, Key } from '../indexed/indexed-history.ts'
import { type Guarantee, isAtLeast } from '../levels.ts'
import { AppendOrder } from '../reads/append-order.ts'
import { type Observation, observe, type Writers } from '../reads/observe.ts'
import { INITIAL, type Read } from '../reads/read.ts'
import { sourcesIn } from '../weak/choose-sources.ts'

/** An edge that says that the transaction `from` must come before the transaction `to`. */
export type Dependency = {
  readonly from: number
  readonly to: number
  /**
   * ww means that `to` wrote after `from`, wr that `to` saw a write of `from`, and rw that `from` missed a write of
   * `to`.
   */
  readonly kind: 'ww' | 'wr' | 'rw' | 'session' | 'real-time'
  readonly key?: KeyName
  /** For wr and rw edges, the index of the read in its transaction. */
  readonly op?: number
  /**
   * The two appended elements that show a ww edge. It is set at read uncommitted, where the appends of two transactions
   * may alternate.
   */
  readonly elements?: readonly [Scalar, Scalar]
  /** This is true if `elements` are ordered only because a read shows the first one without the second. */
  readonly isUnread?: boolean
  /**
   * This is true if the edge rests on a choice that the history leaves open (the order of two writes, or the source of
   * a read). Every other choice also violates the guarantee.
   */
  readonly isAssumed?: boolean
}

/**
 * Returns the dependency edges between the transactions of a reduced history. Choices that the history leaves open are
 * taken from `witness`, an order that satisfies the next weaker level.
 */
export function dependenciesOf(
  part: IndexedHistory,
  guarantee: Guarantee,
  witness: Witness | undefined,
  meter: Meter,
): readonly Dependency[] {
  meter.spend(part.history.length * part.opCount)
  const { committed, unknown } = part.columns
  if (witness === undefined)
    return [...appendOrder(part, committed), ...clientOrder(part, [...committed, ...unknown], guarantee)]
  const choosesOrder = isAtLeast(guarantee.level, 'monotonic-read-committed')
  const aborted = choosesOrder ? [...part.history.keys()].filter((txn) => !witness.order.includes(txn)) : []
  const observation = observe(part, new Map(aborted.map((txn) => [txn, false])))
  if (isRefutation(observation)) return []
  const known = [
    ...observation.reads.all().flatMap((read) => seenBy(read, false)),
    ...observation.indexed.keys().flatMap((key) => versionOrder(key, observation.writersOf(key))),
    ...clientOrder(part, observation.participants, guarantee),
  ]
  return choosesOrder ? [...known, ...chosen(observation, witness, known, meter)] : known
}

function chosen(observation: Observation, witness: Witness, known: readonly Dependency[], meter: Meter): Dependency[] {
  const descendants = descendantsIn(known)
  const isOpen = (first: number, second: number) => first !== INITIAL && descendants.get(first)?.has(second) !== true
  const keys = observation.indexed.keys()
  const inOrder = keys.map(observation.writersOf).map(({ all }) => witness.order.filter((txn) => all.includes(txn)))
  const missedBy = ({ txn, op, key, sources, from }: Read, isAssumed: boolean): Dependency[] => {
    const writers = inOrder[key.id] ?? []
    const missed = observation.indexed.writes.commute(key.id)
      ? writers.filter((to) => !sources.includes(to))
      : writers.slice(writers.indexOf(from) + 1)
    return missed
      .filter((to) => to !== txn)
      .map((to) => ({
        from: txn,
        to,
        kind: 'rw',
        key: key.name,
        op,
        isAssumed: isAssumed || (key.kind === 'register' && isOpen(from, to)),
      }))
  }
  const overwrites = ({ id, name }: Key) =>
    (inOrder[id] ?? []).flatMap((from, at, writers) =>
      writers.slice(at + 1).map((to): Dependency => ({ from, to, kind: 'ww', key: name, isAssumed: isOpen(from, to) })),
    )
  return [
    ...observation.reads.all().flatMap((read) => missedBy(read, false)),
    ...sourcesIn(witness, observation, meter).flatMap((read) => [...seenBy(read, true), ...missedBy(read, true)]),
    ...keys.flatMap(overwrites),
  ]
}

function seenBy({ txn, op, key, sources, count }: Read, isAssumed: boolean): Dependency[] {
  return sources.slice(0, count).map((from) => ({ from, to: txn, kind: 'wr', key: key.name, op, isAssumed }))
}

function versionOrder({ name }: Key, { ordered, unordered }: Writers): Dependency[] {
  return ordered.flatMap((from, at) =>
    [...ordered.slice(at + 1), ...unordered].map((to): Dependency => ({ from, to, kind: 'ww', key: name })),
  )
}

function appendOrder(part: IndexedHistory, readers: readonly number[]): Dependency[] {
  const appends = new AppendOrder(part)
  const shown = readers
    .flatMap((txn) => part.history[txn]?.ops ?? [])
    .flatMap(([f, key, value = null]) => (f === 'r' ? appends.read(part.keyNamed(key), value) : []))
  return [...shown, ...appends.unread()].map((pair) => ({ ...pair, kind: 'ww' }))
}

function clientOrder({ history }: IndexedHistory, txns: readonly number[], guarantee: Guarantee): Dependency[] {
  return txns.flatMap((from) =>
    txns.flatMap((to): Dependency[] => {
      const first = history[from] as Transaction
      const second = history[to] as Transaction
      if (!isCommitted(first)) return []
      if (guarantee.sessionOrder && from < to && first.session !== undefined && first.session === second.session)
        return [{ from, to, kind: 'session' }]
      return guarantee.realTime && Number(first.end) < Number(second.start) ? [{ from, to, kind: 'real-time' }] : []
    }),
  )
}

function descendantsIn(edges: readonly Dependency[]): ReadonlyMap<number, ReadonlySet<number>> {
  const outgoing = Map.groupBy(edges, ({ from }) => from)
  return new Map(
    [...outgoing.keys()].map((start) => {
      const reached = new Set([start])
      for (const txn of reached) for (const { to } of outgoing.get(txn) ?? []) reached.add(to)
      return [start, reached]
    }),
  )
}
