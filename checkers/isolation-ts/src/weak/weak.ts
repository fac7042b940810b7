/**
 * Read committed up to causal, for reads whose sources are known. Each level says which writers are visible to a read. A visible
 * writer must commit before the writer of the version that was read. Visibility does not depend on the commit order, so one
 * search for a cycle decides (Biswas and Enea, "On the Complexity of Checking Transactional Consistency", OOPSLA 2019).
 */
import type { Meter } from '../budget.ts'
import { type Decision, isRefutation, type Refutation } from '../decision.ts'
import { Events } from '../events.ts'
import type { Graph } from '../graph.ts'
import { LIST } from '../indexed/columns.ts'
import type { Guarantee } from '../levels.ts'
import type { Observation } from '../reads/observe.ts'
import { INITIAL } from '../reads/read.ts'
import { showAncestors } from './ancestors.ts'
import { type MustSee, showSessions, showSources } from './visibility.ts'

export function decideWeak(observation: Observation, guarantee: Guarantee, meter: Meter): Decision {
  const { level, sessionOrder, realTime } = guarantee
  const { indexed, reads, participants, ambiguous } = observation
  const { txns, keys } = indexed.columns
  const events = new Events(indexed, participants, guarantee, meter)
  const { graph } = events
  graph.addAll(reads.from, txns)
  if (reads.hasSeveralSources) addEarlierSources(graph, observation, level === 'causal')
  let missed: Refutation | undefined
  const sourceSets = new Map<number, ReadonlySet<number>>()
  const mustSee: MustSee = (read, writer) => {
    const from = reads.from[read] as number
    const txn = txns[read] as number
    if (writer === from || writer === txn) return
    if (indexed.writes.commute(keys[read] as number)) {
      if (!sourceSets.has(read)) sourceSets.set(read, new Set(reads.get(read).sources))
      if (sourceSets.get(read)?.has(writer) !== true) missed ??= { suspects: [txn, writer] }
    } else if (from === INITIAL) missed ??= { suspects: [txn, writer] }
    else graph.add(writer, from)
  }
  if (level === 'causal') {
    const order = graph.sorted()
    if ('cycle' in order) return events.refutation(order.cycle)
    showAncestors(observation, graph, order, mustSee, meter)
  } else if (level !== 'read-committed') {
    showSources(observation, level === 'read-atomic' ? 'all reads' : 'later reads', mustSee, meter)
    if (level === 'read-atomic' && sessionOrder) showSessions(observation, mustSee, meter)
  }
  if (missed !== undefined) return missed
  events.addVersionOrders(observation)
  if (realTime) events.addRealTime()
  // The search for the sources of ambiguous reads starts from this order.
  const order = ambiguous.length > 0 ? events.likelyOrder() : events.order()
  return isRefutation(order) ? order : events.witness(order)
}

function addEarlierSources(graph: Graph, { indexed, reads }: Observation, isCausal: boolean): void {
  const { txns, keys } = indexed.columns
  reads.earlierCounts.forEach((count, read) => {
    // The earlier writers of a list precede its last one anyway. Only causality needs their own edges.
    if (!isCausal && indexed.writes.kinds[keys[read] as number] === LIST) return
    for (let at = 0; at < count; at++) graph.add(reads.earlierSource(read, at), txns[read] as number)
  })
}
