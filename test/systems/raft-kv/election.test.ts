import { describe, expect, it } from 'vitest'
import { entries, requestVote, vote } from './made.ts'
import { OneNode } from './one-node.ts'

const ELECTION_TIMER = { type: 'timer', timer: 'election' } as const

describe('Raft followers (Figure 2)', () => {
  it('are the initial role of a node, and have an election timer', () => {
    const node = new OneNode()
    expect(node.state.role).toMatchObject({ type: 'follower', leader: undefined })
    expect(node.hasSetTimer('election')).toBe(true)
  })

  it('start an election only after a full timeout since the leader’s last append or heartbeat', () => {
    for (const receive of [(node: OneNode) => node.append({}), (node: OneNode) => node.heartbeat()]) {
      const node = new OneNode({ term: 1 })
      const timeoutUs = receive(node).setTimer('election')
      receive(node.elapse(timeoutUs - 100))
      // The election timer that the first message set fires 100 us after the second message. The node then sets it
      // again for the rest of the timeout.
      expect(node.elapse(100).handle(ELECTION_TIMER).setTimer('election')).toBe(timeoutUs - 100)
      expect(node.state.role.type).toBe('follower')
      expect(
        node
          .elapse(timeoutUs - 101)
          .handle(ELECTION_TIMER)
          .setTimer('election'),
      ).toBe(1)
      expect(node.elapse(1).handle(ELECTION_TIMER).state.role.type).toBe('candidate')
    }
  })

  it('start an election one timeout after granting a vote, regardless of the previous term’s leader', () => {
    const node = new OneNode({ term: 1 }).heartbeat()
    const timeoutUs = node
      .elapse(100)
      .receive('n3', requestVote(2, 0, 0))
      .setTimer('election')
    expect(node.elapse(timeoutUs).handle(ELECTION_TIMER).state).toMatchObject({ term: 3, role: { type: 'candidate' } })
  })

  it('restart the election timer when they grant a vote, but not when they refuse one', () => {
    const node = new OneNode({ entries: entries(1) })
    expect(node.receive('n2', requestVote(2, 0, 0)).hasSetTimer('election')).toBe(false)
    expect(node.receive('n2', requestVote(2, 1, 1)).hasSetTimer('election')).toBe(true)
  })

  it('do not reset their timeout for messages from the leader of an earlier term', () => {
    const node = new OneNode({ term: 3 })
    for (const { state, effects } of [node.append({ term: 2 }), node.heartbeat({ term: 2 })]) {
      expect(state.leaderContactUs).toBe(node.nowUs)
      expect(effects.filter(({ type }) => type === 'set-timer')).toEqual([])
    }
    expect(node.elapse(1).heartbeat({ term: 2 }).state.leaderContactUs).toBe(node.nowUs - 1)
  })

  it('draw a new random timeout for each leader, between the minimum and twice the minimum', () => {
    const node = new OneNode({ term: 1 })
    const delays = Array.from({ length: 200 }, (_, i) => node.heartbeat({ term: i + 2 }).setTimer('election'))
    expect(Math.min(...delays)).toBeGreaterThanOrEqual(1_000_000)
    expect(Math.max(...delays)).toBeLessThan(2_000_000)
    expect(new Set(delays).size).toBeGreaterThan(150)
  })
})

describe('Raft candidates (Figure 2)', () => {
  it('increment the term, vote for themselves, set the timer and request votes from all other nodes', () => {
    const node = new OneNode({ term: 4, entries: entries(1, 4) }).campaign()
    expect(node.state).toMatchObject({ term: 5, vote: 'n1', role: { type: 'candidate', votes: ['n1'] } })
    expect(node.hasSetTimer('election')).toBe(true)
    expect(node.sent).toEqual([
      { ...requestVote(5, 2, 4), to: 'n2' },
      { ...requestVote(5, 2, 4), to: 'n3' },
    ])
  })

  it('become leader with a majority of votes, and at once send appends and heartbeats', () => {
    const node = new OneNode().campaign().receive('n2', vote(1))
    expect(node.state.role.type).toBe('leader')
    expect(node.hasSetTimer('heartbeat')).toBe(true)
    expect(node.effects).toContainEqual({ type: 'cancel-timer', timer: 'election' })
    expect(node.sent.map(({ type, to }) => [type, to])).toEqual([
      ['append-entries', 'n2'],
      ['append-entries', 'n3'],
      ['heartbeat', 'n2'],
      ['heartbeat', 'n3'],
    ])
  })

  it('become leader at once in a single-node cluster', () => {
    expect(new OneNode({}, { nodes: 1 }).campaign().state).toMatchObject({ role: { type: 'leader' }, commitIndex: 1 })
  })

  it.each([
    ['two votes of five', 5, [['n2', vote(1)]]],
    ['two votes of four', 4, [['n2', vote(1)]]],
    [
      'three votes of six',
      6,
      [
        ['n2', vote(1)],
        ['n3', vote(1)],
      ],
    ],
    [
      'the same voter twice',
      5,
      [
        ['n2', vote(1)],
        ['n2', vote(1)],
      ],
    ],
    ['a refusal', 3, [['n2', vote(1, false)]]],
    ['a vote of an earlier term', 3, [['n2', vote(0)]]],
    ['a vote from a node that is not a member', 3, [['n9', vote(1)]]],
  ] as const)('do not become leader with %s', (_, nodes, votes) => {
    const node = new OneNode({}, { nodes }).campaign()
    for (const [from, message] of votes) node.receive(from, message)
    expect(node.state.role.type).toBe('candidate')
  })

  it.each([
    ['three votes of five', 5, ['n2', 'n3']],
    ['three votes of four', 4, ['n2', 'n3']],
  ])('become leader with %s', (_, nodes, voters) => {
    const node = new OneNode({}, { nodes }).campaign()
    for (const voter of voters) node.receive(voter, vote(1))
    expect(node.state.role.type).toBe('leader')
  })

  it('become followers when they receive an append from the leader of their term', () => {
    const node = new OneNode().campaign().append({ term: 1, from: 'n3' })
    expect(node.state.role).toMatchObject({ type: 'follower', leader: 'n3' })
    expect(node.state.vote).toBe('n1')
  })

  it('stay candidates when they receive an append from the leader of an earlier term', () => {
    const node = new OneNode({ term: 4 }).campaign().append({ term: 4, from: 'n3' })
    expect(node.state.role.type).toBe('candidate')
  })

  it('start another election in a new term when the timeout passes', () => {
    const node = new OneNode().campaign().receive('n9', vote(1)).campaign()
    expect(node.state).toMatchObject({ term: 2, role: { type: 'candidate', votes: ['n1'] } })
  })

  it('ignore votes that arrive once they are leader or follower', () => {
    expect(new OneNode().lead().receive('n3', vote(1)).sent).toEqual([])
    expect(new OneNode({ term: 1 }).receive('n3', vote(1)).state.role.type).toBe('follower')
  })
})

describe('terms in Raft (section 5.1)', () => {
  it.each([
    ['a leader', (node: OneNode) => node.lead()],
    ['a candidate', (node: OneNode) => node.campaign()],
    ['a follower', (node: OneNode) => node.append({})],
  ])('%s that sees a higher term becomes a follower, stores the term and clears its vote', (_, prepare) => {
    const node = new OneNode()
    prepare(node)
    node.receive('n3', { type: 'heartbeat-reply', term: 9, round: 0, sentUs: 0 })
    expect(node.state).toMatchObject({ term: 9, vote: undefined, role: { type: 'follower', leader: undefined } })
    expect(node.written).toMatchObject([{ type: 'hard-state', term: 9, vote: undefined }])
  })

  it.each([
    ['a vote', vote(9, false)],
    ['an accepted append', { type: 'append-accepted', term: 9, matchIndex: 0 }],
    ['a rejected append', { type: 'append-rejected', term: 9, prevIndex: 0, conflictTerm: 0, conflictIndex: 1 }],
    [
      'an AppendEntries',
      {
        type: 'append-entries',
        term: 9,
        prevIndex: 0,
        prevTerm: 0,
        entries: [],
        leaderCommit: 0,
        wantsReply: true,
      },
    ],
    ['a heartbeat', { type: 'heartbeat', term: 9, commit: 0, round: 1, sentUs: 0 }],
    ['a RequestVote', requestVote(9)],
    ['a refused pre-vote', { type: 'pre-vote-reply', term: 9, granted: false }],
  ] as const)('%s with a higher term makes a leader step down', (_, message) => {
    const node = new OneNode().lead().receive('n2', message)
    expect(node.state).toMatchObject({ term: 9, role: { type: 'follower' } })
  })

  it('a leader that steps down sets its election timer and cancels its heartbeat timer', () => {
    const node = new OneNode().lead().append({ term: 7 })
    expect(node.state.role).toMatchObject({ type: 'follower', leader: 'n2' })
    expect(node.hasSetTimer('election')).toBe(true)
    expect(node.effects).toContainEqual({ type: 'cancel-timer', timer: 'heartbeat' })
  })

  it('a heartbeat timer that fires after the leader has stepped down does nothing', () => {
    expect(new OneNode().lead().append({ term: 7 }).fire('heartbeat').effects).toEqual([])
  })
})
