/** Declares the anomalies of the checker for Kafka-style logs. */
import type {
  AnomalySample,
  DeclaredAnomalies,
  SampleHistory,
  SampleOperation,
} from '../../harness/contracts/checker.ts'
import type { Json } from '../../harness/core/json.ts'

const send = (value: number, offset = value - 1): SampleOperation => ({ f: 'send', value, returns: [offset, value] })
const failedSend = (value: number): SampleOperation => ({ f: 'send', value, type: 'fail' })

/**
 * Builds a sample poll that returns `values` at consecutive offsets, starting at `from`. A null stands for an offset at
 * which the poll returns no record.
 */
function poll(from: number, values: readonly (number | null)[]): SampleOperation {
  const records = values.flatMap((value, i) => (value === null ? [] : [[from + i, value]]))
  return { f: 'poll', value: 'next', returns: { from, next: from + values.length, records } }
}

const pollAll = (...values: (number | null)[]): SampleOperation => ({ ...poll(0, values), value: 'beginning' })

/** Builds a sample transaction from its completed steps. Its invocation gets the same steps without their results. */
function txn(process: number, ...steps: (readonly Json[])[]): SampleOperation {
  const value = steps.flatMap((step): Json[] => {
    const [kind, key = null, sent, ...input] = step
    if (kind === 'send') return [[kind, key, (sent as readonly Json[])[1] as Json, ...input]]
    return kind === 'poll' ? [[kind]] : kind === 'commit' ? [step] : []
  })
  return { f: 'txn', key: null, process, value, returns: steps }
}

/** In the sample histories of transactions, the value of each record is its offset plus one. */
const sends = (key: string, offset: number, ...input: Json[]) => ['send', key, [offset, offset + 1], ...input]
const polls = (key: string, ...offsets: number[]) => ['poll', { [key]: offsets.map((offset) => [offset, offset + 1]) }]
const commits = (offset: number) => ['commit', { a: offset }]
const ASSIGNED = ['assigned', ['a']]
const TWO_SENT = txn(0, sends('a', 0), sends('a', 1))
const FIRST_OWNER = txn(1, ASSIGNED, polls('a', 0), commits(1))
const REPLAY: SampleOperation = { f: 'assign-from-beginning', key: null, process: 1, value: ['a'] }

function sample(common: SampleHistory, invalid: SampleHistory, valid: SampleHistory): readonly AnomalySample[] {
  return [{ invalid: [...common, ...invalid], valid: [...common, ...valid] }]
}

const STEP_ANOMALIES: DeclaredAnomalies = {
  'torn-transaction': {
    meaning: 'polls show one record of a transaction, and pass another one that no poll ever shows',
    headline: 'Only a part of a transaction took effect',
    samples: sample(
      [{ ...txn(0, sends('a', 0), sends('b', 0)), type: 'info' }, txn(1, sends('b', 1))],
      [txn(2, polls('a', 0), polls('b', 1))],
      [txn(2, polls('a', 0), polls('b', 0, 1))],
    ),
  },
  unseen: {
    meaning: 'the final polls read a log from the beginning and ended empty, without an acknowledged record',
    samples: sample([TWO_SENT, REPLAY, txn(1, polls('a', 0))], [txn(1, polls('a'))], [txn(1, polls('a', 1))]),
  },
  'precommitted-read': {
    meaning: 'a transaction polled a record that it had sent itself, and so before it was committed',
    samples: sample([], [txn(0, sends('a', 0), polls('a', 0))], [txn(0, sends('a', 0)), txn(0, polls('a', 0))]),
  },
  'circular-information-flow': {
    meaning: 'transactions polled each other’s records, so one of them was polled before it was committed',
    samples: [
      {
        invalid: [txn(0, sends('a', 0), polls('b', 0)), txn(1, sends('b', 0), polls('a', 0))],
        valid: [txn(0, sends('a', 0)), txn(1, sends('b', 0), polls('a', 0)), txn(0, polls('b', 0))],
      },
    ],
  },
  'former-owner-commit': {
    meaning: 'a consumer group accepted an offset from a member that no longer owned the log',
    samples: sample(
      [TWO_SENT, FIRST_OWNER, txn(2, ASSIGNED, polls('a', 1), commits(2))],
      [txn(1, commits(1))],
      [{ ...txn(1, commits(1)), type: 'fail' }],
    ),
  },
  'committed-offset-ignored': {
    meaning: 'the new owner of a log did not begin at the offset that its group had committed',
    samples: sample([TWO_SENT, FIRST_OWNER], [txn(2, ASSIGNED, polls('a', 0, 1))], [txn(2, ASSIGNED, polls('a', 1))]),
  },
  'processed-twice': {
    meaning: 'two transactions processed the same input record, and both outputs are visible',
    samples: sample(
      [txn(0, sends('a', 0)), txn(1, polls('a', 0), sends('out', 0, ['a', 0]))],
      [txn(2, sends('out', 1, ['a', 0])), txn(3, polls('out', 0, 1))],
      [{ ...txn(2, sends('out', 1, ['a', 0])), type: 'fail' }, txn(3, polls('out', 0))],
    ),
  },
  'never-processed': {
    meaning: 'a consumer group committed an offset beyond an input record that has no output',
    samples: sample(
      [TWO_SENT, txn(1, polls('a', 0, 1))],
      [txn(1, sends('out', 0, ['a', 0]), commits(2)), txn(2, polls('out', 0))],
      [txn(1, sends('out', 0, ['a', 0]), commits(1)), txn(2, polls('out', 0))],
    ),
  },
}

export const LOG_ANOMALIES: DeclaredAnomalies = {
  'lost-write': {
    meaning: 'an acknowledged record that no later poll shows',
    samples: [
      { invalid: [send(1), send(2), 'final', pollAll(null, 2)], valid: [send(1), send(2), 'final', pollAll(1, 2)] },
    ],
  },
  'inconsistent-offsets': {
    meaning: 'polls show two values at one offset of a log',
    samples: [
      { invalid: [send(1), pollAll(1), send(2, 0), pollAll(2)], valid: [send(1), pollAll(1), send(2), pollAll(1, 2)] },
    ],
  },
  'aborted-read': {
    meaning: 'a poll shows a record whose send definitely failed',
    samples: [{ invalid: [send(1), failedSend(2), pollAll(1, 2)], valid: [send(1), failedSend(2), pollAll(1)] }],
  },
  'garbage-read': {
    meaning: 'a poll shows a record that no operation sent',
    samples: [{ invalid: [send(1), pollAll(1, 2)], valid: [send(1), pollAll(1)] }],
  },
  duplicate: {
    meaning: 'a value that was sent once is at two offsets of a log',
    samples: [{ invalid: [send(1), pollAll(1, 1)], valid: [send(1), pollAll(1)] }],
  },
  'nonmonotonic-poll': {
    meaning: 'a client that continued to poll went back to an earlier offset',
    samples: [{ invalid: [send(1), poll(0, [1]), poll(0, [1])], valid: [send(1), poll(0, [1]), pollAll(1)] }],
  },
  'poll-skip': {
    meaning: 'a poll passed an offset without the record that another poll shows there, or began at a wrong offset',
    samples: [
      {
        invalid: [send(1), send(2), pollAll(null, 2), pollAll(1, 2)],
        valid: [send(1), send(2), pollAll(1), pollAll(1, 2)],
      },
    ],
  },
  'nonmonotonic-send': {
    meaning: 'sends of one process were acknowledged at offsets that are not in their order',
    samples: [{ invalid: [send(1, 1), send(2, 0), pollAll(2, 1)], valid: [send(1), send(2), pollAll(1, 2)] }],
  },
  ...STEP_ANOMALIES,
}
