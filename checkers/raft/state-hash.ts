/**
 * Checks that all members end in the same state, using their own digests. Like etcd's own test suite, it compares only
 * members at rest with the same revision and the same finished compaction, because other digests are not comparable.
 */
import type { Checker } from '../../harness/contracts/checker.ts'
import { STATE_ANOMALIES } from './declared.ts'
import { statesAgree, TOO_FEW_HASHES } from './facts/state-facts.ts'
import { whiteBox } from './oracle/member-promises.ts'

const NAME = 'state-hash'

export const stateHash: Checker = {
  name: NAME,
  summary: 'white-box: all members end in the same state, by their own digests',
  anomalies: STATE_ANOMALIES,
  applies: ({ inside }) => {
    // The list is absent only if the system has no state hashes. It is present even if too few nodes reported a hash.
    const { stateHashes, members = [] } = inside?.raft ?? {}
    const isDue = stateHashes !== undefined && Math.max(stateHashes.length, members.length) > 1
    return isDue || TOO_FEW_HASHES
  },
  check(_history, { inside }) {
    const { status, sentence } = statesAgree(inside?.raft ?? { members: [], atRest: false })
    const stats = { members: inside?.raft.stateHashes?.length ?? 0 }
    if (status === 'refuted')
      return { checker: NAME, verdict: 'invalid', anomalies: [whiteBox('states-differ', sentence)], stats }
    if (status === 'proved') return { checker: NAME, verdict: 'valid', anomalies: [], stats }
    return { checker: NAME, verdict: 'not-applicable', reason: sentence, anomalies: [], stats }
  },
}
