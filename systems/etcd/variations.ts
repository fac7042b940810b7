/** What `ordeal explore` varies on etcd. The lines come from etcd-io/raft, server/etcdserver/ and server/storage/. */
import type { Variations } from '../../harness/core/variations.ts'

export const explore: Variations = {
  // Only `watch` compacts and defragments.
  workloads: ['register', 'register', 'set', 'append', 'rw-register', 'watch', 'watch', 'watch', 'leadership', 'lease'],
  settings: { elections: ['fast', 'fast', 'slow'], 'backend-commits': ['rare'], ballast: ['off', 'on'] },
  timeouts: { elections: ['fast'] },
  thresholds: {
    snapshots: ['often', 'constantly'],
    compaction: ['default', 'slow'],
    'watch-progress': ['default', 'often'],
  },
  events: {
    'a member saved a snapshot': /"saved snapshot/,
    'a member installed a snapshot': /"applying snapshot"/,
    'a member compacted its keys': /"finished scheduled compaction"/,
    'a member defragmented its database': /"finished defragmenting directory"/,
    'a member truncated a conflicting suffix': /found conflict at index/,
    'a member began a new segment of its log': /"created a new WAL segment"/,
    'a learner was promoted': /"promote member"/,
  },
}
