/** Defines the Kafka settings that `--set name=value` accepts. */
import { explained, type OptionTable } from '../../harness/contracts/options.ts'

export const options = {
  acks: {
    ...explained(
      ['all', 'a send waits for all replicas in sync (acks=-1)'],
      ['1', 'a send waits for the leader alone'],
      ['0', 'a send does not wait, so the verdict is unknown unless something is found'],
    ),
    values: ['all', '1', '0'],
    default: 'all',
  },
  replication: {
    ...explained('replicas of each log (default.replication.factor)', [
      'up-to-3',
      'three, or as many as there are nodes',
    ]),
    values: ['up-to-3', '1', '2', '3', '5'],
    default: 'up-to-3',
  },
  'min-insync-replicas': {
    ...explained('replicas that must be in sync for a send with acks=all (min.insync.replicas)', [
      'majority',
      'of the replicas',
    ]),
    values: ['majority', '1', '2', '3'],
    default: 'majority',
  },
  'unclean-election': {
    ...explained(['on', 'a replica that was not in sync may lead (unclean.leader.election.enable)']),
    values: ['off', 'on'],
    default: 'off',
  },
  flush: {
    ...explained(
      ['never', "the kernel decides when records reach the disk, which is Kafka's default"],
      ['each-second', 'a log is synced after 1 s (log.flush.interval.ms)'],
      ['each-record', 'at every append (log.flush.interval.messages)'],
    ),
    values: ['never', 'each-second', 'each-record'],
    default: 'never',
  },
  'eligible-leaders': {
    ...explained('whether a replica that is no longer in sync but has every committed record may lead (KIP-966)', [
      'default',
      'as in a new cluster of the version',
    ]),
    values: ['default', 'off'],
    default: 'default',
  },
  idempotent: {
    ...explained([
      'on',
      'sends carry a producer id and sequence numbers, and the client library sends again by itself as it sees fit',
    ]),
    values: ['off', 'on'],
    default: 'off',
  },
  retries: {
    ...explained(['on', 'the client library repeats a send that failed or got no answer in time']),
    values: ['off', 'on'],
    default: 'off',
  },
  isolation: {
    summary: 'what polls see of transactions: committed (read_committed) or uncommitted (read_uncommitted)',
    values: ['committed', 'uncommitted'],
    default: 'committed',
  },
  failover: {
    ...explained(
      ['fast', 'a node that does not answer is fenced after 2 s, and out of the replicas in sync after 4 s'],
      ['slow', '9 s and 30 s, as Kafka has it'],
      ['untuned', 'the controllers and the sockets keep their default timeouts too'],
    ),
    values: ['fast', 'slow', 'untuned'],
    default: 'fast',
  },
  upgrade: {
    summary:
      'what the nemesis upgrade does once all nodes run the new version: raise the features for good, or roll the nodes back',
    values: ['finalize', 'roll-back'],
    default: 'finalize',
  },
  checkpoints: {
    ...explained(
      'how often a node stores its high watermarks',
      ['usual', 'every 5 s, as Kafka has it'],
      ['often', 'every 100 ms'],
    ),
    values: ['usual', 'often'],
    default: 'usual',
  },
  heap: {
    summary: "of each node's JVM (-Xmx); with 16m it ends at its start, for want of memory",
    values: ['256m', '512m', '16m'],
    default: '256m',
  },
  client: {
    summary:
      "the library that sends; java is Apache's client of the servers' version, in a container, and alone can subscribe",
    values: ['platformatic', 'kafkajs', 'java'],
    default: 'platformatic',
  },
  polls: {
    summary:
      "who polls beside the transactions of a JavaScript library: ordeal's single Fetch requests, or the library's own consumer",
    values: ['requests', 'library'],
    default: 'requests',
  },
  'group-protocol': {
    ...explained('how subscribers share the logs (group.protocol)', [
      'consumer',
      'the protocol of KIP-848, from Kafka 4.0 on',
    ]),
    values: ['classic', 'consumer'],
    default: 'classic',
  },
  'record-key': {
    ...explained('the key of the records of workloads with transactions', [
      'zero',
      'four zero bytes, like the key of an abort marker',
    ]),
    values: ['none', 'zero'],
    default: 'none',
  },
  leader: {
    summary:
      'whom the target `leader` means: the leader of the log k0, or the active controller (the leader of the metadata quorum)',
    values: ['log', 'controller'],
    default: 'log',
  },
} as const satisfies OptionTable
