/** Defines the RabbitMQ settings that `--set name=value` accepts. */
import { explained, type OptionTable } from '../../harness/contracts/options.ts'

export const options = {
  'queue-type': {
    ...explained(
      ['quorum', 'replicated by Raft on every node'],
      ['classic', 'on one node alone'],
      ['stream', 'a log, replicated on every node, for the workload `log` alone'],
    ),
    values: ['quorum', 'classic', 'stream'],
    default: 'quorum',
  },
  confirms: {
    ...explained(['off', 'a publisher does not ask for confirms, so that it never knows what became of a message']),
    values: ['on', 'off'],
    default: 'on',
  },
  ack: {
    ...explained(['auto', 'the broker forgets a message once it is sent to a consumer, whether it gets there or not']),
    values: ['manual', 'auto'],
    default: 'manual',
  },
  messages: {
    ...explained(
      ['transient', 'a classic queue loses them when its node ends'],
      'quorum queues keep them all the same',
    ),
    values: ['persistent', 'transient'],
    default: 'persistent',
  },
  metadata: {
    ...explained(
      'what keeps queues, exchanges and bindings: mnesia, or khepri, on Raft (khepri_db)',
      ['by-version', 'mnesia up to 4.1'],
      'khepri from 4.2',
      '4.3 has no other',
    ),
    values: ['by-version', 'mnesia', 'khepri'],
    default: 'by-version',
  },
  'partition-handling': {
    ...explained(
      'what a node does that lost the others (cluster_partition_handling), on which quorum queues do not depend',
      ['by-version', 'pause_minority with mnesia'],
      'khepri has none',
    ),
    values: ['by-version', 'pause_minority', 'autoheal', 'ignore'],
    default: 'by-version',
  },
  'net-ticktime': {
    summary:
      'seconds until a silent node counts as gone to the cluster (60: the default); quorum queues elect by detectors of their own',
    values: ['60', '5'],
    default: '60',
  },
  'failure-detector': {
    summary: 'seconds between two looks of a quorum queue whether its leader is still heard of (5: the default)',
    values: ['1', '5'],
    default: '1',
  },
  'raft-log': {
    ...explained(['debug', 'Ra also logs its snapshots, segments and changes of state']),
    values: ['info', 'debug'],
    default: 'info',
    omitsDefault: true,
  },
  'wal-bytes': {
    summary:
      'the size at which Ra flushes the write-ahead log of quorum queues to segments, under the key that the version reads',
    values: ['default', '131072', '1048576'],
    default: 'default',
    omitsDefault: true,
  },
  'delivery-limit': {
    ...explained(
      'how often a quorum queue delivers a message again before it drops it (x-delivery-limit)',
      ['none', '-1'],
      ['20', 'the default of 4.x'],
      ['default', 'no argument'],
    ),
    values: ['none', '1', '2', '5', '20', 'default'],
    default: 'none',
  },
  'dead-letter': {
    ...explained([
      'on',
      'what a quorum queue would drop goes to a second quorum queue, at least once (x-dead-letter-strategy), and is drained from there',
    ]),
    values: ['off', 'on'],
    default: 'off',
  },
} as const satisfies OptionTable
