import { describe, expect, it } from 'vitest'
import type { InsideMessage } from '../../../../harness/core/results/inside-record.ts'
import { diagramOf, type MarkedEvent } from '../../../../reports/html/raft/diagram-rows.ts'

/**
 * Parses a message such as 'n1>n2 3-5', which was sent at time 3 and arrived at 5. Without an arrival time, the message
 * is still in flight.
 */
function message(notation: string): InsideMessage {
  const [, from = '', to = '', sent, arrived] = /^(\w+)>(\w+) (\d+)(?:-(\d+))?$/.exec(notation) ?? []
  const says = { type: 'append', term: 1, index: 0, logTerm: 0, commit: 0, reject: false, entries: [] } as const
  const base = { sentNs: Number(sent), message: { from, to, ...says } }
  return arrived === undefined ? base : { ...base, arrivedNs: Number(arrived) }
}

function event(mark: string, timeNs: number, ...nodes: readonly string[]): MarkedEvent {
  return { mark, event: { timeNs, kind: 'log', nodes, sentence: mark, wrong: false } }
}

/** Returns each row as its time and event letters ('3 A'), and each message as its first and last row ('0>1'). */
function shown(messages: readonly string[], events: readonly MarkedEvent[] = []) {
  const { rows, messages: placed } = diagramOf(messages.map(message), events)
  return {
    rows: rows.map(({ timeNs, events: here }) => [timeNs, ...here.map(({ mark }) => mark)].join(' ')),
    messages: placed.map(({ from, to }) => `${from}>${to}`),
  }
}

describe('the message diagram', () => {
  it('puts the sending and the arrival of a message in one row if nothing happens in between', () => {
    expect(shown(['n1>n2 3-5', 'n2>n1 7-9'])).toEqual({ rows: ['3', '7'], messages: ['0>0', '1>1'] })
  })

  it('uses separate rows for sending and arrival when two messages overlap in time', () => {
    expect(shown(['n1>n2 3-6', 'n2>n1 4-9'])).toEqual({ rows: ['3', '4', '6', '9'], messages: ['0>2', '1>3'] })
  })

  it('uses one row for everything that a node receives, does and sends at one instant', () => {
    const { rows, messages } = shown(['n1>n2 3-5', 'n2>n3 5-8', 'n2>n1 5-9'], [event('A', 5, 'n2')])
    expect(rows).toEqual(['3', '5 A', '8', '9'])
    expect(messages).toEqual(['0>1', '1>2', '1>3'])
  })

  it('gives a separate row to an instant at which one message arrives and another is sent', () => {
    expect(shown(['n1>n2 3-5', 'n2>n3 5-8'])).toEqual({ rows: ['3', '5', '8'], messages: ['0>1', '1>2'] })
  })

  it('starts all messages that a node sends at one instant in the same row', () => {
    expect(shown(['n1>n2 3-5', 'n1>n3 3-4'])).toEqual({ rows: ['3', '4', '5'], messages: ['0>2', '0>1'] })
  })

  it('ends messages in separate rows if they reach the same node at the same instant', () => {
    expect(shown(['n1>n2 3-5', 'n1>n2 3-5', 'n3>n2 4-5'])).toEqual({
      rows: ['3', '4', '5', '5', '5'],
      messages: ['0>2', '0>3', '1>4'],
    })
  })

  it('gives a message its own row if the trace has only one time for it', () => {
    expect(shown(['n1>n2 3-3', 'n1>n2 3-3', 'n2>n1 4-4'])).toEqual({
      rows: ['3', '3', '4'],
      messages: ['0>0', '1>1', '2>2'],
    })
  })

  it('gives an event its own row if it concerns several nodes or none', () => {
    expect(shown(['n1>n2 3-5'], [event('A', 5, 'n1', 'n2'), event('B', 5)]).rows).toEqual(['3', '5 A', '5 B'])
  })

  it('ends a message that is still in flight in the row where it was sent', () => {
    expect(shown(['n1>n2 3'])).toEqual({ rows: ['3'], messages: ['0>0'] })
  })
})
