/** Declares the anomalies of linearizability. Most sample histories use a compare-and-set register. */
import type { DeclaredAnomalies, SampleOperation } from '../../harness/contracts/checker.ts'
import { LOST_WRITE } from '../acknowledged-writes/declared.ts'

const facts = { model: 'cas-register' }
const write = (value: number): SampleOperation => ({ f: 'write', value })
const failedWrite = (value: number): SampleOperation => ({ f: 'write', value, type: 'fail' })
const read = (returns: number): SampleOperation => ({ f: 'read', returns })
const add = (value: number): SampleOperation => ({ f: 'add', value })
const append = (value: number): SampleOperation => ({ f: 'append', value })
const cas = (from: number, to: number): SampleOperation => ({ f: 'cas', value: [from, to] })

export const LINEARIZABILITY_ANOMALIES: DeclaredAnomalies = {
  'lost-write': {
    meaning: LOST_WRITE,
    samples: [
      {
        facts: { model: 'set' },
        invalid: [add(1), add(2), 'final', { f: 'read', returns: [2] }],
        valid: [add(1), add(2), 'final', { f: 'read', returns: [2, 1] }],
      },
      {
        facts: { model: 'list-append' },
        invalid: [append(1), append(2), 'final', { f: 'read', returns: [2] }],
        valid: [append(1), append(2), 'final', { f: 'read', returns: [1, 2] }],
      },
      { facts, invalid: [write(1), write(2), 'final', read(1)], valid: [write(1), write(2), 'final', read(2)] },
    ],
  },
  'duplicate-element': {
    meaning: 'a read of a list shows an element more often than it was appended',
    samples: [
      {
        facts: { model: 'list-append' },
        invalid: [append(1), { f: 'read', returns: [1, 1] }],
        valid: [append(1), append(1), { f: 'read', returns: [1, 1] }],
      },
    ],
  },
  'lost-update': {
    meaning: 'a compare-and-set took effect although the value that it compares with had been replaced',
    samples: [{ facts, invalid: [write(1), cas(1, 2), cas(1, 3)], valid: [write(1), cas(1, 2), cas(2, 3)] }],
  },
  'aborted-read': {
    meaning: 'a read returned a value that only a failed operation wrote',
    samples: [{ facts, invalid: [write(1), failedWrite(2), read(2)], valid: [write(1), failedWrite(2), read(1)] }],
  },
  'garbage-read': {
    meaning: 'a read returned a value that no operation wrote',
    samples: [{ facts, invalid: [write(1), read(2)], valid: [write(1), read(1)] }],
  },
  'stale-read': {
    meaning: 'an answer shows an older state than one that was acknowledged or read before it began',
    samples: [{ facts, invalid: [write(1), write(2), read(1)], valid: [write(1), write(2), read(2)] }],
  },
  nonlinearizable: {
    meaning: 'no order of the operations explains all answers, and no more specific name fits',
    samples: [
      { facts, invalid: [write(1), write(1), write(2), cas(1, 3)], valid: [write(1), write(2), write(1), cas(1, 3)] },
    ],
  },
}
