import { describe, expect, it } from 'vitest'
import { accepted, entries, heartbeatReply, rejected, snapshotAt } from './made.ts'
import { OneNode } from './one-node.ts'

/** Returns the AppendEntries messages that the node has sent to `peer`. */
const appendsTo = (node: OneNode, peer: string) => node.sentOf('append-entries').filter(({ to }) => to === peer)

describe('Raft leaders (Figure 2)', () => {
  it('start with nextIndex after their last entry and matchIndex 0, and append a no-op of their term', () => {
    const node = new OneNode({ entries: entries(1) }).lead()
    expect(node.state.log.at(2)).toEqual({ type: 'no-op', term: 2 })
    expect(node.sentOf('append-entries')).toMatchObject(['n2', 'n3'].map((to) => ({ to, prevIndex: 1, prevTerm: 1 })))
    expect(node.leading.progress.get('n2')).toMatchObject({ matchIndex: 0, nextIndex: 2, flow: 'probe' })
  })

  it('send periodic heartbeats whose commit index is capped at each follower’s matchIndex', () => {
    const node = new OneNode({}, { nodes: 4 }).lead().receive('n2', accepted(1, 1)).receive('n3', accepted(1, 1))
    node.fire('heartbeat')
    const commits = node.sentOf('heartbeat').map(({ to, commit }) => [to, commit])
    expect(commits).toEqual(Object.entries({ n2: 1, n3: 1, n4: 0 }))
    expect(node.hasSetTimer('heartbeat')).toBe(true)
  })

  it('answer a client’s command only after a majority holds it and it is applied', () => {
    const node = new OneNode().lead().receive('n2', accepted(1, 1)).request(7, 'write', 5)
    expect(appendsTo(node, 'n2')).toMatchObject([{ prevIndex: 1, entries: [{ term: 1, type: 'command' }] }])
    expect(node.replies).toEqual([])
    node.receive('n2', accepted(1, 2))
    expect(node.replies).toEqual([{ request: 7, type: 'ok', value: [2, 5] }])
    expect(node.state).toMatchObject({ commitIndex: 2, appliedIndex: 2 })
  })

  it('announce a commit at once to a follower whose client is waiting, and to others with the next message', () => {
    const node = new OneNode({}, { nodes: 5 }).lead()
    for (const peer of ['n2', 'n3', 'n4', 'n5']) node.receive(peer, accepted(1, 1))
    const session = { id: 'n3.1', serial: 1, ackedBelow: 1, openedAt: 0 }
    node.receive('n3', { type: 'propose', command: { type: 'write', key: 'k', value: 5 }, session })
    for (const peer of ['n2', 'n3']) node.receive(peer, accepted(1, 2))
    expect(node.state.commitIndex).toBe(2)
    expect(node.sentOf('append-entries')).toMatchObject([{ to: 'n3', leaderCommit: 2, entries: [] }])
    expect(node.fire('heartbeat').sentOf('heartbeat')).toMatchObject([{ to: 'n2', commit: 2 }, { to: 'n3' }, {}, {}])
  })

  it('do not commit an entry that only a minority holds', () => {
    const node = new OneNode({}, { nodes: 5 }).lead().receive('n2', accepted(1, 1))
    expect(node.state.commitIndex).toBe(0)
    expect(node.receive('n3', accepted(1, 1)).state.commitIndex).toBe(1)
  })

  it('do not commit an entry that exactly half of the nodes hold', () => {
    const node = new OneNode({}, { nodes: 4 }).lead().receive('n2', accepted(1, 1))
    expect(node.state.commitIndex).toBe(0)
  })

  it('commit an entry of an earlier term only together with an entry of their own term (section 5.4.2)', () => {
    const node = new OneNode({ entries: entries(1, 2) }, { nodes: 5 }).lead()
    node.receive('n2', accepted(3, 2)).receive('n3', accepted(3, 2))
    expect(node.state.commitIndex).toBe(0)
    node.receive('n2', accepted(3, 3)).receive('n3', accepted(3, 3))
    expect(node.state.commitIndex).toBe(3)
    expect(node.marks).toContain('entry of an earlier term committed indirectly')
  })

  it('ignore acknowledgements from an earlier term', () => {
    expect(new OneNode({ term: 4 }).lead().receive('n2', accepted(4, 1)).state.commitIndex).toBe(0)
  })

  it('ignore acknowledgements from a node that is not a member', () => {
    expect(new OneNode().lead().receive('n9', accepted(1, 1)).state.commitIndex).toBe(0)
  })

  it('never lower a matchIndex when an older acknowledgement arrives late', () => {
    const node = new OneNode().lead().receive('n2', accepted(1, 1)).request(7, 'write', 5)
    node.receive('n2', accepted(1, 2), accepted(1, 1))
    expect(node.leading.progress.get('n2')).toMatchObject({ matchIndex: 2, nextIndex: 3 })
  })
})

describe('a Raft leader that repairs a follower’s log (section 5.3)', () => {
  it('uses the conflict hint to go back to where the logs match, and sends everything from there', () => {
    const node = new OneNode({ entries: entries(1, 1, 3, 3, 3) }).lead()
    node.receive('n2', rejected(4, 5, 3))
    expect(appendsTo(node, 'n2')).toMatchObject([{ prevIndex: 2, prevTerm: 1, entries: { length: 4 } }])
    node.receive('n3', rejected(4, 5, 2, 2))
    expect(appendsTo(node, 'n3')).toMatchObject([{ prevIndex: 1, prevTerm: 1, entries: { length: 5 } }])
  })

  it('continues after its own last entry of the conflicting term, if it has that term', () => {
    const node = new OneNode({ entries: entries(1, 1, 3, 3, 3) }).lead().receive('n2', rejected(4, 5, 1, 1))
    expect(appendsTo(node, 'n2')).toMatchObject([{ prevIndex: 2, prevTerm: 1 }])
  })

  it('goes back at least one entry per rejection, but never before the matchIndex', () => {
    const node = new OneNode({ entries: entries(1, 1, 1) }).lead().receive('n2', rejected(2, 3, 9, 9))
    expect(appendsTo(node, 'n2')).toMatchObject([{ prevIndex: 2 }])
    node.receive('n2', accepted(2, 3)).request(7, 'write', 5)
    node.receive('n2', rejected(2, 4, 1))
    expect(appendsTo(node, 'n2')).toMatchObject([{ prevIndex: 3 }])
    // A follower that has lost an acknowledged entry would reject every retry, so the next one waits for a heartbeat.
    node.receive('n2', rejected(2, 3, 1))
    expect(appendsTo(node, 'n2')).toEqual([])
    expect(node.leading.progress.get('n2')).toMatchObject({ matchIndex: 3, nextIndex: 4 })
  })

  it('ignores a late rejection whose mismatch was already repaired', () => {
    const node = new OneNode({ entries: entries(1, 1) }).lead().receive('n2', accepted(2, 3))
    expect(node.receive('n2', rejected(2, 2, 1)).sent).toEqual([])
  })

  it('sends only one probe at a time until the logs match', () => {
    const node = new OneNode({ entries: entries(1) }).lead().request(7, 'write', 5)
    expect(node.sentOf('append-entries')).toEqual([])
    expect(appendsTo(node.receive('n2', accepted(2, 2)), 'n2')[0]).toMatchObject({
      prevIndex: 2,
      entries: { length: 1 },
    })
  })

  it('resends entries that may have been lost when the follower answers a heartbeat', () => {
    const node = new OneNode().lead().receive('n2', heartbeatReply(1, 1))
    expect(appendsTo(node, 'n2')).toMatchObject([{ prevIndex: 0, entries: { length: 1 } }])
  })

  it('pipelines entries without waiting for acknowledgements once the logs match (dissertation 10.2.1)', () => {
    const node = new OneNode().lead().receive('n2', accepted(1, 1)).request(7, 'write', 5)
    node.request(8, 'write', 6)
    expect(appendsTo(node, 'n2')).toMatchObject([{ prevIndex: 2, entries: { length: 1 } }])
    node.receive('n2', rejected(1, 2, 2))
    expect(appendsTo(node, 'n2')).toMatchObject([{ prevIndex: 1, entries: { length: 2 } }])
  })

  it('sends no more entries per message than the setting `batch` allows', () => {
    const node = new OneNode({ entries: entries(1, 1, 1) }, { settings: { batch: '1' } }).lead()
    node.receive('n2', rejected(2, 3, 1))
    expect(appendsTo(node, 'n2')).toMatchObject([{ prevIndex: 0, entries: { length: 1 } }])
    node.receive('n2', accepted(2, 1))
    expect(appendsTo(node, 'n2')).toMatchObject([{ prevIndex: 1, entries: { length: 1 } }])
  })

  it('sends a snapshot if the needed entries were compacted, and no appends until it is acknowledged', () => {
    const node = new OneNode({ snapshot: snapshotAt(5, 1), entries: entries(1) })
      .lead()
      .receive('n2', rejected(2, 6, 2))
    expect(node.sent).toMatchObject([{ type: 'install-snapshot', to: 'n2', term: 2, snapshot: { index: 5, term: 1 } }])
    expect(appendsTo(node.request(7, 'write', 5), 'n2')).toEqual([])
    expect(node.receive('n2', accepted(2, 5)).sent).toMatchObject([
      { prevIndex: 5, prevTerm: 1, entries: { length: 3 } },
    ])
  })

  it('probes again after a heartbeat reply, and resends the snapshot if it was lost', () => {
    const node = new OneNode({ snapshot: snapshotAt(5, 1), entries: entries(1) })
      .lead()
      .receive('n2', rejected(2, 6, 2))
    expect(node.receive('n2', heartbeatReply(2, 1)).sent).toMatchObject([{ type: 'append-entries', prevIndex: 5 }])
    expect(node.receive('n2', rejected(2, 5, 2)).sent).toMatchObject([{ type: 'install-snapshot' }])
  })
})
