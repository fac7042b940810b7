/**
 * Computes when each node was the leader. The source is the nodes' own roles if the run has an inside record, and
 * otherwise the answers to the periodic leader queries.
 */
import type { RunRecord } from '../../../harness/core/results/record.ts'

const MOST_NODES = 16
const MOST_SPANS = 400

export type LeaderLane = { readonly node: string; readonly spans: readonly (readonly [fromNs: number, toNs: number])[] }

/**
 * Returns one lane for each node, sorted by name, or no lanes if the run has no data on leaders. `nodes` adds the known
 * nodes that never led.
 */
export function leaderLanes(record: RunRecord, nodes: readonly string[], endNs: number): readonly LeaderLane[] {
  // The inside record ends soon after the violation, but `nodeRoles` covers the whole run.
  const spansOf =
    record.inside === undefined ? asked(record, endNs) : seenInside(record.nodeRoles ?? record.inside.nodes)
  if (spansOf.size === 0) return []
  return [...new Set([...nodes, ...spansOf.keys()])]
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .slice(0, MOST_NODES)
    .map((node) => ({ node, spans: (spansOf.get(node) ?? []).slice(0, MOST_SPANS) }))
}

type Spans = Map<string, (readonly [number, number])[]>

function asked({ leaders = [] }: RunRecord, endNs: number): Spans {
  const spans: Spans = new Map()
  leaders.forEach(({ timeNs, leader }, i) => {
    const own = spans.get(leader) ?? []
    own.push([timeNs, Math.max(timeNs, leaders[i + 1]?.timeNs ?? endNs)])
    spans.set(leader, own)
  })
  return spans
}

function seenInside(nodes: NonNullable<RunRecord['nodeRoles']>): Spans {
  return new Map(
    nodes.map(({ node, spans }) => [
      node,
      spans.filter(({ role }) => role === 'leader').map(({ fromNs, toNs }) => [fromNs, toNs] as const),
    ]),
  )
}
