/**
 * Assertions (facts) for scripted fault scenarios about which members considered a log entry committed, and in which
 * term. They are decided from the members' stored Raft logs.
 */
import type { MemberLog, RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import { type EntryId, idText } from '../../../harness/core/raft/message.ts'
import { committedHere, firstStateAfterTerm, hardStatesOf } from '../log-view.ts'
import { all, fromLogs, inLog, proved, type Ruling, refuted, unknown, witnessed } from './sentences.ts'

/**
 * Checks that none of these members knew the entry to be committed during the entry's term. The first hard state of a
 * later term counts too. One save may carry a new term and a new commit index together (etcd-io/raft, Ready), and a
 * commit index alone is not synced. So a member that kept running may save only then what it knew earlier.
 */
export function commitUnknownTo(evidence: RaftEvidence, nodes: readonly string[], id: EntryId): Ruling {
  return fromLogs(evidence, nodes, (logs) =>
    all(
      `none of ${nodes.join(', ')} knew index ${id.index} to be committed while in term ${id.term}`,
      logs.map((log) => {
        const later = firstStateAfterTerm(log, id.term)
        if (later === undefined) return unknown(`${log.node} never reached a term after ${id.term}`)
        const states = hardStatesOf(log).filter(({ term }) => term <= id.term)
        const knowing = [...states, later].find(({ commit }) => commit >= id.index)
        return knowing === undefined
          ? proved('', [
              inLog(log.node, later.place, `${log.node} enters term ${later.term} with commit ${later.commit}`),
            ])
          : refuted(`${log.node} knew commit ${knowing.commit} in term ${knowing.term}`, [
              inLog(log.node, knowing.place, `commit ${knowing.commit}`),
            ])
      }),
    ),
  )
}

/** Checks that no member ever considered this entry committed while its log held the entry. */
export function neverCommitted(evidence: RaftEvidence, nodes: readonly string[], id: EntryId): Ruling {
  return fromLogs(evidence, nodes, (logs) => {
    for (const log of logs) {
      const state = committedHere(log, id)
      if (state !== undefined)
        return witnessed(`${log.node} took ${idText(id)} for committed in term ${state.term}`, [
          inLog(log.node, state.place, `commit ${state.commit}`),
        ])
    }
    return proved(`no member ever took the entry ${idText(id)} for committed`)
  })
}

/**
 * Checks that the entry was committed indirectly (Raft paper, 5.4.2). Every member's commit index must first cover it
 * in a later term than the entry's own. On the new leader, that commit index must also cover a later entry of the
 * leader's own term, which a follower need not have yet.
 */
export function committedIndirectly(
  evidence: RaftEvidence,
  nodes: readonly string[],
  id: EntryId,
  leader: string | undefined,
): Ruling {
  return fromLogs(evidence, nodes, (logs) =>
    all(
      `the entry ${idText(id)} was committed under a later term, with an entry of that term after it`,
      logs.map((log) => {
        const state = committedHere(log, id)
        if (state === undefined) return unknown(`the log of ${log.node} does not show the entry committed`)
        const proofs = [inLog(log.node, state.place, `${log.node}: commit ${state.commit} in term ${state.term}`)]
        if (state.term <= id.term) return witnessed(`${log.node} knew it to be committed in term ${state.term}`, proofs)
        if (log.node !== leader) return proved('', proofs)
        return hasEntryOfTerm(log, state.term, id.index + 1, state.commit, state)
          ? proved('', proofs)
          : witnessed(`${log.node} committed it without an entry of term ${state.term} after it`, proofs)
      }),
    ),
  )
}

/**
 * Returns true if, before its record `at`, the stored log wrote an entry of this term at an index from `from` to `to`,
 * inclusive.
 */
function hasEntryOfTerm(
  log: MemberLog,
  term: number,
  from: number,
  to: number,
  at: MemberLog['events'][number],
): boolean {
  const before = log.events.slice(0, log.events.indexOf(at))
  return before.some(
    (event) => event.type === 'entry' && event.term === term && event.index >= from && event.index <= to,
  )
}
