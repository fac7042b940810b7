/** Declares the anomalies of set-full, each with a sample history. */
import type { DeclaredAnomalies, SampleOperation } from '../../harness/contracts/checker.ts'

const add = (value: number): SampleOperation => ({ f: 'append', value, returns: [value, value] })
const failedAdd = (value: number): SampleOperation => ({ f: 'append', value, type: 'fail' })
const read = (...elements: number[]): SampleOperation => ({ f: 'read-list', returns: [elements.length, elements] })

export const SET_ANOMALIES: DeclaredAnomalies = {
  'lost-element': {
    meaning:
      'reads of a set lack an element that was acknowledged or read before they began, and no later read shows it',
    samples: [{ invalid: [add(1), add(2), 'final', read(1)], valid: [add(1), add(2), 'final', read(1, 2)] }],
  },
  'aborted-read': {
    meaning: 'a read of a set shows an element whose add definitely failed',
    samples: [{ invalid: [add(1), failedAdd(2), read(1, 2)], valid: [add(1), failedAdd(2), read(1)] }],
  },
  'garbage-read': {
    meaning: 'a read of a set shows an element that no operation added',
    samples: [{ invalid: [add(1), read(1, 2)], valid: [add(1), read(1)] }],
  },
  'duplicate-element': {
    meaning: 'a read of a set shows an element more often than it was added',
    samples: [{ invalid: [add(1), read(1, 1)], valid: [add(1), read(1)] }],
  },
  'stale-read': {
    meaning:
      'a read of a set lacks an element that was acknowledged or read before it began, but nothing proves that it is lost',
    samples: [{ invalid: [add(1), add(2), read(1), read(1, 2)], valid: [add(1), read(1), add(2), read(1, 2)] }],
  },
}
