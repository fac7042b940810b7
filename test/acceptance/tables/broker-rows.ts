/** The rows of docs/measured about the brokers' guarantees, findings, transactions and planned changes. */
import { cost, count, n, span, total, valid, values } from './phrases.ts'

const violated = (results) => `violated in ${total(results, 'violated')} of ${total(results, 'repeats')}`
const held = (results) =>
  `${results.length} forms held in ${total(results, 'held')} of ${total(results, 'repeats')}; medians of ${span(values(results, 'medianSeconds'))} s`
const inForce = (results, type) => span(results.map(({ faults }) => faults[type] ?? 0))

export const BROKERS = [
  ['the two guarantees on Kafka 4.4.0', 'kafka-guarantee-*', held],
  ['the two guarantees on RabbitMQ 4.3.6', 'rabbitmq-guarantee-*', held],
  [
    'rabbitmq/ra#508 on 4.0.5, from the files',
    'rabbitmq-ra-508-files',
    (results) => `${violated(results)}; the files prove it in ${total(results, 'convictedByFiles')}`,
  ],
  [
    "the reader of Kafka's segments against `DumpLogSegments`",
    'kafka-dump-log-segments',
    ([{ records, differing }]) => `${n(differing)} of ${n(records)} records differ`,
  ],
  ['a young quorum queue is killed, on 4.3.6', 'rabbitmq-young-queue', violated],
  ['the same, once its name is stored', 'rabbitmq-young-queue-control', violated],
  ['a late EndTxn with @platformatic/kafka on 4.4.0', 'kafka-late-end-platformatic', violated],
  ['the same with Java on 3.9.1', 'kafka-late-end-java-3.9', violated],
  ['the same with Java on 4.4.0', 'kafka-late-end-java-4.4', violated],
  [
    'transactions of @platformatic/kafka under random `client-stall`, 30 s',
    'kafka-random-stalls',
    ([{ invalid, of }]) => `invalid in ${invalid} of ${of} runs`,
  ],
  [
    'exactly-once processing with Java on 4.4.0, `--nemesis all`, 180 s',
    'kafka-exactly-once-1 kafka-exactly-once-2 kafka-exactly-once-3',
    (results) =>
      `${valid(results)}; ${span(values(results, 'committed'))} committed transactions, ${span(values(results, 'rebalances'))} rebalances`,
  ],
  [
    'the same without transactions',
    'kafka-at-least-once-*',
    (results) => `duplicates in ${count(results, ({ anomalies }) => anomalies.includes('processed-twice'))} runs`,
  ],
  [
    '1 000 000 records in transactions, the checker alone',
    'kafka-large-history',
    ([{ cpuSeconds, megabytes }]) => cost({ seconds: cpuSeconds, megabytes }),
  ],
  [
    'the same as an EDN file, the whole command',
    'kafka-large-file',
    ([{ cpuSeconds, megabytes }]) => cost({ seconds: cpuSeconds, megabytes }),
  ],
  [
    'a rolling upgrade from Kafka 3.9.1 to 4.4.0, 60 s',
    'kafka-upgrade-*',
    (results) => `${valid(results)}; finalized in ${count(results, ({ finalized }) => finalized !== undefined)}`,
  ],
  [
    'Kafka 4.4.0 under `members,transfer,kill`, 90 s',
    'kafka-reassignment-*',
    (results) =>
      `${valid(results)}; each with ${inForce(results, 'members')} reassignments, ${inForce(results, 'transfer')} transfers and ${inForce(results, 'kill')} kills`,
  ],
]
