/**
 * Lists the guarantees that Kafka documents for the tested operations, with the settings and faults under which they
 * hold, and their sources. The cited pages are for Kafka 4.3, whose "Configuration" chapter gives the defaults of
 * brokers and topics.
 */

import type { Settings } from '../../harness/contracts/options.ts'
import type { PromiseRow } from '../../harness/contracts/system-facts.ts'
import type { UnsafeStep } from '../../harness/core/results/declared.ts'
import { DAMAGE_FAULTS, QUORUM_FAULTS, WALL_CLOCK_FAULTS } from '../fault-groups.ts'
import { COMPACTED_LOG, shortDeleteRetention } from './compaction.ts'
import * as exposures from './exposures.ts'
import { REACHABLE_BYTES } from './retention.ts'

const DESIGN = 'kafka.apache.org/documentation, "Design"'
const REPLICATION = `${DESIGN}, "Replication"`
const SEMANTICS = `${DESIGN}, "Message Delivery Semantics"`
const UNCLEAN = `${REPLICATION}, "Unclean leader election: What if they all die?"`
const DURABILITY = `${REPLICATION}, "Availability and Durability Guarantees"`
const FLUSH = 'kafka.apache.org/documentation, "Application vs. OS Flush Management"'

/** These faults leave at least one in-sync replica alive with an intact disk. */
const FAULTS = [...QUORUM_FAULTS, ...WALL_CLOCK_FAULTS, 'transfer', 'members', 'upgrade']

const SAFE = ['acks=all', 'min-insync-replicas=majority', 'unclean-election=off']

export const promises: readonly PromiseRow[] = [
  {
    guarantee: 'an acknowledged record is not lost',
    settings: SAFE,
    faults: FAULTS,
    promised: 'promised',
    citation: `${REPLICATION}: a committed message will not be lost as long as one in sync replica is alive; ${DURABILITY}`,
  },
  {
    guarantee: 'an acknowledged record is not lost',
    settings: ['acks=1'],
    instead: 'acks=all',
    exposedBy: exposures.DEPOSED_LEADER,
    faults: [],
    promised: 'not promised',
    citation: `${SEMANTICS}; "Producer Configs", acks: with 1 the record is lost if the leader fails before followers have replicated it`,
  },
  {
    guarantee: 'a sent record is in its log',
    settings: ['acks=0'],
    instead: 'acks=all',
    exposedBy: exposures.UNACKNOWLEDGED,
    faults: [],
    promised: 'not promised',
    citation:
      '"Producer Configs" of kafka.apache.org/documentation, acks: with 0 the producer does not wait for any acknowledgment from the server',
  },
  {
    guarantee: 'an acknowledged record is not lost',
    settings: ['replication=1'],
    instead: 'replication=3',
    exposedBy: exposures.LOST_WRITES,
    faults: ['wipe', 'restore'],
    promised: 'not promised',
    citation: `${REPLICATION}: with f+1 replicas, a topic can tolerate f failures without losing committed messages`,
  },
  {
    guarantee: 'an acknowledged record is not lost',
    settings: ['unclean-election=on'],
    instead: 'unclean-election=off',
    exposedBy: exposures.STALE_REPLICA,
    faults: [],
    promised: 'not promised',
    citation: UNCLEAN,
  },
  {
    guarantee: 'an acknowledged record is not lost',
    settings: ['min-insync-replicas=1'],
    instead: 'min-insync-replicas=majority',
    exposedBy: exposures.LAST_REPLICA,
    faults: [],
    promised: 'not promised',
    citation: `${DURABILITY}: with acks=all, a write succeeds on the last replica in sync, and can be lost if that one fails too`,
  },
  {
    guarantee: 'records of a log have one order, the same for all who read it',
    settings: SAFE,
    faults: FAULTS,
    promised: 'promised',
    citation: `${DESIGN}, "Guarantees" of the introduction: a consumer sees records in the order they are stored in the log`,
  },
  {
    guarantee: 'records of one producer are in the order in which it sent them, one at a time',
    settings: [],
    faults: FAULTS,
    promised: 'promised',
    citation:
      'kafka.apache.org/documentation, "Guarantees": messages sent by a producer to a partition are appended in the order they are sent',
  },
  {
    guarantee: 'a record that was sent once is in the log at most once',
    settings: ['retries=off', 'idempotent=off'],
    faults: FAULTS,
    promised: 'promised',
    citation: `${SEMANTICS}: duplicates come from sending again`,
  },
  {
    guarantee: 'a record that was sent once is in the log at most once',
    settings: ['idempotent=on', ...SAFE],
    faults: FAULTS,
    promised: 'promised',
    citation:
      `${SEMANTICS}: the broker assigns each producer an ID and deduplicates messages by a sequence number sent ` +
      'with each; "Producer Configs", enable.idempotence',
  },
  {
    guarantee: 'a record that was sent once is in the log at most once, and in order',
    settings: ['retries=on', 'idempotent=off'],
    instead: 'idempotent=on',
    exposedBy: exposures.LOST_REPLIES,
    explains: { anomalies: ['duplicate'], withWindows: ['nonmonotonic-send'] },
    faults: [],
    promised: 'not promised',
    citation: `${SEMANTICS}: a producer that sends again after an error may write the message twice, or behind a later batch`,
  },
  {
    guarantee: 'a transaction takes effect as a whole or not at all, together with the offsets that it commits',
    settings: ['isolation=committed', ...SAFE],
    faults: FAULTS,
    promised: 'promised',
    citation: `${SEMANTICS}: with transactions, either all messages are written or none, and the consumer's position is among them`,
  },
  {
    guarantee: 'polls show only the records of committed transactions',
    settings: ['isolation=uncommitted'],
    instead: 'isolation=committed',
    exposedBy: exposures.ABORTS,
    explains: {
      anomalies: [
        'aborted-read',
        'precommitted-read',
        'torn-transaction',
        'circular-information-flow',
        'processed-twice',
      ],
    },
    faults: [],
    promised: 'not promised',
    citation: `${SEMANTICS}: with read_uncommitted, all messages are visible, even those of an aborted transaction`,
  },
  {
    guarantee: 'a compacted topic keeps the last record of each key',
    settings: SAFE,
    workload: COMPACTED_LOG,
    faults: FAULTS,
    promised: 'promised',
    citation: `${DESIGN}, "Log Compaction": a consumer that starts at the beginning sees at least the final state of all records`,
  },
  {
    guarantee: 'every broker learns that a topic was created or deleted',
    settings: [],
    workload: 'topology',
    faults: [],
    promised: 'promised',
    citation:
      'kafka.apache.org/40/javadoc, Admin.createTopics and deleteTopics: it may take several seconds until all brokers are aware of the change',
  },
  {
    guarantee: 'polls see the newest acknowledged record',
    settings: [],
    faults: [],
    promised: 'not promised',
    citation: `${REPLICATION}: only committed messages are given out, and a poll may be answered before the newest is known to be committed`,
  },
  {
    guarantee: 'durability of acknowledged records when all replicas lose power at once',
    settings: ['flush=never'],
    instead: 'flush=each-record',
    faults: ['power'],
    promised: 'not promised',
    explains: { onAllNodes: true },
    citation: `${DESIGN}, "Persistence"; "Broker Configs", log.flush.interval.messages: by default nothing is synced before it is acknowledged`,
  },
  {
    guarantee: 'durability of acknowledged records when the last replica in sync loses power, and no other is eligible',
    settings: ['flush=never'],
    faults: ['power'],
    promised: 'not promised',
    citation:
      'kafka.apache.org/documentation, "Eligible Leader Replicas": if no replica is eligible, the last known leader is elected',
  },
  {
    guarantee: 'durability of acknowledged records when all replicas lose power at once',
    settings: ['flush=each-second'],
    instead: 'flush=each-record',
    faults: ['power'],
    promised: 'not promised',
    explains: { onAllNodes: true },
    citation: `${FLUSH}: a flush policy forces data to disk after a period of time, and until then they are in the cache of the OS`,
  },
  {
    guarantee: 'durability of acknowledged records when all replicas lose power at once',
    settings: ['flush=each-record', ...SAFE],
    faults: ['power'],
    promised: 'unspecified',
    explains: { onAllNodes: true },
    citation: `${FLUSH}: a flush policy can force data to disk after a number of messages, but Kafka relies on replicas for durability`,
  },
  {
    guarantee: 'a replica with damaged files serves correct records',
    settings: [],
    faults: DAMAGE_FAULTS,
    promised: 'unspecified',
    citation: `${FLUSH}: after a crash, Kafka checks the CRCs in segments that are not known to be synced; it does not speak of the others`,
  },
]

/** With a retention below these values, Kafka may delete records during a run. */
const RETENTION_MIN = { 'topic.retention.ms': 3_600_000, 'topic.retention.bytes': REACHABLE_BYTES }

const INTERNAL_REPLICAS = ['server.offsets.topic.replication.factor', 'server.transaction.state.log.replication.factor']

export function risks(inForce: Settings): readonly PromiseRow[] {
  const unreplicated = INTERNAL_REPLICAS.filter((name) => inForce[name] === '1').map(
    (name): PromiseRow => ({
      guarantee: 'committed offsets and transactions survive the loss of a disk',
      settings: [`${name}=1`],
      instead: `${name}=3`,
      exposedBy: exposures.LOST_COORDINATOR,
      workload: 'exactly-once',
      faults: ['wipe', 'restore'],
      promised: 'not promised',
      citation: `${REPLICATION}: with f+1 replicas, a topic can tolerate f failures, and these are stored in topics`,
    }),
  )
  return [...shortRetentions(inForce), ...shortDeleteRetention(inForce), ...unreplicated]
}

function shortRetentions(inForce: Settings): readonly PromiseRow[] {
  return Object.entries(RETENTION_MIN)
    .filter(([name, min]) => Number(inForce[name]) >= 0 && Number(inForce[name]) < min)
    .map(([name]) => ({
      guarantee: 'an acknowledged record is not lost',
      settings: [`${name}=${inForce[name]}`],
      instead: `${name}=-1`,
      exposedBy: exposures.OLD_SEGMENTS,
      faults: [],
      promised: 'not promised',
      citation:
        'kafka.apache.org/documentation, "Topic Configs": old segments are discarded, whether they were read or not',
    }))
}

export const unsafeSteps: readonly UnsafeStep[] = [
  {
    pattern: 'unclean-election=on|unclean.leader.election.enable=true|election-type.unclean',
    effect: 'an unclean election makes a leader of a replica that may lack acknowledged records',
    citation: 'kafka.apache.org/documentation, "Design", "Unclean leader election: What if they all die?"',
  },
]
