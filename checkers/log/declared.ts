/** Declares the anomalies of the checker for Kafka-style logs. */
import type { DeclaredAnomalies, SampleOperation } from '../../harness/contracts/checker.ts'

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
}
