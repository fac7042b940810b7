/** Declares the anomalies of `broker-logs`. Each sample has the log 'k' on two nodes, with one committed record or none. */
import type {
  AnomalySample,
  DeclaredAnomalies,
  InsideEvidence,
  SampleHistory,
} from '../../../harness/contracts/checker.ts'
import type { RaftLogEvent } from '../../../harness/core/raft/log.ts'

type Stored = readonly [term: number, value: number] | undefined

const place = { file: 'k-0/0.log', offset: 0 }

function eventsOf(stored: Stored): readonly RaftLogEvent[] {
  const end = { type: 'end', state: 'clean', place } as const
  if (stored === undefined) return [end]
  const [term, value] = stored
  const request = { kind: 'send', writes: [{ key: 'k', value: String(value) }], conditional: false }
  return [
    { type: 'entry', term, index: 0, kind: 'command', request, place },
    { type: 'hard-state', term, commit: 0, place },
    end,
  ]
}

function logs(...nodes: readonly [Stored, Stored]): InsideEvidence {
  return evidenceOf(...nodes.map(eventsOf))
}

function withHole(): InsideEvidence {
  const later = { type: 'entry', term: 1, index: 1, kind: 'no-op', place, skipsFrom: 0 } as const
  return evidenceOf(eventsOf(SENT), [later, ...eventsOf(undefined)])
}

function evidenceOf(...nodes: readonly (readonly RaftLogEvent[])[]): InsideEvidence {
  const members = nodes.map((events, i) => ({ node: `n${i + 1}`, events }))
  return {
    raft: { members: [], atRest: true },
    logs: new Map([['k', { members, atRest: true }]]),
    logged: ({ f, value }) => (f === 'send' ? { key: 'k', value: String(value) } : undefined),
  }
}

const SENT: Stored = [1, 1]
const [WITH_IT, WITHOUT_IT] = [logs(SENT, SENT), logs(undefined, undefined)]
const ACKNOWLEDGED: SampleHistory = [{ f: 'send', value: 1, returns: [0, 1] }]
const POLLED: SampleHistory = [
  { f: 'send', value: 1, type: 'info' },
  { f: 'poll', value: 'beginning', returns: { from: 0, next: 1, records: [[0, 1]] }, process: 1 },
]

function samples(history: SampleHistory, invalid: InsideEvidence, valid = WITH_IT): readonly AnomalySample[] {
  return [{ invalid: history, valid: history, inside: { invalid, valid } }]
}

export const BROKER_LOG_ANOMALIES: DeclaredAnomalies = {
  'lost-write': {
    meaning: "an acknowledged message is in no node's log at the end",
    samples: samples(ACKNOWLEDGED, WITHOUT_IT),
  },
  'received-but-gone': {
    meaning: 'a client received a message of unknown outcome that the logs do not keep',
    samples: samples(POLLED, WITHOUT_IT),
  },
  'failed-write-committed': {
    meaning: 'a message whose send definitely failed is committed in the logs',
    samples: samples([{ f: 'send', value: 1, type: 'fail' }], WITH_IT, WITHOUT_IT),
  },
  'states-differ': {
    meaning: 'a node lacks an acknowledged message in the middle of its log, and another node has it',
    samples: samples(ACKNOWLEDGED, withHole()),
  },
  'committed-entries-differ': {
    meaning: 'two nodes took different entries for committed at one index',
    samples: samples(ACKNOWLEDGED, logs(SENT, [2, 2])),
  },
  'log-mismatch': {
    meaning: 'two logs have different content in the same entry, or different entries before it',
    samples: samples(ACKNOWLEDGED, logs(SENT, [1, 2])),
  },
}
