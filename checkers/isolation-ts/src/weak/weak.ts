/**
 * Decides the levels from read committed to causal, for reads whose sources are known. Each level says which writers
 * are visible to a read. A visible writer must commit before the writer of the version that was read. Visibility does
 * not depend on the commit order, so one search for a cycle decides (Biswas and Enea, "On the Complexity of Checking
 * Transactional Consistency", OOPSLA 2019).
 */
import type { Meter } from '../budget.ts'
import { type Decision, isRefutation } from '../decision.ts'
import { Events } from '../events.ts'
import type { Graph } from '../graph.ts'
import { LIST } from '../indexed/columns.ts'
import type { Guarantee } from '../levels.ts'
import type { Observation } from '../reads/observe.ts'
import { showAncestors } from './ancestors.ts'
import { Demands } from './demands.ts'
import { VisibleSessions } from './visible-sessions.ts'
import { VisibleSources } from './visible-sources.ts'

export function decideWeak(observation: Observation, guarantee: Guarantee, meter: Meter): Decision {
  const { level, sessionOrder, realTime } = guarantee
  const { indexed, reads, participants, ambiguous } = observation
  const events = new Events(indexed, participants, guarantee, meter)
  const { graph } = events
  graph.addAll(reads.from, indexed.columns.txns)
  if (reads.hasSeveralSources) addEarlierSources(graph, observation, level === 'causal')
  const demands = new Demands(observation, graph)
  if (level === 'causal') {
    const order = graph.sorted()
    if ('cycle' in order) return events.refutation(order.cycle)
    showAncestors(observation, graph, order, demands, meter)
  } else if (level !== 'read-committed') {
    new VisibleSources(observation, level === 'read-atomic' ? 'all reads' : 'later reads', demands, meter).showAll()
    if (level === 'read-atomic' && sessionOrder) new VisibleSessions(observation, demands, meter).showAll()
  }
  if (demands.refutation !== undefined) return demands.refutation
  events.addVersionOrders(observation)
  if (realTime) events.addRealTime()
  // If some reads have several possible writers, estimate the order in which the transactions really ran. The later
  // search for those reads' writers uses it as its first guess.
  const order = ambiguous.length > 0 ? events.likelyOrder() : events.order()
  return isRefutation(order) ? order : events.witness(order)
}

function addEarlierSources(graph: Graph, { indexed, reads }: Observation, isCausal: boolean): void {
  const { txns, keys } = indexed.columns
  reads.earlierCounts.forEach((count, read) => {
    // A list read needs an edge only from the last appender that it saw, since the version order puts the earlier
    // appenders before that one. Causal consistency is the exception: it needs an edge from each, because version order
    // is not causality.
    if (!isCausal && indexed.writes.kinds[keys[read] as number] === LIST) return
    for (let at = 0; at < count; at++) graph.add(reads.earlierSource(read, at), txns[read] as number)
  })
}
