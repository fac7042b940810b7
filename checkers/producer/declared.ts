/** Declares the anomalies of the checker `producer`, each with an example and a near miss. */
import type { DeclaredAnomalies, SampleHistory } from '../../harness/contracts/checker.ts'
import { CONTROL } from '../../harness/core/producers.ts'

const LAST = 9

/** The producer acknowledges 1, and answers `second` for 2. The log then holds `stored`. */
function sample(second: 'ok' | 'fail' | 'info', stored: readonly number[]): SampleHistory {
  const records = [...stored, LAST].map((message, offset) => [offset, message])
  return [
    { f: 'send', value: 1, returns: [null, 1] },
    { f: 'send', value: 2, type: second, returns: second === 'ok' ? [null, 2] : 2, process: 1 },
    'final',
    { f: CONTROL, value: LAST, returns: [stored.length, LAST] },
    { f: 'poll', value: 'beginning', returns: { from: 0, next: records.length, records } },
    { f: 'poll', value: 'next', returns: { from: records.length, next: records.length, records: [] } },
  ]
}

export const PRODUCER_ANOMALIES: DeclaredAnomalies = {
  'lost-write': {
    meaning: 'a message was acknowledged, in time or late, and a complete final read does not show it',
    samples: [{ invalid: sample('ok', [1]), valid: sample('info', [1]) }],
  },
  'aborted-read': {
    meaning: 'a message is stored although its sender reported a definite failure',
    samples: [{ invalid: sample('fail', [1, 2]), valid: sample('info', [1, 2]) }],
  },
  'garbage-read': {
    meaning: 'a log or queue holds a message that nobody was asked to send there',
    samples: [{ invalid: sample('info', [1, 3]), valid: sample('info', [1, 2]) }],
  },
  duplicate: {
    meaning: 'with duplicates=forbidden, a message is stored more than once',
    samples: [{ invalid: sample('ok', [1, 2, 2]), valid: sample('ok', [2, 1]), facts: { forbidsDuplicates: true } }],
  },
  'nonmonotonic-send': {
    meaning:
      'with reordering=forbidden, two acknowledged messages are not stored in the order in which the producer got them',
    samples: [{ invalid: sample('ok', [2, 1]), valid: sample('ok', [1, 2, 1]), facts: { forbidsReordering: true } }],
  },
}
