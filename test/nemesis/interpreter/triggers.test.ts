import { describe, expect, it } from 'vitest'
import { staged } from './stage.ts'

const pauses = ({ done }) => done.filter((line) => line.includes('pause'))

describe('the trigger for a new leader', () => {
  const hunt = { when: 'new-leader', after: '200ms', pause: 'it', for: '3s' }

  it('begins with the current leader, and answers an election during its own pause on time', async () => {
    const run = await staged([{ ...hunt, times: 3 }], { leaders: { 0: 'n1', 1000: 'n2', 4000: 'n3' } })
    expect(pauses(run)).toEqual(['200 pause n1', '1200 pause n2', '4200 pause n3'])
  })

  it('does not take the leader that the step before has hit', async () => {
    const run = await staged([{ isolate: 'leader' }, hunt], { leaders: { 0: 'n1', 2000: 'n3' } })
    expect(pauses(run)).toEqual(['2200 pause n3'])
  })

  it('takes only the latest of the leaders that were elected during another step', async () => {
    const run = await staged([{ wait: '5s' }, hunt], { leaders: { 0: 'n1', 1000: 'n2', 2000: 'n3' } })
    expect(pauses(run)).toEqual(['5000 pause n3'])
  })

  it('takes the same node again after a time without a leader, but not after one lost answer', async () => {
    const leaders = { 0: 'n1', 4000: undefined, 4050: 'n1', 6000: undefined, 7000: 'n1' }
    const run = await staged([{ ...hunt, times: 2 }], { leaders })
    expect(pauses(run)).toEqual(['200 pause n1', '7200 pause n1'])
    expect(run.steps.flatMap(({ did, text }) => (did === 'trigger' ? text : []))).toEqual([
      'a new leader',
      'the same leader again',
    ])
  })
})

describe('a trigger', () => {
  const events = {
    1000: { node: 'n2', text: 'saved snapshot' },
    2000: { node: 'n1', text: 'other' },
    6000: { node: 'n3', text: 'sent snapshot' },
  }
  const step = { when: { log: 'snapshot' }, pause: 'it' }

  it('does not miss an event during another step, and uses each event once', async () => {
    expect(pauses(await staged([{ wait: '3s' }, step, step], { events }))).toEqual(['3000 pause n2', '6000 pause n3'])
  })

  it('ignores events before its `at` and at other nodes', async () => {
    expect(pauses(await staged([{ ...step, at: '3s' }], { events }))).toEqual(['6000 pause n3'])
    expect(pauses(await staged([{ at: '3s', steps: [step] }], { events }))).toEqual(['6000 pause n3'])
    const named = [
      { choose: 'n3', as: 'x' },
      { ...step, when: { log: 'snapshot', node: 'x' } },
    ]
    expect(pauses(await staged(named, { events }))).toEqual(['6000 pause n3'])
  })

  it('fires for each of two steps that wait side by side', async () => {
    const { done } = await staged([{ parallel: [step, { when: step.when, kill: 'n1' }] }], { events })
    expect(done.toSorted()).toEqual(['1000 kill n1', '1000 pause n2'])
  })

  it('fires when a node exits', async () => {
    const run = await staged([{ when: 'exit', pause: 'n1' }], {
      events: { 500: { on: 'start', node: 'n2' }, 900: { on: 'exit', node: 'n2' } },
    })
    expect(pauses(run)).toEqual(['900 pause n1'])
  })

  it('fires at the nth operation that matches', async () => {
    const write = (node, type) => ({ f: 'write', node, type })
    const ops = {
      1: write('n1', 'ok'),
      2: write('n1', 'invoke'),
      3: { f: 'read', node: 'n1', type: 'ok' },
      4: write('n3', 'ok'),
    }
    const run = await staged([{ when: { operation: { f: 'write', type: 'ok', nth: 2 } }, pause: 'it' }], { ops })
    expect(pauses(run)).toEqual(['4 pause n3'])
  })

  it('takes the latest of the operations that matched during another step', async () => {
    const ops = { 1: { f: 'write', node: 'n1', type: 'ok' }, 999: { f: 'write', node: 'n2', type: 'ok' } }
    const run = await staged([{ wait: '1s' }, { when: { operation: { type: 'ok' } }, pause: 'it' }], { ops })
    expect(pauses(run)).toEqual(['1000 pause n2'])
  })

  it('makes the run unknown if it fires too seldom', async () => {
    expect((await staged([{ ...step, within: '4s' }])).reason).toMatch(/never fired in a wait of 4 s/)
    expect((await staged([{ ...step, times: 3 }], { events })).reason).toMatch(/fired only 2 of 3 times/)
    expect((await staged([{ ...step, times: 'forever' }], { timeMs: 9_000 })).reason).toMatch(
      /never fired before the run ended/,
    )
  })

  it('within an endless loop may be cut short by the end of the run, but must have fired once', async () => {
    const loop = [{ times: 'forever', steps: [{ ...step, for: '1s' }] }]
    expect((await staged(loop, { events, timeMs: 9_000 })).verdict).toBe('valid')
    expect((await staged(loop, { timeMs: 9_000 })).reason).toMatch(/never fired before the run ended/)
  })

  it('that repeats forever or for a time needs only one event', async () => {
    const forever = await staged([{ ...step, times: 'forever' }], { events, timeMs: 9_000 })
    expect([pauses(forever), forever.verdict]).toEqual([['1000 pause n2', '6000 pause n3'], 'valid'])
    const during = await staged([{ ...step, during: '4s' }], { events })
    expect([pauses(during), during.verdict]).toEqual([['1000 pause n2'], 'valid'])
  })
})
