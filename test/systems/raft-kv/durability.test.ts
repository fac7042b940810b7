import { describe, expect, it } from 'vitest'
import { accepted, change, entries, headerOf, requestVote, vote, whole } from './made.ts'
import { OneNode } from './one-node.ts'

/**
 * Returns a node with existing data on its disk, whose syncs the test completes by hand. No sync is pending at first.
 */
const slow = (before: ConstructorParameters<typeof OneNode>[0] = { term: 1 }) =>
  new OneNode(before, { slow: true }).syncAll()

describe('a Raft node that must sync before it responds (Figure 2)', () => {
  it('sends a vote only once the vote is durable', () => {
    const node = slow().receive('n2', requestVote(2))
    expect(node.sent).toEqual([])
    expect(node.sync().sent).toEqual([{ ...vote(2), to: 'n2' }])
  })

  it('also holds back a refused vote until the new term is durable', () => {
    const node = slow({ entries: entries(1) }).receive('n2', requestVote(2))
    expect(node.sent).toEqual([])
    expect(node.sync().sent).toMatchObject([{ term: 2, granted: false }])
  })

  it('requests votes, and counts its own vote, only once that vote is durable', () => {
    const node = slow().campaign()
    expect(node.sent).toEqual([])
    expect(node.state.role).toEqual({ type: 'candidate', votes: [] })
    expect(node.sync().sentOf('request-vote')).toHaveLength(2)
    expect(node.state.role).toEqual({ type: 'candidate', votes: ['n1'] })
  })

  it('does not count its own vote from an earlier election when that sync completes', () => {
    const node = slow().campaign().campaign()
    expect(node.sync().state.role).toEqual({ type: 'candidate', votes: [] })
    expect(node.sync().state.role).toEqual({ type: 'candidate', votes: ['n1'] })
  })

  it('becomes leader of a single-node cluster only once its own vote is durable', () => {
    const node = new OneNode({}, { nodes: 1, slow: true }).syncAll().campaign()
    expect(node.state.role.type).toBe('candidate')
    expect(node.sync().state.role.type).toBe('leader')
  })

  it('acknowledges an AppendEntries only once its entries are durable', () => {
    const node = slow().append({ entries: entries(1) })
    expect(node.sent).toEqual([])
    expect(node.sync().sent).toEqual([{ ...accepted(1, 1), to: 'n2' }])
  })

  it('acknowledges an empty AppendEntries at once, unless earlier entries are still being synced', () => {
    const node = slow({ entries: entries(1) })
    expect(node.append({ prevIndex: 1, prevTerm: 1 }).sent).toMatchObject([accepted(1, 1)])
    node.append({ prevIndex: 1, prevTerm: 1, entries: entries(1) }).append({ prevIndex: 2, prevTerm: 1 })
    expect(node.sent).toEqual([])
    expect(node.sync().sent).toMatchObject([accepted(1, 2), accepted(1, 2)])
  })

  it('holds back the rejection of an append from a higher term until that term is durable', () => {
    const node = slow().append({ term: 5, prevIndex: 3, prevTerm: 4 })
    expect(node.sent).toEqual([])
    expect(node.sync().sent).toMatchObject([{ type: 'append-rejected', term: 5 }])
  })

  it('holds back a heartbeat reply until the new term is durable, because leases and reads rely on it', () => {
    const node = slow().heartbeat({ term: 5 })
    expect(node.sent).toEqual([])
    expect(node.sync().sent).toMatchObject([{ type: 'heartbeat-reply', term: 5 }])
  })

  it('acknowledges a snapshot only once it is durable', () => {
    const { snapshot } = headerOf()
    const node = slow().receive('n2', {
      type: 'install-snapshot',
      term: 1,
      snapshot: { ...snapshot, index: 9, term: 1 },
    })
    expect(node.sent).toEqual([])
    expect(node.sync().sent).toMatchObject([accepted(1, 9)])
  })

  it('sends held-back acknowledgements in their original order', () => {
    const node = slow().append({ entries: entries(1) })
    node.append({ prevIndex: 1, prevTerm: 1, entries: entries(1) })
    expect(node.tickets).toHaveLength(2)
    expect(node.sync().sent).toMatchObject([accepted(1, 1)])
    expect(node.sync().sent).toMatchObject([accepted(1, 2)])
  })

  it('ignores the completion of a sync that it did not request', () => {
    const node = slow().append({ entries: entries(1) })
    expect(node.handle({ type: 'synced', ticket: 99 }).sent).toEqual([])
  })

  it('writes a new commit index without syncing or waiting for it', () => {
    const node = slow({ entries: entries(1) }).heartbeat({ commit: 1 })
    expect(node.written).toEqual([{ type: 'hard-state', term: 1, vote: undefined, commit: 1 }])
    expect(node.tickets).toEqual([])
    expect(node.sent).toMatchObject([{ type: 'heartbeat-reply' }])
    expect(node.restarted().state.commitIndex).toBe(1)
  })

  it('writes the term and vote before the entries, and the commit index after them', () => {
    const node = slow().append({ term: 2, entries: entries(1, 2), leaderCommit: 2 })
    expect(node.written).toMatchObject([
      { type: 'hard-state', term: 2, commit: 0 },
      { type: 'entry', index: 1 },
      { type: 'entry', index: 2 },
      { type: 'hard-state', term: 2, commit: 2 },
    ])
  })
})

describe('a Raft leader that writes in parallel with replication (dissertation 10.2.1)', () => {
  const leader = () => new OneNode({ term: 1 }, { slow: true }).syncAll().lead()

  it('sends entries and heartbeats before its own log is durable', () => {
    const node = leader()
    expect(node.sentOf('append-entries')).toHaveLength(2)
    expect(node.sentOf('heartbeat')).toHaveLength(2)
    expect(node.tickets).toHaveLength(1)
  })

  it('counts its own copy of an entry only once it is durable', () => {
    const node = leader().receive('n2', accepted(2, 1))
    expect(node.state.commitIndex).toBe(0)
    expect(node.sync().state.commitIndex).toBe(1)
  })

  it('commits an entry that a majority of followers holds, even before its own copy is durable', () => {
    const node = leader().receive('n2', accepted(2, 1)).receive('n3', accepted(2, 1))
    expect(node.state.commitIndex).toBe(1)
  })

  it('of a single-node cluster commits an entry once it is durable', () => {
    const node = new OneNode({}, { nodes: 1, slow: true }).syncAll().campaign().sync()
    expect(node.state).toMatchObject({ role: { type: 'leader' }, commitIndex: 0 })
    expect(node.sync().state.commitIndex).toBe(1)
  })

  it('commits a membership change by a majority of the new configuration', () => {
    const node = new OneNode({}, { nodes: 3 }).lead().receive('n2', accepted(1, 1)).request(7, 'members', ['n1', 'n2'])
    expect(node.state.log.at(2)).toEqual(change(1, ['n1', 'n2']))
    expect(node.receive('n3', accepted(1, 2)).state.commitIndex).toBe(1)
    expect(node.receive('n2', accepted(1, 2)).state.commitIndex).toBe(2)
  })
})

describe('the durable index of a Raft node’s log', () => {
  const stable = ({ state }: OneNode) => state.disk.stableIndex

  it('advances when a sync completes', () => {
    const node = slow({ entries: entries(1) })
    expect(stable(node)).toBe(1)
    expect(stable(node.append({ prevIndex: 1, prevTerm: 1, entries: entries(1, 1) }))).toBe(1)
    expect(stable(node.sync())).toBe(3)
  })

  it('moves back when entries are overwritten, until the new entries are synced', () => {
    const node = slow({ entries: entries(1, 1, 1) }).append({ term: 2, prevIndex: 1, prevTerm: 1, entries: entries(2) })
    expect(stable(node)).toBe(1)
    expect(stable(node.sync())).toBe(2)
  })

  it('does not advance for an entry that was overwritten while its sync was pending', () => {
    const node = slow({ entries: entries(1) }).append({ prevIndex: 1, prevTerm: 1, entries: entries(1) })
    node.append({ term: 2, prevIndex: 1, prevTerm: 1, entries: entries(2) })
    expect(stable(node.sync())).toBe(1)
    expect(stable(node.sync())).toBe(2)
  })
})

describe('a failed sync in raft-kv', () => {
  it('ends the process without sending the messages that waited for it', () => {
    const node = slow().receive('n2', requestVote(2))
    const [open] = node.tickets
    node.handle({ type: 'sync-failed', ticket: open?.ticket ?? 0, code: 'EIO' })
    expect(node.effects).toEqual([
      { type: 'mark', name: 'io error ended the process' },
      { type: 'exit', reason: 'sync failed: EIO' },
    ])
  })

  it('also ends a leader, which does not commit the entry that it failed to sync', () => {
    const node = new OneNode({ term: 1 }, { slow: true }).syncAll().lead().receive('n2', accepted(2, 1))
    node.handle({ type: 'sync-failed', ticket: node.tickets[0]?.ticket ?? 0, code: 'EIO' })
    expect(node.effects.at(-1)).toMatchObject({ type: 'exit' })
    expect(node.state.commitIndex).toBe(0)
  })
})

describe('a raft-kv node that starts on an existing disk', () => {
  it('copies its log to a new file, syncs it with its name, and only then removes the old file', () => {
    const node = new OneNode({ term: 4 }, { slow: true })
    expect(node.effects).toContainEqual({ type: 'sync', files: ['log.2'], names: true, ticket: 1 })
    expect([...node.image.keys()]).toEqual(['log.1', 'log.2'])
    expect(node.sync().effects).toEqual([{ type: 'remove', file: 'log.1' }])
    expect(node.image.get('log.2')).toEqual(whole({ type: 'copy', records: [headerOf({ term: 4 })] } as never))
  })
})
