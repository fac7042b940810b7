/**
 * Decides prefix, snapshot isolation and serializable, by looking for an order of events in which each read returns
 * what was committed before its transaction began. That is NP-complete (Papadimitriou 1979; Biswas and Enea 2019).
 * There are three stages, each more expensive than the last: edges that the reads show, edges that follow from those
 * (saturate.ts), and a search for the rest (search.ts).
 */
import type { Meter } from '../budget.ts'
import { type Decision, isRefutation } from '../decision.ts'
import { Events } from '../events.ts'
import type { Guarantee } from '../levels.ts'
import type { Observation, Writers } from '../reads/observe.ts'
import { INITIAL, type OpenRead, type Read } from '../reads/read.ts'
import { NO_READ } from '../reads/reads.ts'
import { EventOrder } from './event-order.ts'
import { saturate } from './saturate.ts'
import { Search } from './search.ts'
import { Sweep } from './sweep.ts'

/**
 * A reader must come before every writer of the key that it did not see. With more such writers than this, those edges
 * are left to the search, because their number could become quadratic.
 */
const DIRECT_EDGES_MAX = 16
/**
 * The inference of further edges (saturate.ts) is skipped if there are at most this many unexplained reads per
 * transaction, because the search is then faster without it.
 */
const SATURATION_SHARE = 0.02

export function decideStrong(
  observation: Observation,
  guarantee: Guarantee,
  meter: Meter,
  maySaturate = true,
): Decision {
  const { indexed, reads, participants, writersOf, ambiguous } = observation
  const events = new Events(indexed, participants, guarantee, meter)
  if (guarantee.realTime) events.addRealTime()
  events.addVersionOrders(observation)
  const open: OpenRead[] = []
  for (let row = 0; row < reads.from.length; row++) {
    if (reads.from[row] === NO_READ) continue
    const read = reads.get(row)
    if (!addEdges(events, read, writersOf(read.key))) open.push({ txn: read.txn, key: read.key, from: read.from })
  }
  const saturates = maySaturate && (ambiguous.length > 0 || open.length > SATURATION_SHARE * participants.length)
  const saturated = saturates ? saturate(events, observation, open, meter) : undefined
  if (saturated !== undefined && isRefutation(saturated)) return saturated
  const first = saturated?.order ?? events.likelyOrder()
  if (isRefutation(first)) return first
  if (open.length + ambiguous.length === 0 && !events.excludesWriters) return events.witness(first)
  const order = new EventOrder(events.graph, first, meter)
  const sweep = new Sweep({ ...observation, reads: open }, events, order, saturated?.reachability, meter)
  if (new Search(order, meter).solve(() => sweep.nextRepairs())) return events.witness(order.events)
  return events.refutation(sweep.lastBroken)
}

/**
 * Adds the ordering edges that follow from what a read returned. Returns true if every order with these edges explains
 * the read. Otherwise the read is left to the search.
 */
function addEdges(
  events: Events,
  { txn, key, sources, count, from }: Read,
  { all, ordered, unordered }: Writers,
): boolean {
  if (key.kind === 'set') {
    const seen = new Set(sources)
    for (const writer of all) {
      if (seen.has(writer)) events.graph.add(events.commit(writer), events.begin(txn))
      else addMissed(events, txn, writer)
    }
    return true
  }
  if (from !== INITIAL) events.graph.add(events.commit(from), events.begin(txn))
  if (key.kind === 'register' && from !== INITIAL) return all.length === 1
  if (count < ordered.length) addMissed(events, txn, ordered[count] as number)
  else if (unordered.length > DIRECT_EDGES_MAX) return false
  else for (const writer of unordered) addMissed(events, txn, writer)
  return true
}

function addMissed(events: Events, reader: number, writer: number): void {
  if (reader !== writer) events.graph.add(events.begin(reader), events.commit(writer))
}
