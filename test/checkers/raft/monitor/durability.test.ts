import { describe, expect, it } from 'vitest'
import { accept, feed, found, grant, restart, step, vote } from './support/views.ts'

const sentences = (events: Parameters<typeof feed>[0]) =>
  feed(events)
    .findings.filter(({ checker }) => checker === 'durability')
    .map(({ anomaly, sentence }) => `${anomaly}: ${sentence}`)

describe('the durability monitor', () => {
  it('reports a node that sent a message in a term and restarted in an earlier one', () => {
    expect(sentences([step('n1 F5'), grant('n1', 'n2', 5, true), ...restart('n1'), step('n1 F4')])).toEqual([
      'term-went-back: n1 spoke in term 5 at 0.002000 s and came back in term 4 at 0.005000 s, having lost power at 0.003000 s',
    ])
  })

  it('reports a vote that was sent and then forgotten in a restart, and a second vote that follows from it', () => {
    const events = [step('n1 F5; v:n2'), grant('n1', 'n2', 5), ...restart('n1', 'kill'), step('n1 F5')]
    expect(sentences(events)).toEqual([
      'vote-forgotten: n1 voted for n2 in term 5 at 0.002000 s and came back without that vote at 0.005000 s, having been killed at 0.003000 s',
    ])
    expect(sentences([...events, step('n1 F5; v:n3'), grant('n1', 'n3', 5)]).at(-1)).toBe(
      'voted-twice: n1 voted in term 5 for n2 at 0.002000 s and for n3 at 0.007000 s',
    )
  })

  it('checks the first step after a restart even if the node’s view is unchanged', () => {
    const asBefore = step('n1 F5')
    const events = [asBefore, grant('n1', 'n2', 5), ...restart('n1'), asBefore]
    expect(found(feed(events))).toEqual(['durability vote-forgotten'])
  })

  it('reports a candidate that forgot its vote for itself', () => {
    expect(sentences([step('n1 C5; v:n1'), vote('n1', 'n2', 5), ...restart('n1'), step('n1 F5; v:n3')])).toEqual([
      'vote-forgotten: n1 voted for n1 in term 5 at 0.002000 s and came back with one for n3 at 0.005000 s, having lost power at 0.003000 s',
    ])
  })

  it('reports a term that goes back, or a vote that changes, without any restart', () => {
    expect(sentences([step('n1 F5'), step('n1 F4')])).toEqual([
      'term-went-back: n1 went back from term 5 to 4 at 0.002000 s',
    ])
    expect(sentences([step('n1 F5; v:n2'), step('n1 F5; v:n3')])).toEqual([
      'voted-twice: n1 voted for n2 in term 5, and at 0.002000 s for n3',
    ])
    expect(sentences([step('n1 F5; v:n2'), step('n1 F5')])).toEqual([
      'vote-forgotten: n1 took back its vote for n2 in term 5 at 0.002000 s',
    ])
  })

  it('reports an acknowledged entry that was lost in a restart', () => {
    expect(sentences([step('n1 F2 1a 2b'), accept('n1', 2, 2), ...restart('n1'), step('n1 F2 1a')])).toEqual([
      'acknowledged-entry-lost: n1 acknowledged the entry (2, 2) in term 2 at 0.002000 s; in term 2 its log ends at 1 at 0.005000 s, having lost power at 0.003000 s',
    ])
  })

  it('reports an acknowledged entry that was removed in the same term, or was removed without a replacement', () => {
    const lost = 'durability acknowledged-entry-lost'
    expect(found(feed([step('n1 F2 1a 2b'), accept('n1', 2, 2), step('n1 F2 1a')]))).toEqual([lost])
    expect(found(feed([step('n1 F2 1a 2b'), accept('n1', 2, 2), step('n1 F2 1a 1x')]))).toEqual([lost])
    expect(found(feed([step('n1 F2 1a 2b'), accept('n1', 2, 2), step('n1 F3 1a')]))).toEqual([lost])
  })

  it('reports an acknowledgement of an entry that the log does not have', () => {
    expect(sentences([step('n1 F2 1a'), accept('n1', 2, 2)])).toEqual([
      'acknowledged-entry-lost: n1 acknowledged index 2 in term 2 at 0.002000 s, but its log ends at 1',
    ])
  })

  it('still requires the rest of an acknowledged log after the leader of a higher term overwrote its end', () => {
    const events = [step('n1 F2 1a 2b 2c'), accept('n1', 2, 3), step('n1 F3 1a 2b 3x'), ...restart('n1')]
    expect(found(feed([...events, step('n1 F3 1a 2b')]))).toEqual([])
    expect(found(feed([...events, step('n1 F3 1a')]))).toEqual(['durability acknowledged-entry-lost'])
  })

  it('still enforces an older acknowledgement that reaches further than a newer one', () => {
    const events = [step('n1 F2 1a 2b 2c'), accept('n1', 2, 3), step('n1 F3 1a 2b 2c'), accept('n1', 3, 1)]
    expect(found(feed([...events, ...restart('n1'), step('n1 F3 1a')]))).toEqual(['durability acknowledged-entry-lost'])
    const overwritten = [...events, step('n1 F3 1a 3x')]
    expect(found(feed(overwritten))).toEqual([])
    expect(found(feed([...events, step('n1 F3 3x')]))).toEqual(['durability acknowledged-entry-lost'])
  })

  it.each([
    ['a forgotten term that was never sent', [step('n1 F5'), ...restart('n1'), step('n1 F4')]],
    ['a forgotten vote that was never sent', [step('n1 F5; v:n2'), ...restart('n1'), step('n1 F5')]],
    [
      'lost entries that were never acknowledged',
      [step('n1 F2 1a 2b'), accept('n1', 2, 1), ...restart('n1'), step('n1 F2 1a')],
    ],
    [
      'a refusal',
      [step('n1 F2 1a'), accept('n1', 2, 7, true), grant('n1', 'n2', 2, true), ...restart('n1'), step('n1 F2')],
    ],
    [
      'another vote in another term',
      [step('n1 F5; v:n2'), grant('n1', 'n2', 5), ...restart('n1'), step('n1 F6'), grant('n1', 'n3', 6)],
    ],
    ['the same vote again', [grant('n1', 'n2', 5), grant('n1', 'n2', 5), ...restart('n1'), step('n1 F5; v:n2')]],
    [
      'an acknowledged entry overwritten in a higher term',
      [step('n1 F2 1a 2b'), accept('n1', 2, 2), step('n1 F3 1a 3x')],
    ],
    [
      'an acknowledged entry compacted away',
      [step('n1 F2 1a 2b'), accept('n1', 2, 2), step('n1 F2 s2:2; c2 a2'), ...restart('n1'), step('n1 F2 s2:2; c2 a2')],
    ],
    [
      'a snapshot of a higher term that contradicts',
      [step('n1 F2 1a 2b 2c'), accept('n1', 2, 3), step('n1 F3 s2:3; c2 a2')],
    ],
    [
      'a reply of an earlier term that waited for the disk',
      [step('n1 F2 1a 2b'), step('n1 F3 1a 3x'), accept('n1', 2, 2), ...restart('n1'), step('n1 F3 1a')],
    ],
  ])('reports nothing for %s', (_, events) => {
    expect(found(feed(events))).toEqual([])
  })

  it('does not treat a pre-vote as a promise to remember a term or vote', () => {
    const sent = { ...vote('n1', 'n2', 6) }
    const events = [
      step('n1 P5'),
      'sent' in sent ? { sent: { ...sent.sent, type: 'pre-vote' as const } } : sent,
      ...restart('n1'),
      step('n1 F5'),
    ]
    expect(found(feed(events))).toEqual([])
  })
})
