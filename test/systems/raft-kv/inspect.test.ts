import { describe, expect, it } from 'vitest'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import type { RaftMessage } from '../../../harness/core/raft/message.ts'
import { RAFT_KV_INSIDE } from '../../../systems/raft-kv/inspect.ts'
import type { KvMessage } from '../../../systems/raft-kv/raft/messages.ts'
import { raftKv } from '../../../systems/raft-kv/system.ts'
import {
  accepted,
  change,
  entries,
  heartbeatReply,
  preVote,
  preVoteReply,
  rejected,
  requestVote,
  snapshotAt,
  vote,
  write,
} from './made.ts'
import { OneNode } from './one-node.ts'

const append = {
  type: 'append-entries',
  term: 3,
  prevIndex: 4,
  prevTerm: 2,
  entries: entries(2, 3, 3),
  leaderCommit: 6,
  wantsReply: true,
} as const
const heartbeat = { type: 'heartbeat', term: 3, commit: 6, round: 2, sentUs: 9 } as const
const install = { type: 'install-snapshot', term: 3, snapshot: snapshotAt(5, 2) } as const
const session = { id: 'n1.1', serial: 1, ackedBelow: 1 }

/**
 * Lists every kind of raft-kv message with its generic Raft description, omitting the fields that have default values.
 */
const MESSAGES: readonly (readonly [KvMessage, Partial<RaftMessage>])[] = [
  [preVote(4, 7, 2), { type: 'pre-vote', term: 4, index: 7, logTerm: 2 }],
  [preVoteReply(4), { type: 'pre-vote-reply', term: 4 }],
  [preVoteReply(4, false), { type: 'pre-vote-reply', term: 4, reject: true }],
  [requestVote(4, 7, 2), { type: 'vote', term: 4, index: 7, logTerm: 2 }],
  [vote(4), { type: 'vote-reply', term: 4 }],
  [vote(4, false), { type: 'vote-reply', term: 4, reject: true }],
  [
    append,
    {
      type: 'append',
      term: 3,
      index: 4,
      logTerm: 2,
      commit: 6,
      entries: [
        { term: 2, index: 5 },
        { term: 3, index: 6 },
        { term: 3, index: 7 },
      ],
    },
  ],
  [accepted(3, 7), { type: 'append-reply', term: 3, index: 7 }],
  [rejected(3, 7, 5), { type: 'append-reply', term: 3, index: 7, reject: true }],
  [heartbeat, { type: 'heartbeat', term: 3, commit: 6 }],
  [heartbeatReply(3, 2), { type: 'heartbeat-reply', term: 3 }],
  [install, { type: 'snapshot', term: 3, index: 5, logTerm: 2, commit: 5 }],
  [
    { type: 'timeout-now', term: 3 },
    { type: 'timeout-now', term: 3 },
  ],
  [{ type: 'propose', command: { type: 'write', key: 'k', value: 1 }, session }, { type: 'propose' }],
  [{ type: 'read-index', request: 7 }, { type: 'read-index' }],
  [
    { type: 'read-index-reply', request: 7, index: 4 },
    { type: 'read-index-reply', index: 4 },
  ],
]

describe('the generic Raft description of a raft-kv message', () => {
  it.each(MESSAGES)('is correct for %o', (message, meaning) => {
    const plain = { term: 0, index: 0, logTerm: 0, commit: 0, reject: false, entries: [] }
    expect(RAFT_KV_INSIDE.describe('n1', 'n2', message)).toEqual({ from: 'n1', to: 'n2', ...plain, ...meaning })
    expect(RAFT_KV_INSIDE.typeOf(message)).toBe(meaning.type)
  })
})

describe('cutting a raft-kv message after an index', () => {
  const cut = (message: KvMessage, afterIndex: number) => RAFT_KV_INSIDE.cut(message, afterIndex)

  it.each([
    [9, 3, 6],
    [6, 2, 6],
    [5, 1, 5],
    [4, 0, 4],
    [2, 0, 2],
  ])('at %i leaves an append with %i entries and the commit index %i', (afterIndex, count, leaderCommit) => {
    expect(cut(append, afterIndex)).toEqual({ ...append, entries: append.entries.slice(0, count), leaderCommit })
  })

  it('caps the commit index of a heartbeat', () => {
    expect(cut(heartbeat, 4)).toEqual({ ...heartbeat, commit: 4 })
    expect(cut(heartbeat, 9)).toEqual(heartbeat)
  })

  it('keeps a snapshot whole or drops it', () => {
    expect(cut(install, 5)).toBe(install)
    expect(cut(install, 4)).toBeUndefined()
  })

  it('leaves other messages unchanged', () => {
    for (const message of [accepted(3, 7), requestVote(4, 7, 2)]) expect(cut(message, 1)).toBe(message)
  })
})

describe('the inspection of a raft-kv node', () => {
  const leader = () => new OneNode({ entries: entries(1) }).lead().receive('n2', accepted(2, 2))

  it('gives monitors its role, term, vote, indexes and log', () => {
    const { state } = leader()
    const view = RAFT_KV_INSIDE.view(state)
    expect(view).toMatchObject({ role: 'leader', term: 2, vote: 'n1', commitIndex: 2, appliedIndex: 2 })
    expect(view.voters).toEqual([['n1', 'n2', 'n3']])
    expect(view.log).toBe(state.log)
    expect([0, 1, 2, 3].map((index) => view.log.termAt(index))).toEqual([0, 1, 2, undefined])
    expect(view.log.commandAt(1)).toBe(state.log.at(1))
  })

  it('lists both sets of voters in a joint configuration', () => {
    const joint = change(1, ['n1'], { outgoing: ['n1', 'n2', 'n3'] })
    expect(RAFT_KV_INSIDE.view(new OneNode({ entries: [joint] }).state).voters).toEqual([['n1'], ['n1', 'n2', 'n3']])
  })

  it('gives equal digests for nodes that have applied the same entries, however they got them', () => {
    const one = new OneNode().append({ entries: entries(1, 1, 1), leaderCommit: 2 })
    const other = new OneNode({ entries: entries(1, 1) }, { node: 'n3' }).heartbeat({ commit: 1 })
    const digest = ({ state }: OneNode) => RAFT_KV_INSIDE.view(state).digest
    const hash = ({ state }: OneNode) => RAFT_KV_INSIDE.stateHash('x', state)
    expect(digest(one)).not.toBe(digest(other))
    other.heartbeat({ commit: 2 })
    expect(digest(one)).toBe(digest(other))
    expect(hash(one)).toEqual(hash(other))
    expect(hash(one)).toMatchObject({ revision: 2, latestRevision: 2, compactRevision: -1 })
  })

  it('gives a status with the node’s known leader, term and indexes', () => {
    const status = (node: OneNode) => RAFT_KV_INSIDE.status('n1', node.state)
    expect(status(new OneNode())).toEqual({ node: 'n1', term: 0, lastIndex: 0, appliedIndex: 0 })
    expect(status(leader())).toEqual({ node: 'n1', leader: 'n1', term: 2, lastIndex: 2, appliedIndex: 2 })
    expect(status(new OneNode().heartbeat())).toMatchObject({ leader: 'n2', term: 1 })
    expect(status(new OneNode().heartbeat().campaign())).not.toHaveProperty('leader')
  })

  it('gives scripts a plain summary of its state', () => {
    expect(raftKv.describe(leader().state)).toEqual({
      role: 'leader',
      term: 2,
      vote: 'n1',
      leader: null,
      snapshotIndex: 0,
      lastIndex: 2,
      lastTerm: 2,
      commitIndex: 2,
      appliedIndex: 2,
    })
  })
})

describe('raft-kv’s descriptions for reports', () => {
  it.each([
    [write(1, 5), 'r/k=5'],
    [{ type: 'no-op', term: 1 } as const, 'no-op'],
    [change(1, ['n1']), 'configuration'],
  ])('give a short text for the log entry %o', (entry, text) => {
    expect(RAFT_KV_INSIDE.words(entry)).toBe(text)
  })

  it('give its timeouts according to the settings', () => {
    const timing = (elections: string) => RAFT_KV_INSIDE.timing(resolveSettings(raftKv.options, { elections }))
    expect(timing('default')).toEqual({ electionTimeoutUs: 1e6, heartbeatUs: 1e5, requestTimeoutUs: 7e6 })
    expect(timing('slow').electionTimeoutUs).toBe(3e6)
  })
})
