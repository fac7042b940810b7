/**
 * Describes the state of the answering node and of the cluster at the moment when an operation of the witness
 * completed.
 */

import { type EntryId, idText } from '../../core/raft/message.ts'
import type { InsideEvent } from '../../core/results/inside-record.ts'
import type { CommittedEntries } from './committed-entries.ts'
import type { FocusOperation } from './focus.ts'
import type { NodeNow } from './node-now.ts'
import type { Note } from './note.ts'

/**
 * Builds the report's note about how one operation of the witness completed. `entries` are the log entries that the
 * operation wrote, on any node. `isLast` marks the witness's last operation, whose result was impossible.
 */
export function answerNote(
  operation: FocusOperation,
  isLast: boolean,
  nodes: readonly NodeNow[],
  committed: CommittedEntries,
  entries: readonly EntryId[],
): Note {
  const { op, node, startNs, endNs, outcome } = operation
  const base: Omit<InsideEvent, 'sentence' | 'wrong'> = {
    timeNs: outcome === 'ok' ? (endNs ?? startNs) : startNs,
    kind: 'operation',
    nodes: node === undefined ? [] : [node],
    op,
  }
  const asked = nodes.find((each) => each.node === node)
  if (outcome !== 'ok')
    return { ...base, weight: 'relevant', entries, sentence: 'Its client does not know whether it took effect.' }
  const noun = operation.isRefused ? 'compare-and-set' : operation.writes === undefined ? 'read' : 'write'
  const moment = `${node ?? 'a node'} answered a ${noun}`
  const [entry] = entries
  if (entry !== undefined && entries.every((id) => !isCommitted(committed, id))) {
    const holders = nodes.filter(({ log }) => log.termAt(entry.index) === entry.term).map((each) => each.node)
    const isOnMost = 2 * holders.length > nodes.length
    const where = holders.length === 0 ? 'in no log' : `in the log of ${holders.join(', ')}${isOnMost ? '' : ' alone'}`
    return {
      ...base,
      weight: isOnMost ? 'relevant' : 'wrong',
      moment,
      entries,
      sentence: `The client got ok, though no node had committed ${idText(entry)}: it was ${where}.${rivalLeaders(nodes)}`,
    }
  }
  const stale = asked === undefined ? undefined : behind(asked, nodes, committed)
  return {
    ...base,
    weight: isLast && stale !== undefined ? 'wrong' : 'relevant',
    moment,
    entries,
    sentence: stale ?? (asked === undefined ? '' : `${standing(asked)}.`),
  }
}

/** Returns a sentence that names the leaders if several nodes act as leader, and an empty string otherwise. */
function rivalLeaders(nodes: readonly NodeNow[]): string {
  const leaders = nodes.filter(({ role }) => role === 'leader').map(({ node, term }) => `${node} (term ${term})`)
  return leaders.length < 2 ? '' : ` ${leaders.join(' and ')} acted as leaders at the same time.`
}

export function isCommitted(committed: CommittedEntries, { term, index }: EntryId): boolean {
  const known = committed.at(index)
  return known?.id.term === term && !known.onlyApplied
}

/**
 * Describes why the answering node was out of date: another node already led a higher term, or it was a leader that had
 * not applied all committed entries. Returns undefined in any other case.
 */
function behind(asked: NodeNow, nodes: readonly NodeNow[], committed: CommittedEntries): string | undefined {
  const leader = nodes
    .filter(({ role, node, term }) => role === 'leader' && node !== asked.node && term > asked.term)
    .sort((a, b) => b.term - a.term)[0]
  const isBehind = asked.applied < committed.highest
  if (leader !== undefined)
    return `${standing(asked)}, though ${leader.node} led term ${leader.term} already${isBehind ? ` and ${committed.highest} entries were committed` : ''}.`
  if (isBehind && asked.role === 'leader')
    return `${standing(asked)}, though ${committed.highest} entries were committed.`
  return undefined
}

/** Describes a node's state, for example 'At the time of its answer, n1 led term 2 and had applied 41 entries'. */
function standing({ node, role, term, applied, commit }: NodeNow): string {
  const was =
    role === 'leader'
      ? `led term ${term}`
      : role === 'down'
        ? 'was down by then'
        : `was ${role === 'follower' ? 'a follower' : `a ${role}`} in term ${term}`
  const early = applied > commit ? `, of which it knew ${commit} to be committed` : ''
  return `At the time of its answer, ${node} ${was} and had applied ${applied === 1 ? '1 entry' : `${applied} entries`}${early}`
}
