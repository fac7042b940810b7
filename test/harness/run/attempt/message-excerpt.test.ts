import { describe, expect, it } from 'vitest'
import { messageExcerpt } from '../../../../harness/run/attempt/message-excerpt.ts'
import { traceRecord } from '../../../support/raft-evidence.ts'

const NOTES = { roles: {}, numbers: { T: 2, i: 10 }, operations: {}, moments: [] }
function excerpt(...records: readonly string[]) {
  const trace = { records: records.map(traceRecord), counts: {}, unknownFrames: 0, notKept: 0 }
  const { messages, leftOut } = messageExcerpt(NOTES, trace)
  return { shown: messages.map(({ n }) => records[n]), leftOut }
}

describe('the message excerpt of an attempt', () => {
  it('includes the appends and acknowledgements of the scripted entry, dropped messages, and elections', () => {
    const relevant = [
      'append n1>n2 t2 i9 c9 e2:10',
      'append n1>n3 t2 i9 c9 e2:10 dropped',
      'append-reply n2>n1 t2 i10',
      'heartbeat n1>n2 t2 c10 dropped',
      'pre-vote n2>n3 t3 i10',
      'pre-vote-reply n3>n2 t2 reject',
      'vote-reply n3>n2 t3',
      'snapshot n2>n3 t3 i10',
    ]
    expect(excerpt(...relevant)).toEqual({ shown: relevant, leftOut: 0 })
  })

  it('omits earlier messages and routine heartbeats', () => {
    const other = [
      'append n1>n2 t1 i3 c2 e1:4',
      'append n1>n2 t2 i3 c2 e2:4',
      'append-reply n2>n1 t2 i9',
      'heartbeat n1>n2 t2 c9',
      'vote n1>n2 t2 i3',
      'append n1>n2 t2 i9 c9 e2:10 @-5',
    ]
    expect(excerpt(...other)).toEqual({ shown: [], leftOut: other.length })
  })

  it('shows a repeated message only once', () => {
    const again = 'append n1>n2 t2 i9 c9 e2:10 dropped'
    expect(excerpt(again, again, again, 'append n1>n2 t2 i9 c9 e2:10')).toMatchObject({
      shown: [again, 'append n1>n2 t2 i9 c9 e2:10'],
      leftOut: 2,
    })
  })

  it('has a maximum length, and is empty without a trace', () => {
    const many = Array.from({ length: 500 }, (_, i) => `append-reply n2>n1 t2 i${i + 10}`)
    expect(excerpt(...many).shown.length).toBeLessThanOrEqual(120)
    expect(messageExcerpt(NOTES, undefined)).toEqual({ messages: [], leftOut: 0 })
  })
})
