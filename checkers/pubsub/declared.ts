/** Declares the anomalies of the pubsub checker, each with a sample history. */
import type { DeclaredAnomalies, SampleOperation } from '../../harness/contracts/checker.ts'
import { drain } from '../total-queue/declared.ts'

const subscribe: SampleOperation = { f: 'subscribe', value: { exchange: 'topic', pattern: 'a' }, returns: null }
const emit = (event: number, route = 'a'): SampleOperation => ({
  f: 'emit',
  key: null,
  value: { event, exchange: 'topic', route },
})
const failedEmit = (event: number): SampleOperation => ({ ...emit(event), type: 'fail' })

export const PUBSUB_ANOMALIES: DeclaredAnomalies = {
  unexpected: {
    meaning: 'a queue received an event that nobody had published by then',
    samples: [{ invalid: [subscribe, emit(1), drain(1, 2)], valid: [subscribe, emit(1), drain(1)] }],
  },
  'delivered-though-failed': {
    meaning: 'a queue received an event whose publish definitely failed',
    samples: [
      {
        invalid: [subscribe, emit(1), failedEmit(2), drain(1, 2)],
        valid: [subscribe, emit(1), failedEmit(2), drain(1)],
      },
    ],
  },
  missed: {
    meaning: 'a confirmed event did not reach a queue that was bound before it was published',
    samples: [{ invalid: [subscribe, emit(1), 'final', drain()], valid: [subscribe, emit(1), 'final', drain(1)] }],
  },
  misrouted: {
    meaning: 'a queue received an event that matches none of its bindings',
    samples: [{ invalid: [subscribe, emit(1, 'b'), drain(1)], valid: [subscribe, emit(1), drain(1)] }],
  },
  'before-bind': {
    meaning: 'a queue received an event that was confirmed before the queue was bound',
    samples: [{ invalid: [emit(1), subscribe, drain(1)], valid: [subscribe, emit(1), drain(1)] }],
  },
}
