/** What `ordeal explore` varies on Kafka. Segments roll by age, because from 4.0 on a segment has at least 1 MB (KIP-1030). */
import type { Variations } from '../../harness/core/variations.ts'

export const explore: Variations = {
  workloads: [
    'log',
    'log idempotent=on',
    'log client=java idempotent=on',
    'log-transactions',
    'log-transactions client=java',
    'log-transactions client=java consumers=subscribe',
    'exactly-once client=java',
    'exactly-once client=java group-protocol=consumer',
    'compacted-log',
    // This is the brokers' key, so that a retention of the user's topic overrides it.
    'compacted-log server.log.cleaner.delete.retention.ms=1000',
    'topology leader=controller',
  ],
  nodes: [3, 3, 3, 3, 3, 5],
  settings: { leader: ['controller'], checkpoints: ['often'], 'server.replica.fetch.max.bytes': [1_024] },
  thresholds: {
    // The brokers keep all segments. With a new one every second, a sweep exceeded 20 000 open files within an hour.
    'server.log.roll.ms': [5_000],
    'server.log.cleaner.backoff.ms': [500],
    'server.metadata.log.max.record.bytes.between.snapshots': [2_048, 16_384],
    'server.metadata.log.segment.ms': [5_000],
    'server.metadata.max.retention.ms': [5_000],
  },
  // KafkaRaftClient cleans the log of the metadata once a minute, and no setting changes that.
  absenceSeconds: 70,
  events: {
    'a partition rolled a segment': /Rolled new log segment/,
    'the cleaner compacted a log': /Log cleaner thread \d+ cleaned log/,
    'a replica truncated its log': /Truncating to offset/,
    'the replicas in sync changed': /ISR updated to/,
    'a node wrote a snapshot of the metadata': /Successfully wrote snapshot/,
    'a node installed a snapshot of the metadata': /Fully truncated the log at .* after downloading snapshot/,
    'a coordinator aborted a transaction that had timed out': /Completed rollback of ongoing transaction/,
  },
}
