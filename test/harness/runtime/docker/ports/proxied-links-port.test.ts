import { describe, expect, it } from 'vitest'
import type { LinkCount } from '../../../../../harness/contracts/peer-proxy.ts'
import { judgeLinks } from '../../../../../harness/runtime/docker/ports/link-states.ts'
import { statesSince } from '../../../../../harness/runtime/docker/ports/proxied-links-port.ts'

const NAMES = ['n1', 'n2']
const count = (from: string, to: string, change: Partial<LinkCount> = {}): LinkCount => ({
  from,
  to,
  delivered: 0,
  cut: 0,
  probesDelivered: 0,
  probesCut: 0,
  ...change,
})
const stateOf = (before: Partial<LinkCount>, after: Partial<LinkCount>) =>
  statesSince(NAMES, [count('n1', 'n2', before)], [count('n1', 'n2', after)])
    .get('n2')
    ?.get('n1')

describe('a link’s state according to the proxy’s counters', () => {
  it('is open if a probe got through, cut if it was dropped, and silent if none came', () => {
    expect(stateOf({}, { probesDelivered: 1 })).toBe('open')
    expect(stateOf({}, { probesCut: 1 })).toBe('cut')
    expect(stateOf({}, {})).toBe('silent')
  })

  it('depends only on probes since the previous reading', () => {
    expect(stateOf({ probesDelivered: 5, probesCut: 2 }, { probesDelivered: 5, probesCut: 3 })).toBe('cut')
    expect(stateOf({ probesDelivered: 5 }, { probesDelivered: 5 })).toBe('silent')
  })

  it('is not cut while real messages get through, even if the probe was dropped', () => {
    expect(stateOf({ delivered: 7 }, { delivered: 8, probesCut: 1 })).toBe('open')
    expect(stateOf({ delivered: 7 }, { delivered: 7, probesCut: 1 })).toBe('cut')
  })

  it('confirms a partition only if exactly the requested direction is cut', () => {
    const states = statesSince(
      NAMES,
      [],
      [count('n1', 'n2', { probesCut: 1 }), count('n2', 'n1', { probesDelivered: 1 })],
    )
    expect(judgeLinks(states, { n2: ['n1'] }, { n2: ['n1'] }).holds).toBe(true)
    expect(judgeLinks(states, { n1: ['n2'] }, { n1: ['n2'] }).holds).toBe(false)
  })
})
