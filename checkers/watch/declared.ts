/** Declares the anomalies of watches. The words in brackets name the guarantees in etcd's documentation. */
import type { DeclaredAnomalies, SampleHistory, SampleOperation } from '../../harness/contracts/checker.ts'
import {
  CHANGE,
  WATCH_STREAM,
  type WatchEvent,
  type WatchMessage,
  type WatchOptions,
} from '../../harness/core/watch.ts'

/** Builds a sample of an acknowledged `change`, a transaction of puts and deletes, that causes these watch events. */
export function changeOf(...events: readonly [WatchEvent, ...WatchEvent[]]): SampleOperation {
  const returns = { revision: events[0][0], previous: events.map((event) => event[3]) }
  return { f: CHANGE, key: null, value: { writes: events.map(([, key, value]) => [key, value]) }, returns }
}

export function streamOf(options: Partial<WatchOptions>, ...messages: readonly WatchMessage[]): SampleOperation {
  const value = { watches: [{ key: '', prefix: true, start: 2, ...options }], ms: 1000, until: 4 }
  return { f: WATCH_STREAM, key: null, value, returns: { watches: [{ created: 4, messages }] } }
}

const A2: WatchEvent = [2, 'a', 1, null]
const A3: WatchEvent = [3, 'a', null, [2, 1]]
const A4: WatchEvent = [4, 'a', 2, null]
const B4: WatchEvent = [4, 'b', 3, null]
const CHANGES = [changeOf(A2), changeOf(A3), changeOf(A4, B4)]
const got = (...events: readonly WatchEvent[]) => ({ events })
const watched = (...stream: Parameters<typeof streamOf>): SampleHistory => [...CHANGES, streamOf(...stream)]
const COMPLETE = watched({}, got(A2, A3, A4, B4))
const COMPACTED = [...COMPLETE, { f: 'compact', key: null, value: 3 }]

export const WATCH_ANOMALIES: DeclaredAnomalies = {
  'revision-conflict': {
    meaning: 'two changes got the same revision, or a later change got a lower one',
    samples: [1, 4].map((revision) => ({
      invalid: [...COMPLETE, changeOf([revision, 'c', 4, null])],
      valid: [...COMPLETE, changeOf([5, 'c', 4, null])],
    })),
  },
  'missing-event': {
    meaning: 'a watch skipped an event and delivered a later one (Reliable, Resumable)',
    samples: [
      { invalid: watched({}, got(A2, A4, B4)), valid: watched({ only: 'put' }, got(A2, A4, B4)) },
      { invalid: watched({}, got(A3)), valid: watched({ start: 3 }, got(A3)) },
    ],
  },
  'phantom-event': {
    meaning: 'a watch delivered an event that no change made at that revision',
    samples: [{ invalid: watched({}, got([2, 'a', 2, null])), valid: watched({}, got(A2)) }],
  },
  'torn-transaction': {
    meaning: 'a response had only some events of a revision (Atomic)',
    samples: [
      {
        invalid: watched({ start: 4, fragments: true }, got(A4), got(B4)),
        valid: watched({ start: 4, fragments: true }, { ...got(A4), more: true }, got(B4)),
      },
    ],
  },
  'duplicate-event': {
    meaning: 'a watch delivered an event twice (Unique)',
    samples: [{ invalid: watched({}, got(A2), got(A2)), valid: [...COMPLETE, streamOf({}, got(A2))] }],
  },
  'reordered-event': {
    meaning:
      'a watch delivered an event after one of a later revision, or after a later one of its transaction (Ordered)',
    samples: [
      { invalid: watched({}, got(A3, A2)), valid: watched({}, got(A2, A3)) },
      {
        invalid: watched({}, got(A2, A3, B4, A4)),
        valid: [changeOf(A2), changeOf(A3), changeOf(B4, A4), streamOf({}, got(A2, A3, B4, A4))],
      },
    ],
  },
  'event-before-start': {
    meaning: 'a watch delivered an event from before its start; after a reconnect the client gets it twice (Resumable)',
    samples: [3, 0].map((start) => ({ invalid: watched({ start }, got(A2, A3)), valid: watched({}, got(A2, A3)) })),
  },
  'unwatched-event': {
    meaning: 'a watch delivered an event that its keys or its filter exclude',
    samples: [
      { invalid: watched({ only: 'put' }, got(A2, A3)), valid: watched({ only: 'delete' }, got(A3)) },
      { invalid: watched({ key: 'b' }, got(A4, B4)), valid: watched({ key: 'b' }, got(B4)) },
    ],
  },
  'false-progress': {
    meaning: 'a progress notification came before an event that it covers (Bookmarkable)',
    samples: [
      {
        invalid: watched({}, got(A2), { progress: 3 }, got(A3)),
        valid: watched({}, got(A2), { progress: 2 }, got(A3)),
      },
    ],
  },
  'stale-progress': {
    meaning: 'a progress notification went back, or was from before the start of its watch',
    samples: [
      { invalid: watched({}, got(A2, A3), { progress: 2 }), valid: watched({}, got(A2, A3), { progress: 3 }) },
      {
        invalid: watched({ start: 3 }, { progress: 1 }, got(A3)),
        valid: watched({ start: 3 }, { progress: 2 }, got(A3)),
      },
    ],
  },
  'wrong-previous-value': {
    meaning:
      'an event or a change named another previous value than the key had, or none although it was not compacted',
    samples: [
      {
        invalid: watched({ previous: true }, got(A2, [3, 'a', null, [2, 2]])),
        valid: watched({ previous: true }, got(A2, A3)),
      },
      {
        invalid: watched({ start: 3, previous: true }, got([3, 'a', null, null])),
        valid: [...COMPACTED, streamOf({ start: 3, previous: true }, got([3, 'a', null, null]))],
      },
      { invalid: [...COMPLETE, changeOf([5, 'a', 4, [2, 1]])], valid: [...COMPLETE, changeOf([5, 'a', 4, [4, 2]])] },
    ],
  },
  'false-compaction': {
    meaning: 'a watch was canceled as compacted, although its events were not (Resumable)',
    samples: [
      {
        invalid: [...COMPACTED, streamOf({ start: 3 }, { compacted: 3 })],
        valid: [...COMPACTED, streamOf({}, { compacted: 3 })],
      },
      { invalid: [...COMPACTED, streamOf({}, { compacted: 4 })], valid: COMPACTED },
    ],
  },
}
