import { describe, expect, it } from 'vitest'
import { entries, requestVote } from './made.ts'
import { OneNode } from './one-node.ts'

describe('a node that receives RequestVote (Raft paper, Figure 2)', () => {
  it('refuses a candidate of an earlier term and replies with its own term (step 1)', () => {
    const node = new OneNode({ term: 5 }).receive('n2', requestVote(4, 9, 4))
    expect(node.sent).toEqual([{ type: 'vote', term: 5, granted: false, to: 'n2' }])
    expect(node.state).toMatchObject({ term: 5, vote: undefined })
  })

  it('writes and syncs its vote before it grants it (step 2)', () => {
    const node = new OneNode().receive('n2', requestVote(1))
    expect(node.written).toEqual([{ type: 'hard-state', term: 1, vote: 'n2', commit: 0 }])
    expect(node.sent).toEqual([{ type: 'vote', term: 1, granted: true, to: 'n2' }])
    const order = node.effects.map(({ type }) => type).filter((type) => ['append', 'sync', 'send'].includes(type))
    expect(order).toEqual(['append', 'sync', 'send'])
  })

  it('writes its vote to disk even if the term is unchanged', () => {
    expect(new OneNode({ term: 1 }).receive('n2', requestVote(1)).written).toMatchObject([{ term: 1, vote: 'n2' }])
  })

  it('refuses a second candidate in the same term, but repeats its vote for the first', () => {
    const node = new OneNode().receive('n2', requestVote(1))
    expect(node.receive('n3', requestVote(1)).sent).toMatchObject([{ granted: false, to: 'n3' }])
    expect(node.marks).toContain('vote refused to a second candidate')
    expect(node.receive('n2', requestVote(1)).sent).toMatchObject([{ granted: true, to: 'n2' }])
    expect(node.written).toEqual([])
  })

  it('can vote again in the next term', () => {
    const node = new OneNode().receive('n2', requestVote(1))
    expect(node.receive('n3', requestVote(2)).sent).toMatchObject([{ term: 2, granted: true, to: 'n3' }])
  })

  it('refuses its vote in a term in which it was a candidate itself', () => {
    expect(new OneNode().campaign().receive('n2', requestVote(1)).sent).toMatchObject([{ granted: false }])
  })

  it('remembers its vote across a restart', () => {
    const after = new OneNode().receive('n2', requestVote(1)).restarted()
    expect(after.receive('n3', requestVote(1)).sent).toMatchObject([{ granted: false }])
    expect(after.receive('n2', requestVote(1)).sent).toMatchObject([{ granted: true }])
  })

  it.each([
    ['the same log', 2, 2, true],
    ['a longer log of the same last term', 3, 2, true],
    ['a shorter log with a later last term', 1, 3, true],
    ['a shorter log of the same last term', 1, 2, false],
    ['a longer log with an earlier last term', 9, 1, false],
  ])('applies the election restriction of section 5.4.1 to a candidate with %s', (_, lastIndex, lastTerm, granted) => {
    const node = new OneNode({ term: 3, entries: entries(1, 2) }).receive('n2', requestVote(4, lastIndex, lastTerm))
    expect(node.sent).toMatchObject([{ type: 'vote', term: 4, granted }])
    expect(node.state.vote).toBe(granted ? 'n2' : undefined)
  })

  it('records the reason for a refusal as a coverage mark', () => {
    const asked = (lastIndex: number, lastTerm: number) =>
      new OneNode({ entries: entries(1, 2) }).receive('n2', requestVote(3, lastIndex, lastTerm)).marks
    expect(asked(1, 2)).toEqual(['vote refused for a shorter log'])
    expect(asked(9, 1)).toEqual(['vote refused for an older last term'])
    expect(asked(2, 2)).toEqual(['vote granted'])
  })

  it('marks a vote for the same candidate in a new term, but not a repeated reply', () => {
    const node = new OneNode().receive('n2', requestVote(3, 0, 0))
    expect(node.receive('n2', requestVote(3, 0, 0)).marks).toEqual([])
    expect(node.receive('n2', requestVote(4, 0, 0)).marks).toEqual(['vote granted'])
  })

  it('adopts a higher term even if it refuses its vote', () => {
    const node = new OneNode({ entries: entries(1, 2) }).receive('n2', requestVote(7, 1, 1))
    expect(node.state).toMatchObject({ term: 7, vote: undefined })
    expect(node.marks).toContain('vote refused for an older last term')
    expect(node.receive('n3', requestVote(7, 2, 2)).sent).toMatchObject([{ granted: true }])
  })
})
