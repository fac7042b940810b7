/**
 * Computes when each node was the leader. The source is the nodes' own roles if the record has them, and
 * otherwise the answers to the periodic leader queries.
 */

import { phaseMarks } from '../../../harness/core/history/before-closing.ts'
import type { History } from '../../../harness/core/history/history.ts'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { faultViews, fromItsBeginning } from '../../fault-view.ts'
import { TERM_COLOURS } from '../raft/raft-style.ts'

const MOST_NODES = 16
const MOST_SPANS = 400

/** A period of leadership. `term` is absent if the leader was found by polling. `colour` is an index into the chart's palette. */
type LeaderSpan = { readonly fromNs: number; readonly toNs: number; readonly colour: number; readonly term?: number }

export type LeaderLane = { readonly node: string; readonly spans: readonly LeaderSpan[] }

/**
 * Returns one lane for each node, sorted by name, or no lanes if the run has no data on leaders. `nodes` adds the known
 * nodes that never led.
 */
export function leaderLanes(record: RunRecord, nodes: readonly string[], endNs: number): readonly LeaderLane[] {
  // The trace in `record.inside` ends soon after the violation, but `nodeRoles` covers the whole run.
  const roles = record.nodeRoles ?? record.inside?.nodes
  const spansOf = roles === undefined ? asked(record, endNs) : seenInside(roles)
  if (spansOf.size === 0) return []
  return [...new Set([...nodes, ...spansOf.keys()])]
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .slice(0, MOST_NODES)
    .map((node) => ({ node, spans: (spansOf.get(node) ?? []).slice(0, MOST_SPANS) }))
}

/** Adds the nodes that ordeal made the leader at the end of the run. The record omits them, because they are no failovers. */
export function withTurns(leaders: RunRecord['leaders'], history: History): NonNullable<RunRecord['leaders']> {
  // Without samples, the turns alone would suggest that nobody led before them.
  if (leaders === undefined) return []
  const all = [...leaders]
  for (const { time, value } of phaseMarks(history))
    if (value.leader !== undefined && value.leader !== all.at(-1)?.leader)
      all.push({ timeNs: time, leader: value.leader })
  return all
}

type Spans = Map<string, LeaderSpan[]>

/** A leader is drawn until the next one is seen, except while it is known not to lead. */
function asked(record: RunRecord, endNs: number): Spans {
  const { leaders = [], conditions } = record
  const gaps = conditions?.notLeading ?? killed(record)
  const spans: Spans = new Map()
  leaders.forEach(({ timeNs, leader }, i) => {
    const own = spans.get(leader) ?? []
    const [colour, toNs] = [(i + 1) % TERM_COLOURS, Math.max(timeNs, leaders[i + 1]?.timeNs ?? endNs)]
    let fromNs = timeNs
    for (const gap of gaps.filter((each) => each.node === leader && each.fromNs < toNs)) {
      if (gap.fromNs > fromNs) own.push({ fromNs, toNs: gap.fromNs, colour })
      fromNs = Math.max(fromNs, gap.toNs < record.durationNs ? gap.toNs : Infinity)
    }
    if (fromNs <= toNs) own.push({ fromNs, toNs, colour })
    spans.set(leader, own)
  })
  return spans
}

/** Returns when nodes were dead, for older runs that did not store it. It uses the faults that were confirmed to kill a node just once. */
function killed(record: RunRecord) {
  return faultViews(record)
    .map(fromItsBeginning)
    .filter(
      ({ summary: { beganNs, flapNs, detail } }) =>
        (beganNs ?? flapNs) === undefined && JSON.stringify(detail).includes(':"dead'),
    )
    .flatMap(({ summary, startNs = 0, endNs = 0 }) =>
      summary.nodes.map((node) => ({ node, fromNs: startNs, toNs: endNs })),
    )
}

function seenInside(nodes: NonNullable<RunRecord['nodeRoles']>): Spans {
  return new Map(
    nodes.map(({ node, spans }) => [
      node,
      spans
        .filter(({ role }) => role === 'leader')
        .map(({ fromNs, toNs, term }) => ({ fromNs, toNs, term, colour: term % TERM_COLOURS })),
    ]),
  )
}
