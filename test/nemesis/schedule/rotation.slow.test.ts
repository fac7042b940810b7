import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { FaultFamily } from '../../../harness/contracts/nemesis.ts'
import type { PortName } from '../../../harness/contracts/ports.ts'
import { takesOut } from '../../../harness/contracts/takes-out.ts'
import type { Target } from '../../../harness/core/faults/fault.ts'
import { INTENSITIES } from '../../../harness/core/options.ts'
import { Random } from '../../../harness/core/random.ts'
import type { Schedule } from '../../../harness/core/results/record.ts'
import type { Intensity } from '../../../harness/core/scenario.ts'
import { transfer } from '../../../nemesis/families/transfer.ts'
import { planRotation } from '../../../nemesis/schedule/rotation.ts'

const SECOND_NS = 1_000_000_000
const CLUSTER = { nodes: 5, hasLeader: true }
const EVERY: readonly Target[] = ['one', 'minority', 'majority', 'leader', 'all']

function family(type: string, needs: readonly PortName[], targets: readonly Target[] = EVERY): FaultFamily {
  return {
    type,
    summary: type,
    needs,
    targets,
    plan: (random, target) => ({ type, target, parameters: { drawn: random.integer(0, 9) } }),
    planLasting: (_random, target) => ({ type, target, parameters: { lasting: true } }),
    apply: () => [],
    verify: () => [],
    heal: () => [],
  }
}

/** A realistic mix of 20 fault families. About a third of them use the same injection mechanism, the port `links`. */
const FAMILIES: readonly FaultFamily[] = [
  ...['kill', 'pause', 'storm', 'rolling'].map((type) => family(type, ['process'])),
  ...['partition', 'halves', 'client-cut'].map((type) => family(type, ['links'])),
  ...['bridge', 'ring', 'split'].map((type) => family(type, ['links'], ['all'])),
  ...['packet', 'rate'].map((type) => family(type, ['quality'])),
  ...['jump', 'drift', 'strobe'].map((type) => family(type, ['wall-clock'])),
  ...['transfer', 'members'].map((type) => family(type, ['admin'], ['one'])),
  family('clock', ['clock']),
  family('power', ['process', 'disk']),
  family('disk', ['disk']),
]

type Asked = { seconds?: number; intensity?: Intensity; families?: readonly FaultFamily[]; isLimited?: boolean }

function plan(seed: number, asked: Asked = {}): Schedule {
  const { seconds = 180, intensity = 'normal', families = FAMILIES, isLimited = true } = asked
  return planRotation({
    random: Random.stream(seed, 'schedule'),
    requests: families.map((each) => ({ family: each })),
    cluster: CLUSTER,
    timeNs: Math.round(seconds * SECOND_NS),
    intensity,
    isLimited,
  })
}

const seeds = fc.nat({ max: 2 ** 32 - 1 })
const intensities = fc.constantFrom(...INTENSITIES)
const named = (type: string): FaultFamily => FAMILIES.find((each) => each.type === type) as FaultFamily
const turns = (schedule: Schedule, type: string): number => schedule.filter(({ fault }) => fault.type === type).length

/** Groups the faults into windows, which are chains of faults that overlap in time. */
function windows(schedule: Schedule): Schedule[] {
  const found: Schedule[] = []
  let endNs = Number.NEGATIVE_INFINITY
  for (const fault of schedule) {
    if (fault.atNs > endNs) found.push([])
    found.push([...(found.pop() ?? []), fault])
    endNs = Math.max(endNs, fault.atNs + fault.durationNs)
  }
  return found
}

/** Returns, for the start of each fault, all faults that are in force at that moment. */
function overlapping(schedule: Schedule): Schedule[] {
  return schedule.map(({ atNs }) =>
    schedule.filter((other) => other.atNs <= atNs && atNs < other.atNs + other.durationNs),
  )
}

describe('planRotation', () => {
  it('schedules each of 20 families at least twice in 180 s, for any seed at normal or harsh intensity', () => {
    fc.assert(
      fc.property(seeds, fc.constantFrom<Intensity>('normal', 'harsh'), (seed, intensity) => {
        const schedule = plan(seed, { intensity })
        for (const { type } of FAMILIES)
          expect([type, turns(schedule, type)]).toEqual([type, expect.toSatisfy((n) => n >= 2)])
      }),
      { numRuns: 1_000 },
    )
  })

  it('always aims a leadership transfer at a follower, because a leader refuses to hand over to itself', () => {
    const targets = Array.from({ length: 100 }, (_, seed) => plan(seed, { families: [transfer] })).flatMap((schedule) =>
      schedule.map(({ fault }) => fault.target),
    )
    expect(new Set(targets)).toEqual(new Set(['follower']))
  })

  it('schedules every family at least once in a run of any length and intensity', () => {
    fc.assert(
      fc.property(seeds, intensities, fc.double({ min: 1, max: 600, noNaN: true }), (seed, intensity, seconds) => {
        const schedule = plan(seed, { intensity, seconds })
        for (const { type } of FAMILIES) expect(turns(schedule, type)).toBeGreaterThanOrEqual(1)
        expect(schedule.map(({ id }) => id)).toEqual(schedule.map((_, i) => i))
        for (const { atNs, durationNs } of schedule) {
          expect(durationNs).toBeGreaterThan(0)
          expect(atNs + durationNs).toBeLessThanOrEqual(Math.round(seconds * SECOND_NS))
        }
      }),
      { numRuns: 300 },
    )
  })

  it('makes each fault of a 180 s run last at least 0.75 s, or 0.1 s in a storm, so that it can be measured', () => {
    fc.assert(
      fc.property(seeds, intensities, (seed, intensity) => {
        for (const { durationNs } of plan(seed, { intensity }))
          expect(durationNs).toBeGreaterThanOrEqual((intensity === 'storm' ? 0.1 : 0.75) * SECOND_NS)
      }),
    )
  })

  it.each([
    ['calm', 1],
    ['normal', 3],
    ['harsh', 4],
  ] as const)(
    'at the intensity %s has up to %i faults at once, with a quiet period between windows',
    (intensity, most) => {
      const all = [1, 2, 3].flatMap((seed) => windows(plan(seed, { intensity, seconds: 300 })))
      expect(Math.max(...all.map(({ length }) => length))).toBe(most)
      for (const [i, window] of windows(plan(1, { intensity, seconds: 600 })).entries()) {
        const before = windows(plan(1, { intensity, seconds: 600 }))[i - 1] ?? []
        const endNs = Math.max(0, ...before.map(({ atNs, durationNs }) => atNs + durationNs))
        expect((window[0]?.atNs ?? 0) - endNs).toBeGreaterThanOrEqual(SECOND_NS / 2)
      }
    },
  )

  it('never overlaps two families that use the same port', () => {
    fc.assert(
      fc.property(seeds, intensities, fc.boolean(), (seed, intensity, isLimited) => {
        for (const faults of overlapping(plan(seed, { intensity, isLimited }))) {
          const ports = faults.flatMap(({ fault }) => named(fault.type).needs)
          expect(new Set(ports).size).toBe(ports.length)
        }
      }),
    )
  })

  it('aims each fault at a single node if several faults take nodes out at once', () => {
    fc.assert(
      fc.property(seeds, intensities, (seed, intensity) => {
        for (const faults of overlapping(plan(seed, { intensity }))) {
          const out = faults.filter(({ fault }) => takesOut(named(fault.type)))
          if (out.length < 2) continue
          for (const { fault } of out) expect(['one', 'leader', 'follower']).toContain(fault.target)
        }
      }),
    )
  })

  it('takes out a majority never when calm, sometimes at normal intensity, and more often without limits', () => {
    const share = (asked: Asked) => {
      const faults = [1, 2, 3, 4].flatMap((seed) =>
        plan(seed, { ...asked, families: [named('kill'), named('partition')] }),
      )
      return faults.filter(({ fault }) => ['majority', 'all'].includes(fault.target)).length / faults.length
    }
    expect(share({ intensity: 'calm' })).toBe(0)
    expect(share({ intensity: 'normal' })).toBeGreaterThan(0.02)
    expect(share({ intensity: 'normal' })).toBeLessThan(0.25)
    expect(share({ intensity: 'normal', isLimited: false })).toBeGreaterThan(0.25)
  })

  it('avoids the targets leader and follower on a family’s first turn, since the leader may be unknown', () => {
    fc.assert(
      fc.property(seeds, intensities, fc.boolean(), (seed, intensity, isLimited) => {
        const schedule = plan(seed, { intensity, isLimited })
        for (const { type } of FAMILIES)
          expect(['leader', 'follower']).not.toContain(schedule.find(({ fault }) => fault.type === type)?.fault.target)
      }),
    )
  })

  it('also targets followers', () => {
    const targets = plan(1, { families: [named('kill')] }).map(({ fault }) => fault.target)
    expect(targets).toContain('follower')
  })

  it('plans only tolerable faults (planLasting) at calm intensity', () => {
    for (const { fault } of plan(1, { intensity: 'calm' })) expect(fault.parameters).toEqual({ lasting: true })
    for (const { fault } of plan(1)) expect(fault.parameters).toHaveProperty('drawn')
  })

  it('gives the same schedule for the same seed, and a different one for a different seed', () => {
    expect(plan(7)).toEqual(plan(7))
    expect(plan(7)).not.toEqual(plan(8))
  })

  it('plans nothing without families, and refuses a family that needs more nodes than the cluster has', () => {
    expect(plan(1, { families: [] })).toEqual([])
    const lonely = { ...named('ring'), minNodes: 7 }
    expect(() => plan(1, { families: [lonely] })).toThrow(expect.objectContaining({ code: 'IMPOSSIBLE_FAULT' }))
  })
})
