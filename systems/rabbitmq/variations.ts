/** What `ordeal explore` varies on RabbitMQ. Ra writes most of these lines only under raft-log=debug. */
import type { Variations } from '../../harness/core/variations.ts'

export const explore: Variations = {
  workloads: [
    'queue',
    'queue',
    'queue',
    'failing-consumers',
    'pubsub',
    'log queue-type=stream',
    'topology',
    'topology net-ticktime=5',
  ],
  nodes: [3, 3, 3, 3, 3, 5],
  settings: { metadata: ['khepri', 'mnesia'], 'net-ticktime': [5], 'dead-letter': ['on'] },
  timeouts: { 'net-ticktime': [5] },
  thresholds: {
    'raft-log': ['debug'],
    'wal-bytes': [131_072, 1_048_576],
    'server.raft.segment_max_entries': [64, 512],
    'server.raft.snapshot_chunk_size': [4_096, 1_000_000],
    'queue.x-stream-max-segment-size-bytes': [20_000, 200_000],
  },
  events: {
    'a replica received a snapshot': /queue '.*receiving snapshot chunk/,
    'a write-ahead log was flushed to segments':
      /segment_writer( in 'quorum_queues': completed flush|: deleting wal file)/,
    'a replica refused an append': /queue '.*: (term mismatch|follower did not have entry)/,
    'a stream elected a new writer': /rabbit_stream_coordinator: started writer .* in [2-9]/,
  },
}
