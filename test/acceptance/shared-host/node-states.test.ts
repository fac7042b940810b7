import { expect, it } from 'vitest'
import { changesWithoutCause, mayChange } from './node-states.ts'

const ZERO = Date.parse('2026-01-01T00:00:00.000Z')
const record = (...faults: readonly (readonly [number, number])[]) => ({
  zeroAt: '2026-01-01T00:00:00.000Z',
  durationNs: 30e9,
  faults: faults.map(([planned, healed]) => ({ phases: { planned: planned * 1e9, healed: healed * 1e9 } })),
})
/** Returns one sample for each second. `states` maps a second to the state that holds from then on. */
const listings = (states: Readonly<Record<number, string>>) =>
  Array.from({ length: 30 }, (_, second) => ({
    fromMs: ZERO + second * 1_000,
    toMs: ZERO + second * 1_000 + 200,
    state: Object.entries(states).findLast(([from]) => Number(from) <= second)?.[1] ?? '',
  }))

it('a node that changes while only the other run has a fault is reported as changed without cause', () => {
  const found = changesWithoutCause(
    record([5, 8]),
    record([15.5, 18.5]),
    listings({ 0: 'well', 16: 'paused', 19: 'well' }),
  )
  expect(found).toMatchObject({
    duringOtherFault: 2,
    changed: [{ before: 'well', after: 'paused' }, { before: 'paused' }],
  })
})

it('a node that changes during a fault of its own run is not reported', () => {
  const found = changesWithoutCause(record([5, 8]), record([15.5, 18.5]), listings({ 0: 'well', 5: 'dead', 8: 'well' }))
  expect(found).toMatchObject({ duringOtherFault: 2, changed: [] })
})

it('a fault can explain changes only in the nodes and parts that it affects', () => {
  const pause = { type: 'pause', nodes: ['n1'] }
  expect(mayChange(pause, 'n1', 'server')).toBe(true)
  expect([mayChange(pause, 'n2', 'server'), mayChange(pause, 'n1', 'network')]).toEqual([false, false])
  expect(mayChange({ type: 'partition', nodes: ['n1'] }, 'n2', 'network')).toBe(true)
  expect(mayChange({ type: 'wall-jump', nodes: ['n1'] }, 'n1', 'server')).toBe(false)
})
