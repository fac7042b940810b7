/** Declares the anomalies of the checker `topology`, each with an example and a near miss. */
import type { DeclaredAnomalies, SampleHistory, SampleOperation } from '../../harness/contracts/checker.ts'
import {
  MAKE_OBJECT,
  METADATA_DELAY_NS,
  type ObjectState,
  READ_OBJECT,
  RELEASE_OBJECT,
  REMOVE_OBJECT,
  USE_OBJECT,
} from '../../harness/core/topology.ts'
import { UNREADABLE } from '../../harness/core/unreadable.ts'

const QUEUE = { kind: 'queue' }
const MAKE = { f: MAKE_OBJECT, value: QUEUE }
const MAKE_OWNED = { f: MAKE_OBJECT, value: { kind: 'exclusive queue', isOwned: true } }
const MAKE_A = { ...MAKE, returns: { ...QUEUE, id: 'a' } }
const EXCHANGE = { kind: 'exchange', keeps: 'binding' }
const MAKE_EXCHANGE = { f: MAKE_OBJECT, value: EXCHANGE }
const BIND = { f: USE_OBJECT, value: { ...EXCHANGE, content: 1 } }
const TOPIC = { kind: 'topic', keeps: 'message', mayUseFormerLife: true }
const MAKE_TOPIC = { f: MAKE_OBJECT, value: TOPIC }
const SEND = { f: USE_OBJECT, value: { ...TOPIC, content: 1 } }
const USE = { f: USE_OBJECT, value: { ...QUEUE, content: 1 } }
const REMOVE = { f: REMOVE_OBJECT, value: QUEUE }
const RELEASE = { ...MAKE_OWNED, f: RELEASE_OBJECT }
const MAY_REMOVE = { ...REMOVE, type: 'info', process: 9 } as const
const [THERE, GONE] = [{ exists: true }, { exists: false }]

/** One client for each state reads it twice, the second time after the delay. */
function sample(changes: readonly SampleOperation[], ...states: readonly ObjectState[]): SampleHistory {
  const reads = states.map((returns, process) => ({ f: READ_OBJECT, value: QUEUE, returns, process }))
  const late = reads.map((read, i) => ({ ...read, afterMs: i === 0 ? METADATA_DELAY_NS / 1e6 : 0 }))
  return [...changes, 'final', ...reads, ...late]
}

export const TOPOLOGY_ANOMALIES: DeclaredAnomalies = {
  'lost-object': {
    meaning:
      'a node lacks an acknowledged object, binding or message, or has another object in its place; for an owned object, only its living owner counts',
    samples: [
      { invalid: sample([MAKE], THERE, GONE), valid: sample([MAKE, MAY_REMOVE], GONE, GONE) },
      { invalid: sample([MAKE_OWNED], { ...GONE, isOfOwner: true }), valid: sample([MAKE_OWNED], GONE) },
      { invalid: sample([MAKE_A], { ...THERE, id: 'b' }), valid: sample([MAKE_A], { ...THERE, id: 'a' }) },
      {
        invalid: sample([MAKE_EXCHANGE, BIND], THERE),
        valid: sample([MAKE_EXCHANGE, { ...BIND, type: 'info', process: 9 }], THERE),
      },
      { invalid: sample([MAKE_TOPIC, SEND], THERE), valid: sample([MAKE_TOPIC, REMOVE, MAKE_TOPIC, SEND], THERE) },
    ],
  },
  'deleted-object-returned': {
    meaning: 'a node has an object whose deletion was acknowledged, or whose creation had failed',
    samples: [{ invalid: sample([MAKE, REMOVE], GONE, THERE), valid: sample([MAKE, MAY_REMOVE], THERE, THERE) }],
  },
  'abandoned-object': {
    meaning: 'a node has an owned object although its owner has released it, or has lost its connection',
    samples: [
      {
        invalid: sample([MAKE_OWNED, RELEASE], GONE, THERE),
        valid: sample([MAKE_OWNED, { ...RELEASE, type: 'info', process: 9 }], THERE, THERE),
      },
      {
        invalid: sample([MAKE_OWNED], { ...THERE, isAbandoned: true }),
        valid: sample([MAKE_OWNED, RELEASE], { ...THERE, isAbandoned: false }),
      },
    ],
  },
  'garbage-read': {
    meaning: 'an object has a message whose bytes no client can have sent',
    samples: [
      {
        invalid: sample([MAKE, USE], { ...THERE, contents: [UNREADABLE] }),
        valid: sample([MAKE, USE], { ...THERE, contents: [1] }),
      },
    ],
  },
  'former-contents': {
    meaning: 'an object that was deleted and created again has a message or a binding from before its deletion',
    samples: [
      {
        invalid: sample([MAKE, USE, REMOVE, MAKE], { ...THERE, contents: [1] }),
        valid: sample([MAKE, REMOVE, MAKE, USE], { ...THERE, contents: [1] }),
      },
    ],
  },
  'objects-differ': {
    meaning: 'the nodes disagree on whether an object exists, or on its id',
    samples: [
      { invalid: sample([MAKE, MAY_REMOVE], THERE, GONE), valid: sample([MAKE, MAY_REMOVE], GONE, GONE) },
      {
        invalid: sample([MAKE], { ...THERE, id: 'a' }, { ...THERE, id: 'b' }),
        valid: sample([MAKE], { ...THERE, id: 'a' }, { ...THERE, id: 'a' }),
      },
    ],
  },
}
