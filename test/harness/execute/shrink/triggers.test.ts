import { describe, expect, it } from 'vitest'
import { withTrigger } from '../../../../harness/execute/shrink/triggers.ts'
import { fault } from './timelines.ts'

const WHEN = { on: 'log', pattern: 'applying snapshot' }
const POWER = fault(9, 'power', 'n2', 2)

const record = (did, line, at, more) => ({
  plan: 'mine',
  place: { file: 'mine.yaml', line },
  did,
  nodes: ['n2'],
  plannedNs: at * 1e9,
  beganNs: at * 1e9,
  ...more,
})
const BEFORE = [record('heal', 1, 8), record('trigger', 2, 9, { awaited: { when: WHEN, sinceNs: 8.3e9 } })]

describe('a fault that followed an event', () => {
  it('waits for that event again from the step before it, and hits the node of the event', () => {
    expect(withTrigger(POWER, 1, [...BEFORE, record('inject', 2, 9, { fault: 1 })])).toEqual({
      atNs: 8e9,
      when: WHEN,
      withinNs: 4e9,
      action: { ...POWER.action, nodes: 'it' },
    })
  })

  it('keeps its fixed time if a later step injected it after a while', () => {
    expect(withTrigger(POWER, 1, [...BEFORE, record('inject', 4, 12, { fault: 1 })])).toBe(POWER)
  })
})
