/**
 * Classifies Kafka's errors. An error of a send is `fail` if it proves that the record is not in the log and never will
 * be, and `info` otherwise. The sources are Kafka 4.3 (core/ and server/) and @platformatic/kafka 2.15.0.
 *
 * This holds only for a single try. With retries, the last try's error hides the outcome of the earlier ones, so no
 * broker error is definite.
 *
 * Every error of a poll is `fail`, because the poll changed nothing and observed nothing.
 */
import type { OutcomeRow } from '../../harness/contracts/system-facts.ts'

/** A rule that classifies an error. `code` and `name` come from org.apache.kafka.common.protocol.Errors. */
type ErrorRow = {
  readonly code: number
  readonly name: string
  readonly completion: 'fail' | 'info'
  readonly source: string
}

function fail(code: number, name: string, source: string): ErrorRow {
  return { code, name, completion: 'fail', source }
}

function info(code: number, name: string, source: string): ErrorRow {
  return { code, name, completion: 'info', source }
}

const VALIDATED = 'the request is refused before the log is touched (KafkaApis.handleProduceRequest, LogValidator)'

/** An error code without a row is `info`. The `info` rows exist only to document their reasons. */
export const ERROR_ROWS: readonly ErrorRow[] = [
  fail(
    19,
    'NOT_ENOUGH_REPLICAS',
    'too few replicas in sync, checked before the append (Partition.appendRecordsToLeader)',
  ),
  fail(10, 'MESSAGE_TOO_LARGE', VALIDATED),
  fail(17, 'INVALID_TOPIC_EXCEPTION', VALIDATED),
  fail(18, 'RECORD_LIST_TOO_LARGE', VALIDATED),
  fail(21, 'INVALID_REQUIRED_ACKS', VALIDATED),
  fail(29, 'TOPIC_AUTHORIZATION_FAILED', VALIDATED),
  fail(32, 'INVALID_TIMESTAMP', VALIDATED),
  fail(87, 'INVALID_RECORD', VALIDATED),
  info(
    6,
    'NOT_LEADER_OR_FOLLOWER',
    'with acks=all it also answers a record that was appended and waited for followers when its leader was deposed (KAFKA-13574)',
  ),
  info(7, 'REQUEST_TIMED_OUT', 'appended by the leader; followers may still have it'),
  info(20, 'NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'appended, as it says'),
  info(45, 'OUT_OF_ORDER_SEQUENCE_NUMBER', 'says nothing about an earlier attempt with the same number'),
  info(59, 'UNKNOWN_PRODUCER_ID', 'says nothing about an earlier attempt with the same number'),
  info(46, 'DUPLICATE_SEQUENCE_NUMBER', 'an earlier attempt was appended'),
]

/**
 * Decides whether a send that ended with these broker error codes is `fail` or `info`. `attempts` says whether the
 * library may have sent the record more than once.
 */
export function classify(codes: readonly number[], attempts: 'single' | 'several'): 'fail' | 'info' {
  if (attempts === 'several' || codes.length === 0) return 'info'
  const definite = (code: number) => ERROR_ROWS.find((row) => row.code === code)?.completion === 'fail'
  return codes.every(definite) ? 'fail' : 'info'
}

/** The error code of a send with acks=0, to which no broker replies. */
export const UNACKNOWLEDGED = 'UNACKNOWLEDGED'

/** The classification of errors in readable form, for `ordeal list systems kafka` and the docs. */
export const outcomes: readonly OutcomeRow[] = [
  { error: 'any error of a poll of one log', completion: 'fail', source: 'no effect and nothing observed' },
  {
    error: 'NO_LEADER: any error of the question who leads, before a send',
    completion: 'fail',
    source: 'the request that carries the record was not sent (client.ts)',
  },
  ...ERROR_ROWS.map(({ code, name, completion, source }) => ({ error: `${code} ${name}`, completion, source })),
  {
    error: 'any error of a send when the library may send again',
    completion: 'info',
    source: 'an earlier attempt may have been appended',
  },
  {
    error: `${UNACKNOWLEDGED}: a send with acks=0`,
    completion: 'info',
    source:
      'kafka.apache.org/documentation, "Producer Configs", acks: with 0 no guarantee can be made that the server has received the record',
  },
  {
    error: 'any error of a transaction before its commit is called, and ABORTED, ABANDONED or REVOKED',
    completion: 'fail',
    source: 'the client never commits it afterwards (step-client.ts)',
  },
  {
    error: 'with steps: any error of a commit, of a send outside a transaction, or of the library in a poll',
    completion: 'info',
    source: 'the library repeats requests by itself, and a consumer may have moved unseen',
  },
  {
    error: 'any error after a request to create or delete a topic was sent',
    completion: 'info',
    source: 'a broker repeats a request that it has forwarded if the controller changes (topology.ts)',
  },
  { error: 'NO_ANSWER', completion: 'info', source: 'our own timer ended the wait: nothing is known' },
  { error: 'any other error of a send', completion: 'info', source: 'nothing proves that it had no effect' },
]
