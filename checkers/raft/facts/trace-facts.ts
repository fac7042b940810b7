/**
 * Assertions (facts) for scripted fault scenarios about the Raft messages between members. One record of the message
 * trace proves that a message was sent. Only a trace that kept and decoded every message can prove that one was not
 * sent.
 */
import type { RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import {
  arrived,
  type MessagePattern,
  matchesPattern,
  type Trace,
  type TraceRecord,
} from '../../../harness/core/raft/message.ts'
import { inTrace, proved, type Ruling, refuted, unknown, witnessed } from './sentences.ts'

/**
 * Checks that no message from this node, in the given range of terms, arrived with this commit index or a higher one.
 * Only the trace records before `until` count.
 */
export function commitNeverLeft(
  { trace }: RaftEvidence,
  from: string,
  commit: number,
  terms: { readonly least: number; readonly most: number },
  until: number = Number.POSITIVE_INFINITY,
): Ruling {
  if (trace === undefined) return unknown('there is no trace of the messages')
  const announcement = trace.records.find(
    (record) =>
      record.n < until &&
      record.message.from === from &&
      record.message.term >= terms.least &&
      record.message.term <= terms.most &&
      record.message.commit >= commit &&
      arrived(record),
  )
  if (announcement !== undefined)
    return witnessed(
      `${from} told ${announcement.message.to} that log entry ${announcement.message.commit} was committed`,
      [inTrace(announcement, `commit ${announcement.message.commit}`)],
    )
  if (isIncomplete(trace))
    return unknown(`the trace is not whole: ${trace.notKept} records and ${trace.unknownFrames} frames are missing`)
  return proved(`no message of ${from} with commit ${commit} arrived`)
}

/** Checks that this node stood for election in a term after `afterTerm`. */
export function stoodForElection({ trace }: RaftEvidence, candidate: string, afterTerm: number): Ruling {
  if (trace === undefined) return unknown('there is no trace of the messages')
  const asked = requestOf(trace, candidate, afterTerm)
  return asked === undefined
    ? refuted(`${candidate} did not stand for election after term ${afterTerm}`)
    : proved(`${candidate} stood for election in term ${asked.message.term}`, [inTrace(asked, asked.message.type)])
}

/**
 * Checks that each of these voters refused the candidate when it stood for a term after `afterTerm`, and that none
 * voted for it.
 */
export function refusedBy(
  { trace }: RaftEvidence,
  candidate: string,
  voters: readonly string[],
  afterTerm: number,
): Ruling {
  if (trace === undefined) return unknown('there is no trace of the messages')
  const asked = requestOf(trace, candidate, afterTerm)
  if (asked === undefined) return unknown(`${candidate} did not stand for election after term ${afterTerm}`)
  const proofs = [inTrace(asked, `${candidate} asks for votes in term ${asked.message.term}`)]
  for (const voter of voters) {
    const answers = trace.records.filter((record) => record.n > asked.n && isAnswer(record, voter, candidate))
    const granted = answers.find(({ message }) => !message.reject)
    if (granted !== undefined)
      return witnessed(`${voter} voted for ${candidate}, whose log was behind its own`, [
        ...proofs,
        inTrace(granted, 'the vote'),
      ])
    const [refusal] = answers
    if (refusal === undefined) return unknown(`${voter} did not answer ${candidate}`, proofs)
    proofs.push(inTrace(refusal, `${voter} refuses ${candidate}`))
  }
  return proved(`${candidate} stood for election and was refused by ${voters.join(' and ')}`, proofs)
}

/** Returns the node's first request for votes or pre-votes in a term after `afterTerm`. */
function requestOf(trace: Trace, candidate: string, afterTerm: number): TraceRecord | undefined {
  return trace.records.find(
    ({ message: { from, type, term } }) =>
      from === candidate && (type === 'pre-vote' || type === 'vote') && term > afterTerm,
  )
}

/**
 * Returns true if the record is a delivered vote or pre-vote reply from `voter` to `candidate`. The term is not
 * compared, because a refusal carries the voter's term, which need not be the candidate's (etcd-io/raft, Step).
 */
function isAnswer(record: TraceRecord, voter: string, candidate: string): boolean {
  const { type, from, to } = record.message
  return (type === 'pre-vote-reply' || type === 'vote-reply') && from === voter && to === candidate && arrived(record)
}

/**
 * Checks that each of these followers acknowledged all entries up to `index` to the leader, in this term or a later
 * one.
 */
export function acknowledgedTo(
  evidence: RaftEvidence,
  leader: string,
  followers: readonly string[],
  term: number,
  index: number,
): Ruling {
  if (evidence.trace === undefined) return unknown('there is no trace of the messages')
  const records = acknowledgements(evidence.trace, leader, followers, term, index)
  const missing = followers.filter((_, i) => records[i] === undefined)
  const proofs = records.flatMap((record) =>
    record === undefined ? [] : [inTrace(record, `${record.message.from} has ${record.message.index}`)],
  )
  return missing.length > 0
    ? refuted(`${missing.join(' and ')} never confirmed log entry ${index} to the leader ${leader}`, proofs)
    : proved(`${leader} knew in term ${term} that ${followers.join(' and ')} have index ${index}`, proofs)
}

/**
 * Returns for each follower its first successful AppendEntries reply to the leader with at least this term and index,
 * or undefined if it sent none.
 */
function acknowledgements(trace: Trace, leader: string, followers: readonly string[], term: number, index: number) {
  return followers.map((follower) => {
    const pattern: MessagePattern = {
      type: 'append-reply',
      from: [follower],
      to: [leader],
      termAtLeast: term,
      indexAtLeast: index,
      reject: false,
    }
    return trace.records.find((record) => matchesPattern(pattern, record))
  })
}

/**
 * Checks that the leader announced this commit index only after enough followers had acknowledged `entry`, an entry of
 * its own term. `enough` followers make a majority together with the leader.
 */
export function committedAfterAcknowledgement(
  { trace }: RaftEvidence,
  leader: string,
  followers: readonly string[],
  enough: number,
  entry: { readonly term: number; readonly index: number },
  commit: number,
): Ruling {
  if (trace === undefined) return unknown('there is no trace of the messages')
  const times = acknowledgements(trace, leader, followers, entry.term, entry.index)
    .flatMap((record) => record ?? [])
    .sort((a, b) => a.n - b.n)
  const decisive = times[enough - 1]
  if (decisive === undefined)
    return refuted(`fewer than ${enough} followers acknowledged index ${entry.index} to ${leader}`)
  const early = commitNeverLeft(
    { trace } as RaftEvidence,
    leader,
    commit,
    { least: entry.term, most: entry.term },
    decisive.n,
  )
  if (early.status !== 'proved') return early
  return proved(
    `${leader} announced commit ${commit} only after ${enough} followers had its own entry (${entry.term}, ${entry.index})`,
    [inTrace(decisive, `${decisive.message.from} has ${decisive.message.index}`)],
  )
}

/**
 * Checks that the first Raft message of a term above `term` came at or after the time `afterNs`. Pre-votes do not
 * count. `moment` names that time in the report.
 */
export function laterTermBegan(
  { trace }: RaftEvidence,
  term: number,
  afterNs: number | undefined,
  moment: string,
): Ruling {
  if (trace === undefined) return unknown('there is no trace of the messages')
  if (afterNs === undefined) return unknown(`the moment '${moment}' is not recorded`)
  const first = trace.records.find(
    (record) =>
      record.message.term > term && record.message.type !== 'pre-vote' && record.message.type !== 'pre-vote-reply',
  )
  if (first === undefined) return refuted(`no term after ${term} ever began`)
  const proofs = [inTrace(first, `${first.message.type} of term ${first.message.term}`)]
  return first.timeNs >= afterNs
    ? proved(`term ${first.message.term} began after '${moment}'`, proofs)
    : refuted(`term ${first.message.term} began before '${moment}'`, proofs)
}

function isIncomplete({ notKept, unknownFrames }: Trace): boolean {
  return notKept > 0 || unknownFrames > 0
}
