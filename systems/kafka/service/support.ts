/** What Kafka adds to the test of a service. The client library is loaded only when such a test begins. */
import type { ServiceSupport } from '../../../harness/contracts/service-support.ts'
import { UsageError } from '../../../harness/core/errors.ts'

export const kafkaServices: ServiceSupport = {
  settings: {
    // On a busy machine, ordeal's short sessions would end for healthy brokers and consumers. These are Kafka's defaults.
    failover: 'slow',
    'server.group.consumer.session.timeout.ms': '45000',
    // With the protocol of KIP-848 a rebalance takes several heartbeats, which are 5 s apart by default.
    'server.group.consumer.min.heartbeat.interval.ms': '500',
    'server.group.consumer.heartbeat.interval.ms': '500',
  },
  related: /^server\.group\.consumer\.(min\.)?(session|heartbeat)\./,
  shortened: { 'server.group.consumer.heartbeat.interval.ms': 'group.consumer.heartbeat.interval.ms (5 s to 0.5 s)' },
  fixes: {
    'early-commit':
      'Commit an offset only after its result is stored: flush the producer and check each send, or commit to the database first. ' +
      'Set enable.auto.commit=false.',
    'timed-commits':
      'Set enable.auto.commit=false, and commit an offset only after its result is stored. ' +
      'If a worker thread handles the inputs, commit only those that it has finished.',
    'ignored-error':
      'Check the outcome of each write, because flush() does not report a failed send. After a failure, retry or exit, and do not commit.',
    'no-confirms': "Set the producer's acks=all in place of acks=0, and wait for each send before you commit.",
    'leader-acks': "Set the producer's acks=all in place of acks=1.",
    'starts-at-latest': "Set the consumer's auto.offset.reset=earliest.",
    'not-idempotent':
      "Write results and offsets in one transaction (transactional.id, sendOffsetsToTransaction), or store each result under its input's id.",
    'unsafe-send':
      "Set the producer's acks=all (-1) in place of 1 or 0, and await each send. The topic needs min.insync.replicas of at least 2.",
    'repeated-send': "Set the producer's enable.idempotence=true, and leave the retries to it.",
    stuck:
      'After an error, keep polling, replace the failed consumer or producer, or exit so that the service is restarted.',
  },
  holdMs: 6_500,
  // max.poll.interval.ms, metadata.max.age.ms and librdkafka's message.timeout.ms are 5 minutes by default.
  patienceMs: 330_000,
  victims: 'leader',
  placeholders: (addresses) => ({ brokers: addresses.map(({ host, port }) => `${host}:${port}`).join(',') }),
  checkPlace(option, place) {
    if (/^(?!\.\.?$)[\w.-]{1,249}$/.test(place)) return
    throw new UsageError('BAD_OPTION', `${option} must name one Kafka topic, and '${place}' is not a valid name`, {
      hint: 'Use at most 249 letters, digits, dots, underscores and hyphens.',
    })
  },
  connect: async (hosts, from, to) => (await import('./broker.ts')).connect(hosts, from, to),
}
