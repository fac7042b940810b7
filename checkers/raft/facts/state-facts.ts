/** An assertion (fact) that the members' state machines end with equal contents, decided from their hashes. */
import type { RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import { proved, type Ruling, refuted, unknown } from './sentences.ts'

export const TOO_FEW_HASHES = 'fewer than two servers gave a hash of their final state'

/**
 * Checks that members at rest are at the same revision and have equal state digests. Digests are compared only at the
 * same revision and the same finished compaction (etcd: server/storage/mvcc/hash.go).
 */
export function statesAgree({ stateHashes = [] }: RaftEvidence): Ruling {
  const [first, ...others] = stateHashes
  if (first === undefined || others.length === 0) return unknown(TOO_FEW_HASHES)
  const shows = stateHashes
    .map(({ node, latestRevision, hash }) => `${node}: revision ${latestRevision}, ${hash}`)
    .join('; ')
  const ahead = others.find(({ latestRevision }) => latestRevision !== first.latestRevision)
  if (ahead !== undefined)
    return refuted(
      `${first.node} is at revision ${first.latestRevision}, ${ahead.node} at ${ahead.latestRevision}, and nothing is under way (${shows})`,
    )
  const comparable = others.filter(
    ({ revision, compactRevision }) => revision === first.revision && compactRevision === first.compactRevision,
  )
  const different = comparable.find(({ hash }) => hash !== first.hash)
  if (different !== undefined)
    return refuted(`${first.node} and ${different.node} differ at revision ${first.revision} (${shows})`)
  if (comparable.length < others.length) return unknown(`not all digests can be compared (${shows})`)
  return proved(`all states are equal (${shows})`)
}
