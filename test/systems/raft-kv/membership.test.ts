import { describe, expect, it } from 'vitest'
import { configurationOf } from '../../../systems/raft-kv/raft/state.ts'
import { accepted, change, entries, rejected, snapshotAt, vote } from './made.ts'
import { type Given, OneNode } from './one-node.ts'

const TIMEOUT_US = 1_000_000

/** Returns the leader of term 1, with its no-op committed. Of the five nodes, n1, n2 and n3 are voters. */
function leader(given: Given = {}): OneNode {
  const node = new OneNode({}, { nodes: 5, ...given, settings: { members: 'three', ...given.settings } }).lead()
  return node.receive('n2', accepted(1, 1)).receive('n3', accepted(1, 1))
}

/** Makes these nodes acknowledge the leader's whole log. */
function caughtUp(node: OneNode, ...nodes: readonly string[]): OneNode {
  const { term, log } = node.state
  for (const each of nodes) node.receive(each, accepted(term, log.lastIndex))
  return node
}

const lastEntry = ({ state: { log } }: OneNode) => log.at(log.lastIndex)
const peers = (node: OneNode) => node.leading.progress.names

describe('a membership change of one server (Raft dissertation 4.1)', () => {
  it('removes a voter in one step as soon as it is appended, and is also replicated to the removed server', () => {
    const node = leader().request(7, 'members', ['n1', 'n2'])
    expect(node.replies).toEqual([{ request: 7, type: 'ok', value: 'begun' }])
    expect(lastEntry(node)).toEqual(change(1, ['n1', 'n2']))
    expect(configurationOf(node.state).voters).toEqual(['n1', 'n2'])
    expect(node.sentOf('append-entries').map(({ to }) => to)).toEqual(['n2', 'n3'])
    expect(caughtUp(node, 'n3').state.commitIndex).toBe(1)
    expect(peers(caughtUp(node, 'n2'))).toEqual(['n2'])
  })

  it('adds a server as a learner first, and makes it a voter once it has caught up', () => {
    const node = leader().request(7, 'members', ['n1', 'n2', 'n3', 'n4'])
    expect(lastEntry(node)).toEqual(change(1, ['n1', 'n2', 'n3'], { learners: ['n4'], next: ['n1', 'n2', 'n3', 'n4'] }))
    expect(peers(node)).toEqual(['n2', 'n3', 'n4'])
    caughtUp(node, 'n2')
    expect(lastEntry(node)).toMatchObject({ configuration: { learners: ['n4'] } })
    caughtUp(node, 'n4')
    expect(lastEntry(node)).toEqual(change(1, ['n1', 'n2', 'n3', 'n4']))
    expect(node.marks).toContain('membership changed')
  })

  it('does not let a learner count towards commits or elections', () => {
    const node = leader().request(7, 'members', ['n1', 'n2', 'n3', 'n4'])
    expect(caughtUp(node, 'n4').state.commitIndex).toBe(1)
    const log = [change(1, ['n1', 'n2', 'n3'], { learners: ['n4'] })]
    const candidate = new OneNode({ entries: log }, { nodes: 4 }).campaign()
    expect(candidate.sentOf('request-vote').map(({ to }) => to)).toEqual(['n2', 'n3'])
    expect(candidate.receive('n4', vote(2)).state.role.type).toBe('candidate')
  })

  it('promotes a learner after a catch-up round that took less than an election timeout', () => {
    const node = caughtUp(leader().request(7, 'members', ['n1', 'n2', 'n3', 'n4']), 'n2')
    node.request(8, 'write', 5).elapse(TIMEOUT_US).receive('n4', accepted(1, 2))
    expect(configurationOf(node.state)).toMatchObject({ learners: ['n4'] })
    node.request(9, 'write', 6).elapse(TIMEOUT_US - 1)
    expect(configurationOf(caughtUp(node, 'n2').state)).toMatchObject({ learners: ['n4'] })
    node.receive('n4', accepted(1, 3))
    expect(configurationOf(node.state)).toEqual({ voters: ['n1', 'n2', 'n3', 'n4'], learners: [] })
  })

  it('does not let a learner start an election', () => {
    const log = [change(1, ['n1', 'n2', 'n3'], { learners: ['n4'] })]
    for (const commit of [0, 1]) {
      const snapshot = snapshotAt(0, 0)
      const node = new OneNode({ entries: log, snapshot, commit }, { node: 'n4', nodes: 4 }).campaign()
      expect(node.state).toMatchObject({ term: 1, role: { type: 'follower' } })
      expect(node.sent).toEqual([])
      expect(node.hasSetTimer('election')).toBe(true)
    }
  })

  it('does not promote a learner before it has caught up, however often the change is requested', () => {
    const node = caughtUp(leader().request(7, 'members', ['n1', 'n2', 'n3', 'n4']), 'n2')
    node.request(8, 'members', ['n1', 'n2', 'n3', 'n4'])
    expect(node.replies).toMatchObject([{ request: 8, type: 'ok' }])
    expect(configurationOf(node.state).voters).toEqual(['n1', 'n2', 'n3'])
    expect(configurationOf(caughtUp(node, 'n2', 'n4').state).voters).toEqual(['n1', 'n2', 'n3', 'n4'])
  })

  it('can be cancelled while the new server is still a learner', () => {
    const node = caughtUp(leader().request(7, 'members', ['n1', 'n2', 'n3', 'n4']), 'n2')
    node.request(8, 'members', ['n1', 'n2', 'n3'])
    expect(lastEntry(node)).toEqual(change(1, ['n1', 'n2', 'n3']))
    expect(peers(caughtUp(node, 'n2'))).toEqual(['n2', 'n3'])
  })

  it('replies "unchanged" and appends nothing if the voters stay the same', () => {
    const node = leader().request(7, 'members', ['n3', 'n2', 'n1'])
    expect(node.replies).toEqual([{ request: 7, type: 'ok', value: 'unchanged' }])
    expect(node.state.log.lastIndex).toBe(1)
  })
})

describe('a membership change (Raft dissertation 4.1 and its erratum of 2015)', () => {
  const refused = [{ type: 'fail', error: { code: 'change-under-way' } }]

  it('is refused until the previous change is committed', () => {
    const node = leader().request(7, 'members', ['n1', 'n2'])
    expect(node.request(8, 'members', ['n1', 'n3']).replies).toMatchObject(refused)
    expect(node.state.log.lastIndex).toBe(2)
    expect(caughtUp(node, 'n2').request(9, 'members', ['n1']).replies).toMatchObject([{ type: 'ok' }])
  })

  it('is refused until the leader has committed an entry of its own term', () => {
    const node = new OneNode({ entries: entries(1) }).lead().request(7, 'members', ['n1', 'n2'])
    expect(node.replies).toMatchObject(refused)
    expect(node.receive('n2', accepted(2, 2)).request(8, 'members', ['n1', 'n2']).replies).toMatchObject([
      { type: 'ok' },
    ])
  })

  it('is refused if only entries of earlier terms are committed', () => {
    const node = new OneNode({ entries: entries(1), commit: 1 }).lead()
    expect(node.request(7, 'members', ['n1', 'n2']).replies).toMatchObject(refused)
  })

  it('is continued by a new leader once it has committed an entry of its own term', () => {
    const begun = change(1, ['n1', 'n2', 'n3'], { learners: ['n4'], next: ['n1', 'n2', 'n3', 'n4'] })
    const node = new OneNode({ entries: [begun], commit: 1 }, { nodes: 4 }).lead().receive('n4', rejected(2, 1, 1))
    node.receive('n4', accepted(2, 2))
    expect(node.state.log.lastIndex).toBe(2)
    expect(lastEntry(node.receive('n2', accepted(2, 2)))).toEqual(change(2, ['n1', 'n2', 'n3', 'n4']))
  })
})

describe('an uncommitted Raft configuration (paper, section 6)', () => {
  it('takes effect at a follower when it is appended, and is reverted when it is truncated', () => {
    const node = new OneNode({}, { nodes: 4 }).append({ entries: [...entries(1), change(1, ['n1', 'n2'])] })
    expect(configurationOf(node.state).voters).toEqual(['n1', 'n2'])
    node.append({ term: 2, prevIndex: 1, prevTerm: 1, entries: entries(2) })
    expect(configurationOf(node.state).voters).toHaveLength(4)
    expect(configurationOf(node.restarted().state).voters).toHaveLength(4)
  })

  it('is still in effect after a restart', () => {
    const node = new OneNode({}, { nodes: 4 }).append({ entries: [...entries(1), change(1, ['n1', 'n2'])] })
    expect(configurationOf(node.restarted().state).voters).toEqual(['n1', 'n2'])
  })
})

describe('joint consensus (Raft paper, section 6, and dissertation 4.3)', () => {
  const joint = () => leader().request(7, 'members', ['n1'])

  it('is used when more than one server changes at once', () => {
    const node = joint()
    expect(lastEntry(node)).toEqual(change(1, ['n1'], { outgoing: ['n1', 'n2', 'n3'] }))
    expect(node.marks).toContain('joint configuration entered')
    expect(peers(node)).toEqual(['n2', 'n3'])
  })

  it('commits with majorities of the old and the new voters, and ends once it is committed', () => {
    const node = joint()
    expect(node.state.commitIndex).toBe(1)
    caughtUp(node, 'n2')
    expect(lastEntry(node)).toEqual(change(1, ['n1']))
    expect(node.state.commitIndex).toBe(3)
    expect(peers(node)).toEqual([])
  })

  it('elects a leader only with majorities of both the old and the new voters', () => {
    const log = [change(1, ['n1', 'n4', 'n5'], { outgoing: ['n1', 'n2', 'n3'] })]
    const node = new OneNode({ entries: log }, { nodes: 5 }).campaign()
    expect(node.sentOf('request-vote').map(({ to }) => to)).toEqual(['n4', 'n5', 'n2', 'n3'])
    node.receive('n4', vote(2)).receive('n5', vote(2))
    expect(node.state.role.type).toBe('candidate')
    expect(node.receive('n2', vote(2)).state.role.type).toBe('leader')
  })

  it('does not end before the joint configuration is committed', () => {
    const log = [change(1, ['n1', 'n4', 'n5'], { outgoing: ['n1', 'n2', 'n3'] })]
    const node = new OneNode({ entries: log }, { nodes: 5 }).campaign()
    for (const voter of ['n2', 'n4']) node.receive(voter, vote(2))
    expect(caughtUp(node, 'n4', 'n5').state.commitIndex).toBe(0)
    expect(configurationOf(node.state).outgoing).toHaveLength(3)
    expect(configurationOf(caughtUp(node, 'n2').state).outgoing).toBeUndefined()
  })

  it('replaces servers in three steps: learners, the joint configuration, then the new configuration', () => {
    const node = leader().request(7, 'members', ['n1', 'n4', 'n5'])
    expect(lastEntry(node)).toMatchObject({ configuration: { voters: ['n1', 'n2', 'n3'], learners: ['n4', 'n5'] } })
    caughtUp(node, 'n2', 'n4')
    expect(configurationOf(node.state).outgoing).toBeUndefined()
    caughtUp(node, 'n5')
    expect(lastEntry(node)).toEqual(change(1, ['n1', 'n4', 'n5'], { outgoing: ['n1', 'n2', 'n3'] }))
    caughtUp(node, 'n2', 'n4')
    expect(configurationOf(node.state)).toEqual({ voters: ['n1', 'n4', 'n5'], learners: [] })
  })
})

describe('a leader that removes itself from the cluster (Raft dissertation 4.2.2)', () => {
  it('keeps leading without counting itself until the removal is committed, and then steps down', () => {
    const node = leader().request(7, 'members', ['n2', 'n3'])
    expect(node.state.role.type).toBe('leader')
    expect(caughtUp(node, 'n2').state).toMatchObject({ commitIndex: 1, role: { type: 'leader' } })
    caughtUp(node, 'n3')
    expect(node.state).toMatchObject({ commitIndex: 2, role: { type: 'follower', leader: undefined } })
    expect(node.campaign().state).toMatchObject({ term: 1, role: { type: 'follower' } })
  })

  it('announces the commit of its removal before it steps down', () => {
    const node = caughtUp(leader().request(7, 'members', ['n2', 'n3']), 'n2', 'n3')
    expect(node.sentOf('append-entries')).toContainEqual(expect.objectContaining({ to: 'n3', leaderCommit: 2 }))
  })

  it('may still campaign while its removal is uncommitted, but does not count its own vote', () => {
    const log = [...entries(1), change(1, ['n2', 'n3'])]
    const node = new OneNode({ entries: log, commit: 1 }).campaign()
    expect(node.sentOf('request-vote').map(({ to }) => to)).toEqual(['n2', 'n3'])
    expect(node.receive('n2', vote(2)).state.role.type).toBe('candidate')
    expect(node.receive('n3', vote(2)).state.role.type).toBe('leader')
    const gone = new OneNode({ entries: log, commit: 2 }).campaign()
    expect(gone.state).toMatchObject({ term: 1, role: { type: 'follower' } })
  })

  it('by a joint change keeps leading until the final configuration is committed', () => {
    const node = leader().request(7, 'members', ['n2'])
    caughtUp(node, 'n2')
    expect(node.state).toMatchObject({ commitIndex: 2, role: { type: 'leader' } })
    expect(lastEntry(node)).toEqual(change(1, ['n2']))
    expect(caughtUp(node, 'n2').state.role.type).toBe('follower')
  })
})

describe('membership administration in raft-kv', () => {
  it.each([
    ['no names', []],
    ['a name twice', ['n1', 'n1']],
    ['an unknown node', ['n1', 'n9']],
    ['a string instead of an array', 'n1'],
    ['numbers', [1]],
  ])('refuses a list of voters with %s', (_, value) => {
    const node = leader().request(7, 'members', value)
    expect(node.replies).toMatchObject([{ request: 7, type: 'fail', error: { code: 'bad-request' } }])
  })

  it('refuses a request at a node that is not the leader', () => {
    const node = new OneNode().request(7, 'members', ['n1'])
    expect(node.replies).toMatchObject([{ type: 'fail', error: { code: 'not-leader' } }])
  })

  it('starts with only the first three nodes as voters under members=three', () => {
    const node = new OneNode({}, { nodes: 5, settings: { members: 'three' } })
    expect(configurationOf(node.state)).toEqual(snapshotAt(0, 0).configuration)
  })
})
