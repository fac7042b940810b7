/** Declares the anomalies of the white-box checkers. Their samples include the Raft logs of three nodes. */
import type {
  AnomalySample,
  DeclaredAnomalies,
  InsideEvidence,
  SampleHistory,
} from '../../harness/contracts/checker.ts'
import type { RaftLogEvent } from '../../harness/core/raft/log.ts'
import { LINEARIZABILITY_ANOMALIES } from '../linearizability/declared.ts'

type Log = readonly RaftLogEvent[]

const place = { file: 'wal', offset: 0 }
const state = (term: number, commit: number, vote = 'n1'): RaftLogEvent => ({
  type: 'hard-state',
  term,
  commit,
  vote,
  place,
})

function entry(term: number, index: number, value = 1): RaftLogEvent {
  const request = { kind: 'put', writes: [{ key: 'k', value: String(value) }], conditional: false }
  return { type: 'entry', term, index, kind: 'command', request, place }
}

const WRITE: SampleHistory = [{ f: 'write', value: 1 }]
const COMMITTED: Log = [entry(1, 1), state(1, 1)]

function logs(first: Log, others: Log): InsideEvidence {
  const members = [first, others, others].map((events, i) => ({
    node: `n${i + 1}`,
    events: [...events, { type: 'end', state: 'clean', place } as const],
  }))
  return { raft: { members, atRest: true }, logged: ({ value }) => ({ key: 'k', value: String(value) }) }
}

/**
 * Builds the example histories of an anomaly. Both consist of one client write. In the invalid one, n1 has the Raft log
 * `first` and the other two nodes have `others`. In the valid one, all three logs have committed the write.
 */
function afterWrite(first: Log, others: Log = COMMITTED): AnomalySample {
  return { invalid: WRITE, valid: WRITE, inside: { invalid: logs(first, others), valid: logs(COMMITTED, COMMITTED) } }
}

const OVERWRITTEN: Log = [
  { type: 'truncation', index: 1, from: 1, oldTerm: 1, newTerm: 2, oldPlace: place, place },
  entry(2, 1, 2),
]
const TWICE: Log = [...COMMITTED, entry(1, 2), state(1, 2)]

export const RAFT_LOG_ANOMALIES: DeclaredAnomalies = {
  'lost-write': {
    meaning: 'an acknowledged write is not in the logs of a majority',
    samples: [afterWrite([entry(1, 1)], [])],
  },
  'committed-entry-lost': {
    meaning: 'an entry that a node knew to be committed is not in the logs of a majority at the end',
    samples: [afterWrite(COMMITTED, [])],
  },
  'committed-entry-overwritten': {
    meaning: 'a node overwrote an entry that it knew to be committed',
    samples: [afterWrite([...COMMITTED, ...OVERWRITTEN])],
  },
  'commit-went-back': {
    meaning: 'the commit index of a node went back',
    samples: [afterWrite([...COMMITTED, state(1, 0)])],
  },
  'committed-entries-differ': {
    meaning: 'two nodes took different entries for committed at one index',
    samples: [afterWrite([entry(2, 1, 2), state(2, 1)])],
  },
  'failed-write-committed': {
    meaning: 'a write that definitely failed is committed in the logs',
    samples: [{ ...afterWrite(COMMITTED), invalid: [{ f: 'write', value: 1, type: 'fail' }] }],
  },
  'write-committed-twice': {
    meaning: 'one write is committed at two indexes',
    samples: [afterWrite(TWICE, TWICE)],
  },
  'voted-twice': {
    meaning: 'a node voted for two candidates in one term',
    samples: [afterWrite([...COMMITTED, state(1, 1, 'n2')])],
  },
  'term-went-back': {
    meaning: 'a node returned to an earlier term',
    samples: [afterWrite([...COMMITTED, state(2, 1), state(1, 1)])],
  },
  'log-corruption': {
    meaning: 'a log has damage that no crash explains',
    samples: [afterWrite([...COMMITTED, { type: 'corruption', what: 'a checksum is wrong', place }])],
  },
  'log-mismatch': {
    meaning: 'two logs have different content in the same entry, or different entries before it',
    samples: [afterWrite([entry(1, 1, 2)])],
  },
}

function digests(...hashes: string[]): InsideEvidence {
  const { raft, logged } = logs(COMMITTED, COMMITTED)
  const stateHashes = hashes.map((hash, i) => ({
    node: `n${i + 1}`,
    revision: 1,
    latestRevision: 1,
    compactRevision: -1,
    hash,
  }))
  return { raft: { ...raft, stateHashes }, logged }
}

export const STATE_ANOMALIES: DeclaredAnomalies = {
  'states-differ': {
    meaning: 'nodes that applied the same entries have different states',
    samples: [
      { invalid: WRITE, valid: WRITE, inside: { invalid: digests('a', 'a', 'b'), valid: digests('a', 'a', 'a') } },
    ],
  },
}

const NO_LOGS: InsideEvidence = { raft: { members: [], atRest: false }, logged: () => undefined }

/**
 * The anomalies of settled-linearizability are those of linearizability. Their samples get empty Raft logs, because the
 * checker finds them without the help of logs.
 */
export const SETTLED_ANOMALIES: DeclaredAnomalies = Object.fromEntries(
  Object.entries(LINEARIZABILITY_ANOMALIES).map(([name, { meaning, samples }]) => [
    name,
    { meaning, samples: samples.map((sample) => ({ ...sample, facts: { ...sample.facts, inside: NO_LOGS } })) },
  ]),
)
