/** Declares the anomalies of acknowledged-writes. In most samples, the value n always has the revision n. */
import type { DeclaredAnomalies, SampleOperation } from '../../harness/contracts/checker.ts'

const facts = { model: 'versioned-register' }
const write = (value: number): SampleOperation => ({ f: 'write', value, returns: [value, value] })
const failedWrite = (value: number): SampleOperation => ({ f: 'write', value, type: 'fail' })
const read = (value: number): SampleOperation => ({ f: 'read', returns: [value, value] })

export const LOST_WRITE =
  'an acknowledged write is gone: no later answer shows it or a newer one, a later write ignored it, or the logs lost it'

export const WRITE_ANOMALIES: DeclaredAnomalies = {
  'lost-write': {
    meaning: LOST_WRITE,
    samples: [
      { facts, invalid: [write(1), write(2), 'final', read(1)], valid: [write(1), write(2), 'final', read(2)] },
    ],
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
    meaning: 'an answer misses an acknowledged write, but nothing proves that the write is lost',
    samples: [
      { facts, invalid: [write(1), write(2), read(1), read(2)], valid: [write(1), read(1), write(2), read(2)] },
    ],
  },
  'revision-conflict': {
    meaning: 'all keys share one counter, but a revision that a client saw contradicts that of another write',
    samples: [
      {
        facts: { ...facts, hasOneLog: true },
        invalid: otherKeySeenAt(1),
        valid: otherKeySeenAt(2),
      },
    ],
  },
}

function otherKeySeenAt(revision: number): SampleOperation[] {
  return [
    { f: 'write', value: 1, returns: [1, 1] },
    { f: 'read', returns: [1, 1] },
    { f: 'write', key: 'other', value: 2, type: 'info', process: 1 },
    { f: 'read', key: 'other', returns: [revision, 2] },
  ]
}
