import { describe, expect, it } from 'vitest'
import type { RaftMessage } from '../../../../harness/core/raft/message.ts'
import { MessageTracker } from '../../../../harness/simulator/trace/message-tracker.ts'

const MS = 1e6
const messageOf = (more: Partial<RaftMessage>): RaftMessage => ({
  from: 'n1',
  to: 'n2',
  type: 'append',
  term: 1,
  index: 0,
  logTerm: 0,
  commit: 0,
  reject: false,
  entries: [],
  ...more,
})
const append = (index: number, to = 'n2') => messageOf({ to, index: index - 1, entries: [{ term: 1, index }] })
const focus = { causes: [], elections: [], fromNs: 0, toNs: 9_000 * MS }
const subjects = (count: number) => Array.from({ length: count }, (_, i) => ({ term: 1, index: i + 1 }))

describe('the excerpt of messages', () => {
  it('keeps the messages just before the violation, however many there are at other times', () => {
    const tracker = new MessageTracker([100 * MS, 9_000 * MS])
    for (let i = 1; i <= 200; i++) tracker.sent(100 * MS + i, append(i), {})
    for (const index of [201, 202, 203]) tracker.sent(8_800 * MS + index, append(index), {})
    const { messages, leftOut } = tracker.finish({ ...focus, subjects: subjects(203) })
    expect(messages.slice(-3).map(({ message }) => message.entries[0]?.index)).toEqual([201, 202, 203])
    expect(messages.length + leftOut).toBe(203)
    expect(messages.length).toBeLessThan(100)
  })

  it('shows a broadcast once for each receiver, and shows repeated messages only once', () => {
    const tracker = new MessageTracker([100 * MS])
    const carrier = {}
    for (const to of ['n2', 'n3']) tracker.sent(90 * MS, append(1, to), carrier)
    tracker.arrived(91 * MS, append(1, 'n3'), carrier)
    tracker.lost(92 * MS, append(1, 'n2'), carrier, 'cut')
    tracker.sent(95 * MS, append(1, 'n3'), {})
    const { messages } = tracker.finish({ ...focus, toNs: 100 * MS, subjects: subjects(1) })
    expect(messages.map(({ message, arrivedNs, lost }) => [message.to, arrivedNs, lost])).toEqual([
      ['n2', undefined, 'cut'],
      ['n3', 91 * MS, undefined],
    ])
  })

  it('matches an arrival to its send even if a message rule shortened the message', () => {
    const tracker = new MessageTracker([100 * MS])
    tracker.sent(90 * MS, append(1), {})
    tracker.arrived(91 * MS, { ...append(1), entries: [] }, {})
    expect(tracker.finish({ ...focus, subjects: subjects(1) }).messages[0]).toMatchObject({
      arrivedNs: 91 * MS,
      delivered: [],
    })
  })

  it('includes the messages that caused a reported event, and all votes of a reported election', () => {
    const tracker = new MessageTracker([500 * MS])
    const vote = messageOf({ type: 'vote', to: 'n3', term: 4 })
    const given = { from: 'n2', to: 'n1', type: 'vote-reply', term: 4 } as const
    tracker.sent(480 * MS, vote, vote)
    tracker.sent(481 * MS, messageOf(given), given)
    tracker.arrived(482 * MS, messageOf(given), given)
    const late = messageOf({ from: 'n2', to: 'n3', entries: [{ term: 1, index: 9 }] })
    tracker.sent(10 * MS, late, late)
    tracker.arrived(490 * MS, late, late)
    const { messages } = tracker.finish({
      ...focus,
      toNs: 500 * MS,
      subjects: [],
      causes: [{ timeNs: 490 * MS, nodes: ['n3'] }],
      elections: [{ timeNs: 482 * MS, nodes: ['n1'] }],
    })
    expect(messages.map(({ message }) => message.type)).toEqual(['append', 'vote', 'vote-reply'])
  })
})
