import { describe, expect, it } from 'vitest'
import { entries, snapshotAt, termsOf } from './made.ts'
import { OneNode } from './one-node.ts'

describe('a follower that receives AppendEntries (Raft paper, Figure 2)', () => {
  it('sends no acknowledgement if the leader wants none, but still sends a rejection', () => {
    const node = new OneNode({ entries: entries(1) }).append({
      prevIndex: 1,
      prevTerm: 1,
      leaderCommit: 1,
      wantsReply: false,
    })
    expect(node.sent).toEqual([])
    expect(node.state.commitIndex).toBe(1)
    expect(node.append({ prevIndex: 2, prevTerm: 1, wantsReply: false }).sent).toMatchObject([
      { type: 'append-rejected' },
    ])
  })

  it('rejects a leader of an earlier term and does not follow it (step 1)', () => {
    const node = new OneNode({ term: 3 }).append({ term: 2, entries: entries(2) })
    expect(node.sent).toMatchObject([{ type: 'append-rejected', term: 3, to: 'n2' }])
    expect(node.state).toMatchObject({ role: { type: 'follower', leader: undefined }, log: { lastIndex: 0 } })
  })

  it.each([
    ['its log is too short', [1], 3, 1, { conflictTerm: 0, conflictIndex: 2 }],
    ['its entry at prevIndex has another term', [1, 2, 2, 2], 4, 3, { conflictTerm: 2, conflictIndex: 2 }],
  ])('rejects it with a conflict hint if %s (step 2)', (_, terms, prevIndex, prevTerm, hint) => {
    const node = new OneNode({ term: 3, entries: entries(...terms) }).append({ term: 3, prevIndex, prevTerm })
    expect(node.sent).toMatchObject([{ type: 'append-rejected', prevIndex, ...hint }])
    expect(node.state.role).toMatchObject({ type: 'follower', leader: 'n2' })
    expect(node.marks).toEqual(['append refused'])
    expect(node.written).toEqual([])
  })

  it.each([
    ['appends new entries', [1, 1], 2, 1, [2, 2], [1, 1, 2, 2]],
    ['deletes a conflicting entry and all that follow it', [1, 2, 2, 2], 1, 1, [3], [1, 3]],
    ['keeps the matching entries before a conflict', [1, 1, 2, 2], 0, 0, [1, 1, 3], [1, 1, 3]],
    ['keeps entries beyond those of a late and shorter message', [1, 1, 1, 1], 1, 1, [1], [1, 1, 1, 1]],
    ['keeps its log if there is nothing to append', [1, 1, 1], 1, 1, [], [1, 1, 1]],
    ['appends after entries that it already has', [1, 1], 0, 0, [1, 1, 1], [1, 1, 1]],
  ])('%s (steps 3 and 4)', (_, before, prevIndex, prevTerm, sent, after) => {
    const node = new OneNode({ term: 3, entries: entries(...before) })
    node.append({ term: 3, prevIndex, prevTerm, entries: entries(...sent) })
    expect(termsOf(node.state.log)).toEqual(after)
    expect(node.sent).toMatchObject([{ type: 'append-accepted', matchIndex: prevIndex + sent.length }])
    expect(termsOf(node.restarted().state.log)).toEqual(after)
  })

  it('records a coverage mark when it truncates its log, but not when it only appends', () => {
    const node = new OneNode({ term: 3, entries: entries(1, 2) })
    expect(node.append({ term: 3, prevIndex: 2, prevTerm: 2, entries: entries(3) }).marks).toEqual([])
    expect(node.append({ term: 4, prevIndex: 2, prevTerm: 2, entries: entries(4) }).marks).toEqual([
      'conflicting suffix truncated',
    ])
  })

  it('commits and applies entries up to the leader’s commit index (step 5)', () => {
    const node = new OneNode({ term: 1 }).append({ entries: entries(1, 1, 1), leaderCommit: 2 })
    expect(node.state).toMatchObject({ commitIndex: 2, appliedIndex: 2 })
  })

  it('commits no further than the last new entry, because later entries may be from another leader (step 5)', () => {
    const node = new OneNode({ term: 3, entries: entries(1, 2, 2) })
    node.append({ term: 3, prevIndex: 1, prevTerm: 1, leaderCommit: 3 })
    expect(node.state).toMatchObject({ commitIndex: 1, appliedIndex: 1 })
  })

  it('never lowers its commit index', () => {
    const node = new OneNode({ entries: entries(1, 1) }).append({ prevIndex: 2, prevTerm: 1, leaderCommit: 2 })
    node.append({ prevIndex: 1, prevTerm: 1, leaderCommit: 1 })
    expect(node.state.commitIndex).toBe(2)
  })

  it('treats compacted entries as matching, and appends the entries after them', () => {
    const node = new OneNode({ snapshot: snapshotAt(5, 1), entries: entries(1) })
    node.append({ prevIndex: 3, prevTerm: 1, entries: entries(1, 1, 1, 2), term: 2 })
    expect(node.sentOf('append-accepted')).toMatchObject([{ matchIndex: 7 }])
    expect(termsOf(node.state.log)).toEqual([1, 2])
  })

  it('rejects it if prevTerm differs from the term of its snapshot’s last entry', () => {
    const node = new OneNode({ snapshot: snapshotAt(5, 1) }).append({ term: 2, prevIndex: 5, prevTerm: 2 })
    expect(node.sent).toMatchObject([{ type: 'append-rejected', prevIndex: 5 }])
  })
})

describe('a follower that receives a heartbeat', () => {
  it('echoes the heartbeat’s round and time in its reply', () => {
    const node = new OneNode({ term: 1 }).heartbeat({ round: 7, sentUs: 42 })
    expect(node.sent).toEqual([{ type: 'heartbeat-reply', term: 1, round: 7, sentUs: 42, to: 'n2' }])
    expect(node.state.role).toMatchObject({ type: 'follower', leader: 'n2' })
  })

  it('commits up to the heartbeat’s commit index without a consistency check', () => {
    const node = new OneNode({ entries: entries(1, 1, 1) }).heartbeat({ commit: 2 })
    expect(node.state).toMatchObject({ commitIndex: 2, appliedIndex: 2 })
  })

  it('from an earlier term replies with its own term and does not follow the sender', () => {
    const node = new OneNode({ term: 3, entries: entries(1) }).heartbeat({ term: 2, commit: 1 })
    expect(node.sent).toMatchObject([{ type: 'heartbeat-reply', term: 3 }])
    expect(node.state).toMatchObject({ commitIndex: 0, role: { leader: undefined } })
  })

  it('writes and syncs nothing if its state is unchanged', () => {
    const node = new OneNode({ entries: entries(1), term: 1 }, { slow: true }).syncAll().heartbeat()
    expect(node.written).toEqual([])
    expect(node.tickets).toEqual([])
  })
})
