import { describe, expect, it } from 'vitest'
import { accepted, entries, heartbeatReply, rejected, snapshotAt } from './made.ts'
import { type Given, OneNode } from './one-node.ts'

/** Returns the leader of term 1, which has committed its no-op and sent its first round of heartbeats. */
const leader = (given: Given = {}) => {
  const node = new OneNode({}, given).lead().receive('n2', accepted(1, 1))
  return given.nodes === 5 ? node.receive('n3', accepted(1, 1)) : node
}

describe('a leader that serves a read with ReadIndex (Raft dissertation 6.4)', () => {
  it('waits until an entry of its own term is committed (step 1)', () => {
    const node = new OneNode({ entries: entries(1) }).lead().request(7, 'read', null)
    expect(node.sent).toEqual([])
    expect(node.marks).toEqual(['read postponed until a commit of the own term'])
    node.receive('n2', accepted(2, 2))
    expect(node.replies).toEqual([])
    expect(node.sentOf('heartbeat')).toMatchObject([{ round: 2 }, { round: 2 }])
    expect(node.receive('n3', heartbeatReply(2, 1)).replies).toEqual([])
    expect(node.receive('n3', heartbeatReply(2, 2)).replies).toMatchObject([{ request: 7, type: 'ok', value: [1, 1] }])
  })

  it('uses the commit index from when the read arrived, not a later one (step 2)', () => {
    const node = leader().receive('n3', { type: 'read-index', request: 9 }).request(7, 'write', 5)
    node.receive('n2', accepted(1, 2), heartbeatReply(1, 2))
    expect(node.sentOf('read-index-reply')).toEqual([{ type: 'read-index-reply', request: 9, index: 1, to: 'n3' }])
  })

  it('answers only after a majority has acknowledged a heartbeat round that began after the read (step 3)', () => {
    const node = leader().request(7, 'read', null)
    expect(node.replies).toEqual([])
    expect(node.sent).toMatchObject(['n2', 'n3'].map((to) => ({ type: 'heartbeat', round: 2, to })))
    expect(node.receive('n2', heartbeatReply(1, 1)).replies).toEqual([])
    expect(node.receive('n2', heartbeatReply(1, 2)).replies).toEqual([{ request: 7, type: 'ok', value: [0, null] }])
    expect(node.receive('n3', heartbeatReply(1, 2)).replies).toEqual([])
  })

  it('needs acknowledgements from two different followers in a cluster of five', () => {
    const node = leader({ nodes: 5 }).request(7, 'read', null)
    expect(node.receive('n2', heartbeatReply(1, 2), heartbeatReply(1, 2)).replies).toEqual([])
    expect(node.receive('n3', heartbeatReply(1, 2)).replies).toHaveLength(1)
  })

  it('accepts a later heartbeat round, even if an older round is acknowledged afterwards', () => {
    const node = leader({ nodes: 5 }).request(7, 'read', null).fire('heartbeat')
    node.receive('n2', heartbeatReply(1, 3), heartbeatReply(1, 1))
    expect(node.receive('n3', heartbeatReply(1, 2)).replies).toHaveLength(1)
  })

  it('does not count replies to appends, which do not show when they were sent', () => {
    const node = leader()
      .request(7, 'read', null)
      .receive('n2', accepted(1, 1))
      .receive('n3', rejected(1, 0, 1))
    expect(node.replies).toEqual([])
  })

  it('does not count an acknowledgement from another term', () => {
    const node = new OneNode({ term: 3 }).lead().receive('n2', accepted(4, 1)).request(7, 'read', null)
    expect(node.receive('n2', heartbeatReply(3, 2)).replies).toEqual([])
  })

  it('does not count the rejection of a heartbeat from its earlier term, although that reply has the current term', () => {
    const refusal = new OneNode({ term: 4 }, { node: 'n2' }).heartbeat({ from: 'n1', term: 1, round: 155 }).sent[0]
    const node = new OneNode({ term: 3 }).lead().receive('n2', accepted(4, 1)).request(7, 'read', null)
    expect(refusal).toMatchObject({ type: 'heartbeat-reply', term: 4, to: 'n1' })
    expect(node.receive('n2', refusal as never).replies).toEqual([])
    expect(node.receive('n2', heartbeatReply(4, 2)).replies).toHaveLength(1)
  })

  it('does not count the acknowledgement of a learner', () => {
    const snapshot = { ...snapshotAt(1, 1), configuration: { voters: ['n1', 'n2', 'n3'], learners: ['n4'] } }
    const node = new OneNode({ snapshot }, { nodes: 4 }).lead().receive('n2', accepted(2, 2)).request(7, 'read', null)
    expect(node.receive('n4', heartbeatReply(2, 2)).replies).toEqual([])
    expect(node.receive('n3', heartbeatReply(2, 2)).replies).toHaveLength(1)
  })

  it('answers at once in a single-node cluster', () => {
    expect(new OneNode({}, { nodes: 1 }).lead().request(7, 'read', null).replies).toMatchObject([{ type: 'ok' }])
  })

  it('fails its unconfirmed reads, but not its pending writes, when it is deposed', () => {
    const node = leader().request(7, 'read', null).request(8, 'write', 5).append({ term: 2, from: 'n3' })
    expect(node.replies).toMatchObject([{ request: 7, type: 'fail', value: null, error: { code: 'leader-changed' } }])
  })

  it('serves reads of lists, locks and read-only transactions in the same way', () => {
    const node = leader().request(7, 'read-list', null).request(8, 'holder', null)
    node.request(9, 'txn', [['r', 'k', null]], null).receive('n2', heartbeatReply(1, 9))
    expect(node.replies.map(({ request, type }) => [request, type])).toEqual([7, 8, 9].map((each) => [each, 'ok']))
  })
})

describe('ReadIndex at a follower', () => {
  const follower = () => new OneNode().append({ entries: entries(1, 1) })

  it('asks the leader for a read index, and waits until that index is applied (step 4)', () => {
    const node = follower().request(7, 'read', null)
    expect(node.sent).toEqual([{ type: 'read-index', request: 7, to: 'n2' }])
    expect(node.receive('n2', { type: 'read-index-reply', request: 7, index: 2 }).replies).toEqual([])
    expect(node.heartbeat({ commit: 1 }).replies).toEqual([])
    expect(node.heartbeat({ commit: 2 }).replies).toEqual([{ request: 7, type: 'ok', value: [2, 2] }])
  })

  it('serves the read at once if the index is already applied', () => {
    const node = follower().heartbeat({ commit: 2 }).request(7, 'read', null)
    expect(node.receive('n2', { type: 'read-index-reply', request: 7, index: 1 }).replies).toMatchObject([
      { type: 'ok' },
    ])
  })

  it('answers the client once, even if the leader’s reply is duplicated', () => {
    const node = follower().request(7, 'read', null)
    const reply = { type: 'read-index-reply', request: 7, index: 2 } as const
    node.receive('n2', reply, reply)
    expect(node.heartbeat({ commit: 2 }).replies).toHaveLength(1)
    expect(node.receive('n2', reply).replies).toEqual([])
    expect(node.state.confirmedReads).toEqual([])
  })

  it('gets the leader’s reply once a majority has acknowledged the heartbeat round', () => {
    const node = leader().receive('n3', { type: 'read-index', request: 9 })
    expect(node.sentOf('heartbeat')).toMatchObject([{ round: 2 }, { round: 2 }])
    expect(node.receive('n3', heartbeatReply(1, 2)).sentOf('read-index-reply')).toMatchObject([{ to: 'n3', index: 1 }])
  })

  it('gets no reply from a node that is not the leader', () => {
    expect(follower().receive('n3', { type: 'read-index', request: 9 }).effects).toEqual([])
  })

  it('fails its reads when the follower campaigns, and ignores a late reply from the old leader', () => {
    const node = follower().request(7, 'read', null).campaign()
    expect(node.replies).toMatchObject([{ request: 7, type: 'fail', error: { code: 'leader-changed' } }])
    expect(node.receive('n2', { type: 'read-index-reply', request: 7, index: 9 }).replies).toEqual([])
    expect(node.state.confirmedReads).toEqual([])
  })

  it('serves a confirmed read even if the leader has changed since', () => {
    const node = follower().request(7, 'read', null).receive('n2', { type: 'read-index-reply', request: 7, index: 2 })
    expect(node.campaign().replies).toEqual([])
    const next = { term: 2, prevIndex: 2, prevTerm: 1, leaderCommit: 2 }
    expect(node.append(next).replies).toMatchObject([{ request: 7, type: 'ok' }])
  })

  it('serves a confirmed read when a snapshot reaches its index', () => {
    const node = follower().request(7, 'read', null).receive('n2', { type: 'read-index-reply', request: 7, index: 9 })
    node.receive('n2', { type: 'install-snapshot', term: 1, snapshot: snapshotAt(9, 1) })
    expect(node.replies).toMatchObject([{ request: 7, type: 'ok' }])
  })
})
