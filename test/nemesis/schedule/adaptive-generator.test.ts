import { describe, expect, it } from 'vitest'
import { any } from '../../../harness/generator/any.ts'
import { delay } from '../../../harness/generator/delay.ts'
import { limit } from '../../../harness/generator/limit.ts'
import { clients } from '../../../harness/generator/route.ts'
import { sequence } from '../../../harness/generator/sequence.ts'
import { adaptiveGenerator, ticks } from '../../../nemesis/schedule/adaptive-generator.ts'
import { counting, workersAndNemesis } from '../../support/generators.ts'
import { simulate } from '../../support/simulate-generator.ts'

const S = 1e9
const fault = (id, at, more = {}, type = 'kill', target = 'one') => ({
  id,
  atNs: at * S,
  durationNs: 4 * S,
  fault: { type, target, parameters: {} },
  ...more,
})
const HOLDS = { awaitsFailoverNs: 30 * S }
const WAITS = { awaitsRecoveryNs: 20 * S }

/** Returns the whole seconds at which faults begin and end. Two clients write, and `works` says when they succeed. */
function secondsOf(
  schedule,
  { works = () => true, newLeaderAt = Number.POSITIVE_INFINITY, load = counting('write'), ...run } = {},
) {
  let nowNs = 0
  const faults = adaptiveGenerator(schedule, {
    timeNs: 60 * S,
    keepsTimes: false,
    steering: { functions: { lookup: { service: 'read' } } },
    holdsBack: () => false,
    leaderSince: () => (nowNs < newLeaderAt * S ? 'n0' : 'n1'),
    nodesHit: () => ['n0'],
    ...run,
  })
  const { operations } = simulate(any(faults, ticks, clients(delay(0.02 * S, load))), {
    workers: workersAndNemesis(2),
    untilNs: 60 * S,
    latencyNs: ({ worker }) => (worker === 'nemesis' ? 10 : 0.03 * S),
    outcome: ({ worker, f }, _, atNs) => ({ type: works(atNs / S, worker, f) ? 'ok' : 'fail', value: null }),
    onAsk: (_, { timeNs }) => {
      nowNs = timeNs
    },
  })
  return operations.filter(({ worker }) => worker === 'nemesis').map(({ atNs }) => Math.round(atNs / S))
}

describe('adaptiveGenerator', () => {
  it('keeps the planned times if the system is quick', () => {
    expect(secondsOf([fault(0, 2, HOLDS), fault(1, 9, WAITS)], { newLeaderAt: 3 })).toEqual([2, 6, 9, 13])
  })

  it('begins only after the workload has succeeded', () => {
    expect(secondsOf([fault(0, 2)], { works: (at) => at > 40 })).toEqual([41, 45])
    expect(secondsOf([fault(0, 2)], { works: () => false })).toEqual([])
  })

  it('takes a read for a success only in a workload that writes nothing', () => {
    const works = (_at, _worker, f) => f === 'read'
    expect(secondsOf([fault(0, 2)], { works, load: counting('read') })).toEqual([2, 6])
    expect(secondsOf([fault(0, 2)], { works, load: sequence(limit(5, counting('read')), counting('write')) })).toEqual(
      [],
    )
  })

  it.each(['consume', 'declare', 'get', 'lookup'])("does not take '%s' for a write", (f) => {
    const works = (_at, _worker, each) => each === f
    const load = sequence(limit(5, counting(f)), counting('publish'))
    expect(secondsOf([fault(0, 2)], { works, load })).toEqual([])
  })

  it('holds a fault until two seconds after the failover, and postpones the later faults', () => {
    expect(secondsOf([fault(0, 2, HOLDS), fault(1, 9)], { newLeaderAt: 12 })).toEqual([2, 14, 17, 21])
  })

  it('gives up on a failover at the limit', () => {
    expect(secondsOf([fault(0, 2, HOLDS)])).toEqual([2, 36])
  })

  it('does not wait for the failover of a fault that was skipped', () => {
    expect(secondsOf([fault(0, 2, HOLDS)], { nodesHit: () => undefined })).toEqual([2, 6])
  })

  it('lets a fault follow one second after a slow recovery', () => {
    const holdsBack = (nowNs) => nowNs > 6 * S && nowNs < 40 * S
    expect(secondsOf([fault(0, 2), fault(1, 9, WAITS)], { holdsBack })).toEqual([2, 6, 41, 45])
  })

  it('holds back even the first turn of a family, but no fault that overlaps another', () => {
    const holdsBack = (nowNs) => nowNs > 3 * S
    expect(secondsOf([fault(0, 2), fault(1, 9, WAITS, 'pause')], { holdsBack, timeNs: 50 * S })).toEqual([2, 6])
    expect(secondsOf([fault(0, 2), fault(1, 4, {}, 'pause')], { holdsBack })).toEqual([2, 4, 6, 8])
  })

  it('ends a wait early and hurries, so that every family has a turn', () => {
    const schedule = [fault(0, 2, HOLDS), fault(1, 10, {}, 'pause')]
    expect(secondsOf(schedule, { timeNs: 20 * S })).toEqual([2, 16, 18, 20])
    expect(secondsOf(schedule, { timeNs: 20 * S, keepsTimes: true })).toEqual([2, 12, 16, 20])
  })
})
