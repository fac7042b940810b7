import { describe, expect, it } from 'vitest'
import { feed, found, restart, step } from './support/views.ts'

const DIFFER = 'state-machine-safety applied-entries-differ'
const STATES = 'state-machine-safety states-differ'
const safety = (events: Parameters<typeof feed>[0]) => found(feed(events)).filter((each) => each.startsWith('state-m'))

describe('the state machine safety monitor', () => {
  it('reports two different entries applied at one index, and names both', () => {
    const monitor = feed([step('n1 L2 1a 2b; c2 a2'), step('n2 F3 1a 3c; c2 a2')])
    expect(monitor.findings.find(({ anomaly }) => anomaly === 'applied-entries-differ')).toMatchObject({
      sentence: 'at index 2 n1 applied (2, 2) "b" (at 0.001000 s), n2 (3, 2) "c" (at 0.002000 s)',
      timeUs: 2000,
      places: [
        { node: 'n1', term: 2, index: 2 },
        { node: 'n2', term: 3, index: 2 },
      ],
    })
  })

  it('checks each of several entries that are applied in one step', () => {
    expect(safety([step('n1 L1 1a 1b 1c; c3 a3 d1'), step('n2 F2 1a 2x 1c; c3 a3 d1')])).toEqual([DIFFER])
  })

  it.each([
    ['another command of the same term', [step('n1 L1 1a; c1 a1'), step('n2 F1 1b; c1 a1')]],
    ['the same command of another term', [step('n1 L1 1a; c1 a1'), step('n2 F2 2a; c1 a1')]],
  ])('counts applied entries as different if one has %s', (_, events) => {
    expect(safety(events)).toEqual([DIFFER])
  })

  it('reports an entry that was applied before it was committed and was then replaced', () => {
    const events = [step('n1 L1 1a; c0 a1'), step('n2 L2 2b; c1 a1')]
    expect(safety(events)).toEqual([DIFFER])
  })

  it('reports nodes whose states differ after they applied the same entries', () => {
    const events = [step('n1 L1 1a 1b; c2 a2 d5'), step('n2 F1 1a 1b; c2 a2 d6')]
    expect(safety(events)).toEqual([STATES])
    expect(feed(events).findings[0]?.sentence).toBe(
      'having applied up to index 2, n1 (at 0.001000 s) and n2 (at 0.002000 s) are in different states',
    )
  })

  it('reports a state that changes while nothing is applied, and a wrong state that came in a snapshot', () => {
    expect(safety([step('n1 L1 1a; c1 a1 d5'), step('n1 L1 1a; c1 a1 d6')])).toEqual([STATES])
    expect(safety([step('n1 L1 1a 1b; c2 a2 d5'), step('n2 F1 s2:1; c2 a2 d6')])).toEqual([STATES])
  })

  it('compares what a restarted node applies with what was applied before', () => {
    const events = [step('n1 L1 1a; c1 a1'), step('n2 F1 1a; c1 a1'), ...restart('n2'), step('n2 F2 2x; c1 a1')]
    expect(safety(events)).toEqual([DIFFER])
  })

  it.each([
    [
      'the same entries, at different paces',
      [step('n1 L1 1a 1b; c2 a2'), step('n2 F1 1a; c1 a1'), step('n2 F1 1a 1b; c2 a2')],
    ],
    ['different states after different entries', [step('n1 L1 1a 1b; c2 a2 d5'), step('n2 F1 1a 1b; c1 a1 d6')]],
    [
      'entries applied again after a restart',
      [step('n1 L1 1a 1b; c2 a2'), ...restart('n1'), step('n1 F1 1a 1b'), step('n1 F1 1a 1b; c2 a2')],
    ],
    ['a snapshot of the same state', [step('n1 L1 1a 1b; c2 a2 d5'), step('n2 F1 s2:1; c2 a2 d5')]],
    ['other entries that are not applied', [step('n1 L1 1a 1b; c2 a2'), step('n2 F2 1a 2x; c1 a1')]],
  ])('reports nothing for %s', (_, events) => {
    expect(safety(events)).toEqual([])
  })
})
