/** Describes the runs that show what Kafka's risky settings lose. The plans wait for events where they can, since users' timeouts vary. */
import type { Exposure } from '../../harness/core/results/declared.ts'
import { DATA_LOSSES, INTERRUPTIONS } from '../fault-groups.ts'

const LOSS = { workload: 'log', rate: 100, anomalies: ['lost-write', 'inconsistent-offsets'] }

/** The target `leader` leads the log k0, so the faults begin once that log has records. */
const HAS_RECORDS = 'when: { operation: { f: send, key: k0, type: ok, nth: 20 } }'

const steps = (...all: string[]) => `[${all.map((step) => `{ ${step} }`).join(', ')}]`

const UNTIL_FAILOVER = 'when: new-leader, within: 2m, after: 1s, heal: all'

/** A leader that is cut off still acknowledges records, which its successor then lacks. */
export const DEPOSED_LEADER: Exposure = {
  ...LOSS,
  nemesis: steps(`${HAS_RECORDS}, isolate: leader`, UNTIL_FAILOVER),
  faults: INTERRUPTIONS,
}

/** With acks=0 no send succeeds, so no checker can call a missing record lost. */
export const UNACKNOWLEDGED: Exposure = {
  ...LOSS,
  nemesis: steps('at: 4s, isolate: leader', UNTIL_FAILOVER),
  faults: [],
}

/** The leader loses its latest writes. After a wipe, a log with one replica would get no leader, and could not be read. */
export const LOST_WRITES: Exposure = {
  ...LOSS,
  nemesis: steps(`${HAS_RECORDS}, backup: leader, as: old`, 'after: 3s, restore: old, for: 1s'),
  faults: DATA_LOSSES,
}

/**
 * Only replication is cut, so the controllers can record that the leader alone is in sync. The leader then loses what it
 * wrote since the cut, as in a power loss. An empty disk would lose records even with the safe value, before KIP-966.
 */
export const LAST_REPLICA: Exposure = {
  ...LOSS,
  nemesis: steps(
    `${HAS_RECORDS}, choose: leader, as: last`,
    'cut: [last, all], port: PEER_PORT',
    'backup: last',
    'when: { log: "/k0-0 .*Shrinking ISR/", node: last }, within: 2m, after: 4s, restore: last',
    'heal: all',
    'await-sync: all, within: 2m',
  ),
  faults: ['cut-port', 'lag-port'],
}

/**
 * A follower misses records for longer than Kafka's session timeout of 9 s, and returns when the others have died. They
 * restart at once, because the controllers need a majority, but as brokers they must wait for their old sessions to expire.
 */
export const STALE_REPLICA: Exposure = {
  ...LOSS,
  nemesis: steps(
    `${HAS_RECORDS}, isolate: follower, as: stale`,
    'after: 15s, kill: { role: all, not: stale }',
    'heal: stale',
    'heal: all',
    'await-sync: all, within: 2m',
  ),
  faults: ['cut-port', 'lag-port'],
}

export const LOST_REPLIES: Exposure = {
  ...LOSS,
  nemesis: steps(HAS_RECORDS, 'lost-reply: all, for: 300ms, every: 2s, times: 3'),
  faults: INTERRUPTIONS,
  anomalies: ['duplicate'],
}

/** The workload aborts some of its transactions, so no fault is needed. */
export const ABORTS: Exposure = {
  nemesis: steps('when: { operation: { f: txn, type: ok, nth: 50 } }, within: 2m'),
  workload: 'log-transactions',
  workloads: ['log-transactions', 'exactly-once'],
  anomalies: ['aborted-read', 'precommitted-read'],
}

/** The damage shows only if the broker that loses its writes coordinates the group or a transaction. */
export const LOST_COORDINATOR: Exposure = {
  nemesis: steps('at: 10s, backup: one, as: old', 'after: 5s, restore: old, for: 1s', 'wait: 20s'),
  workload: 'exactly-once',
  settings: ['client=java'],
  workloads: ['log-transactions', 'exactly-once'],
  faults: DATA_LOSSES,
}

/** By default Kafka first looks for old segments 30 s after its start, and then every five minutes. */
export const OLD_SEGMENTS: Exposure = { ...LOSS, nemesis: steps('wait: 40s'), faults: [] }

/** A value is lost if the replica takes an aborted tombstone for a committed one. */
export const COMPACTION_DAMAGE: readonly string[] = [
  'lost-write',
  'deleted-key-returned',
  'aborted-read',
  'stuck-consumer',
  'states-differ',
]

/** The leader must drop the follower from the replicas in sync, which may take 9 s, and must then clean the log twice. */
const CLEANING_MS = 15_000

export function absentReplica(retentionMs: number): Exposure {
  const hasKeys = 'when: { operation: { f: put, type: ok, nth: 200 } }, within: 2m'
  return {
    nemesis: steps(`${hasKeys}, kill: follower, for: ${retentionMs + CLEANING_MS}ms`, 'await-sync: all, within: 2m'),
    workload: 'compacted-log',
    workloads: ['compacted-log'],
    faults: INTERRUPTIONS,
    anomalies: COMPACTION_DAMAGE,
  }
}
