import { describe, expect, it } from 'vitest'
import { entries, heartbeatReply, preVote, preVoteReply, requestVote } from './made.ts'
import { type Given, OneNode } from './one-node.ts'

const ON: Given = { settings: { 'pre-vote': 'on' } }
const BOTH: Given = { settings: { 'pre-vote': 'on', 'check-quorum': 'on' } }
const TIMEOUT_US = 1_000_000

describe('a node that starts a pre-vote (Raft dissertation 9.6)', () => {
  it('asks about the next term without changing its own term or vote', () => {
    const node = new OneNode({ term: 4, vote: 'n3', entries: entries(1, 4) }, ON).campaign()
    expect(node.sent).toEqual(['n2', 'n3'].map((to) => ({ ...preVote(5, 2, 4), to })))
    expect(node.state).toMatchObject({ term: 4, vote: 'n3', role: { type: 'pre-candidate', votes: ['n1'] } })
    expect(node.hasSetTimer('election')).toBe(true)
    expect(node.written).toEqual([])
  })

  it('starts a real election once a majority grants the pre-vote', () => {
    const node = new OneNode({ term: 4 }, ON).campaign().receive('n2', preVoteReply(5))
    expect(node.state).toMatchObject({ term: 5, vote: 'n1', role: { type: 'candidate' } })
    expect(node.sentOf('request-vote')).toMatchObject([{ term: 5, transfer: false }, { term: 5 }])
    expect(node.hasSetTimer('election')).toBe(true)
  })

  it.each([
    ['too few grants', 5, [['n2', preVoteReply(5)]]],
    [
      'the same grant twice',
      5,
      [
        ['n2', preVoteReply(5)],
        ['n2', preVoteReply(5)],
      ],
    ],
    ['a refusal', 3, [['n2', preVoteReply(4, false)]]],
    ['a grant for an earlier term', 3, [['n2', preVoteReply(4)]]],
    ['a grant for a later term', 3, [['n2', preVoteReply(6)]]],
    ['grants from only two of four nodes', 4, [['n2', preVoteReply(5)]]],
  ] as const)('starts no election after %s', (_, nodes, replies) => {
    const node = new OneNode({ term: 4 }, { ...ON, nodes }).campaign()
    for (const [from, reply] of replies) node.receive(from, reply)
    expect(node.state).toMatchObject({ term: 4, role: { type: 'pre-candidate' } })
  })

  it('adopts a higher term from a refusal', () => {
    const node = new OneNode({ term: 4 }, ON).campaign().receive('n2', preVoteReply(9, false))
    expect(node.state).toMatchObject({ term: 9, role: { type: 'follower' } })
  })

  it('repeats the pre-vote at each timeout without ever raising its term', () => {
    const node = new OneNode({ term: 4 }, ON)
    for (let i = 0; i < 5; i++) node.campaign()
    expect(node.state).toMatchObject({ term: 4, role: { type: 'pre-candidate', votes: ['n1'] } })
  })

  it('becomes a follower when it receives a heartbeat from the leader of its term', () => {
    const node = new OneNode({ term: 4 }, ON).campaign().heartbeat({ term: 4 })
    expect(node.state.role).toMatchObject({ type: 'follower', leader: 'n2' })
  })

  it('becomes leader at once in a single-node cluster', () => {
    expect(new OneNode({}, { ...ON, nodes: 1 }).campaign().state.role.type).toBe('leader')
  })
})

describe('a node that receives a pre-vote request', () => {
  it('grants it if it would grant a vote, without changing its own state', () => {
    const node = new OneNode({ term: 4, vote: 'n2' }, ON)
    for (const from of ['n2', 'n3'])
      expect(node.receive(from, preVote(5)).sent).toEqual([{ ...preVoteReply(5), to: from }])
    expect(node.state).toMatchObject({ term: 4, vote: 'n2' })
    expect(node.written).toEqual([])
    expect(node.hasSetTimer('election')).toBe(false)
  })

  it.each([
    ['a term that is not later', 4, 2, 4],
    ['a shorter log', 5, 1, 4],
    ['an older last term', 5, 9, 3],
  ])('refuses it for %s, and replies with its own term', (_, term, lastIndex, lastTerm) => {
    const node = new OneNode({ term: 4, entries: entries(4, 4) }, ON).receive('n2', preVote(term, lastIndex, lastTerm))
    expect(node.sent).toEqual([{ ...preVoteReply(4, false), to: 'n2' }])
    expect(node.state.term).toBe(4)
  })

  it('refuses it until an election timeout has passed since its last contact with the leader', () => {
    const node = new OneNode({ term: 4 }, BOTH).heartbeat({ term: 4 })
    expect(node.elapse(TIMEOUT_US - 1).receive('n3', preVote(5)).sent).toMatchObject([{ granted: false, term: 4 }])
    expect(node.marks).toEqual(['pre-vote refused since a leader is alive'])
    expect(node.elapse(1).receive('n3', preVote(5)).sent).toMatchObject([{ granted: true, term: 5 }])
  })

  it('refuses it if it is the leader itself', () => {
    const node = new OneNode({}, BOTH).lead().elapse(10 * TIMEOUT_US)
    expect(node.receive('n3', preVote(2, 9, 9)).sent).toMatchObject([{ granted: false }])
    expect(node.state.role.type).toBe('leader')
  })
})

describe('the protection of a live leader from elections (Raft dissertation 4.2.3)', () => {
  it('makes a follower ignore a vote request and its higher term', () => {
    const node = new OneNode({ term: 4 }, BOTH).heartbeat({ term: 4 })
    node.elapse(TIMEOUT_US - 1).receive('n3', requestVote(9))
    expect(node.effects).toEqual([])
    expect(node.state).toMatchObject({ term: 4, role: { leader: 'n2' } })
  })

  it('also blocks votes after another message has raised the follower’s term', () => {
    const node = new OneNode({ term: 4 }, BOTH).heartbeat({ term: 4 }).receive('n3', heartbeatReply(9, 0))
    expect(node.state.term).toBe(9)
    expect(node.receive('n3', requestVote(9)).effects).toEqual([])
    expect(node.elapse(TIMEOUT_US).receive('n3', requestVote(9)).sent).toMatchObject([{ term: 9, granted: true }])
  })

  it.each([
    ['AppendEntries', (node: OneNode) => node.append({ term: 4 })],
    ['heartbeat', (node: OneNode) => node.heartbeat({ term: 4 })],
  ])('lasts for an election timeout after the last %s', (_, contact) => {
    const node = new OneNode({ term: 4 }, BOTH).elapse(5 * TIMEOUT_US)
    contact(node).elapse(TIMEOUT_US - 1)
    expect(node.receive('n3', requestVote(5)).effects).toEqual([])
    expect(node.elapse(1).receive('n3', requestVote(5)).sent).toMatchObject([{ term: 5, granted: true }])
  })

  it('is not renewed by a heartbeat from an earlier term', () => {
    const node = new OneNode({ term: 4 }, BOTH).elapse(TIMEOUT_US).heartbeat({ term: 3 })
    expect(node.receive('n3', requestVote(5)).sent).toMatchObject([{ granted: true }])
  })

  it('also applies after a restart, because the leader may have been in contact just before', () => {
    const node = new OneNode({ term: 4 }, BOTH).elapse(TIMEOUT_US - 1)
    expect(node.receive('n3', requestVote(5)).effects).toEqual([])
    expect(node.elapse(1).receive('n3', requestVote(5)).sent).toMatchObject([{ granted: true }])
  })

  it('does not apply at a node’s very first start', () => {
    expect(new OneNode({}, BOTH).receive('n3', requestVote(1)).sent).toMatchObject([{ granted: true }])
  })

  it('does not block an election that the leader requested for a transfer', () => {
    const node = new OneNode({ term: 4 }, BOTH).heartbeat({ term: 4 }).receive('n3', requestVote(5, 0, 0, true))
    expect(node.sent).toMatchObject([{ term: 5, granted: true }])
  })

  it('is off without check-quorum, because an isolated leader then never steps down', () => {
    const node = new OneNode({ term: 4 }, ON).heartbeat({ term: 4 })
    expect(node.receive('n3', preVote(5)).sent).toMatchObject([{ granted: true }])
    expect(node.receive('n3', requestVote(5)).sent).toMatchObject([{ granted: true }])
  })
})
