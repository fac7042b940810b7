import { describe, expect, it } from 'vitest'
import { Random } from '../../../../harness/core/random.ts'
import { decide } from '../../../../harness/execute/shrink/rate-test.ts'
import { stepsOf } from '../../../../harness/execute/shrink/roles.ts'
import { search } from '../../../../harness/execute/shrink/search.ts'
import { endOf, nodesOf } from '../../../../harness/execute/shrink/timeline.ts'
import { CLUSTER, fault, timeline } from './timelines.ts'

const SEEDS = Array.from({ length: 50 }, (_, seed) => seed)
const PAUSES = [3, 8, 13, 18, 23, 38, 43, 48, 53].map((at, i) => fault(at, 'pause', `n${2 + (i % 2)}`, 3))
/** The partition of the leader at 30 s and the kill during it are the causes. The pauses and the clock are noise. */
const ORIGINAL = timeline([
  ...PAUSES,
  { ...fault(30, 'partition', 'n1', 5), suspicion: 2 },
  { ...fault(33, 'kill', 'n1', 4), suspicion: 1 },
  fault(56, 'clock', 'n2', 3),
])
const AT_31_S = { fromNs: 31e9, toNs: 31e9 }

const keyOf = (plan) => JSON.stringify([stepsOf(plan, CLUSTER), plan.timeNs, plan.settings])
const named = (family) => (plan) => plan.faults.find(({ action }) => action.family === family)
const [partitionIn, killIn, clockIn] = ['partition', 'kill', 'clock'].map(named)
const families = ({ timeline: { faults } }) => faults.map(({ action }) => action.family)

/** On the fake cluster another node leads each time, so a name hits the leader in one try of three. */
function cutsLeaderOff(plan, seconds) {
  const cut = partitionIn(plan)
  if (cut === undefined || cut.forNs < seconds * 1e9 || !nodesOf(cut.action).includes('n1')) return 0
  return plan.isByRole ? 1 : 1 / 3
}

/** Searches on a fake cluster that shows the anomaly at the rate `rateOf(plan)`. A try costs its plan's time and 20 s. */
async function shrunk(
  rateOf,
  { seed = 0, budget = Infinity, isExact = false, original = ORIGINAL, period = AT_31_S } = {},
) {
  const random = Random.stream(seed, 'tries')
  const costOf = ({ timeNs }) => 20 + timeNs / 1e9
  const [tried, reported] = [[], []]
  let seconds = 0
  const result = await search(original, period, {
    isExact,
    keyOf,
    hasTimeFor: (plans) => plans.reduce((sum, plan) => sum + costOf(plan), seconds) <= budget,
    onResult: (found) => reported.push(found),
    async shows(plan) {
      const rate = rateOf(plan)
      if (rate === 'impossible') return 'impossible'
      seconds += costOf(plan)
      const isHit = random.integer(0, 999) < 1000 * rate
      tried.push({ plan, isHit })
      return isHit
    },
  })
  return { ...result, tried, reported, seconds }
}

const forSeeds = (rateOf, options) => Promise.all(SEEDS.map((seed) => shrunk(rateOf, { ...options, seed })))
const share = (results, holds) => results.filter(holds).length / results.length

describe('the search for a smaller plan', () => {
  it('finds the one fault near the anomaly without ever running the long original', async () => {
    const { found, tried, seconds, isCutShort } = await shrunk((plan) => cutsLeaderOff(plan, 1.5))
    expect(families(found)).toEqual(['partition'])
    expect(found.timeline).toMatchObject({ isByRole: true, faults: [{ forNs: 2.5e9 }] })
    expect(found).toMatchObject({ tally: { hits: 10, tries: 10 }, fresh: { hits: 5, tries: 5 } })
    expect(Math.max(...tried.map(({ plan }) => plan.timeNs))).toBeLessThan(10e9)
    expect([seconds < 900, isCutShort]).toEqual([true, false])
  })

  it('repeats the likeliest fault within one run if the time allows only a few runs', async () => {
    const anyCut = ({ faults }) => 1 - 0.85 ** faults.filter(({ action }) => action.family === 'partition').length
    const results = await forSeeds(anyCut, { budget: 120 })
    expect(share(results, ({ found }) => found !== undefined)).toBeGreaterThan(0.6)
  })

  it('guesses no fault at a log line that came after the finding', async () => {
    const late = { ...fault(50, 'hold', 'n2', 3), when: { on: 'log', pattern: 'x', isExact: true } }
    const original = timeline([...ORIGINAL.faults.filter(({ atNs }) => atNs < 40e9), late])
    const { tried } = await shrunk((plan) => cutsLeaderOff(plan, 1.5), { original })
    expect(tried.filter(({ plan }) => named('hold')(plan))).toEqual([])
  })

  it('does not shorten a fault to the very edge of what works', async () => {
    const { found } = await shrunk((plan) => cutsLeaderOff(plan, 2.4))
    expect(found.timeline.faults).toMatchObject([{ forNs: 5e9 }])
  })

  it('keeps two faults that must overlap, in their order', async () => {
    const overlap = (plan) =>
      killIn(plan)?.atNs > partitionIn(plan)?.atNs && killIn(plan).atNs < endOf(partitionIn(plan))
    const { found } = await shrunk((plan) => Number(overlap(plan)))
    expect(families(found)).toEqual(['partition', 'kill'])
    expect(found.timeline.timeNs).toBeLessThan(7e9)
  })

  it('finds that no fault is needed, and shortens the run', async () => {
    const { found } = await shrunk(({ timeNs }) => Number(timeNs >= 1.5e9))
    expect(found.timeline).toMatchObject({ faults: [], timeNs: 9e9 })
  })

  it('falls back to delta debugging if the witness points at the wrong faults', async () => {
    const { found } = await shrunk((plan) => Number(clockIn(plan) !== undefined && killIn(plan) !== undefined), {
      period: { fromNs: 4e9, toNs: 4e9 },
    })
    expect(families(found)).toEqual(['kill', 'clock'])
  })

  it('keeps the time before a fault if the system needs it', async () => {
    const { found } = await shrunk((plan) => Number(partitionIn(plan)?.atNs >= 25e9))
    expect(found.timeline.faults.map(({ atNs }) => atNs >= 25e9)).toEqual([true])
  })

  it('keeps names if the anomaly belongs to one node', async () => {
    const { found } = await shrunk((plan) => Number(!plan.isByRole && killIn(plan) !== undefined))
    expect([families(found), found.timeline.isByRole]).toEqual([['kill'], false])
  })

  it('narrows a fault to the node that matters', async () => {
    const original = timeline([fault(30, 'kill', 'n1,n2,n3', 4)])
    const { found } = await shrunk(
      ({ faults }) => Number(faults.some(({ action }) => nodesOf(action).includes('n1'))),
      { original },
    )
    expect(found.timeline.faults.map(({ action }) => nodesOf(action))).toEqual([['n1']])
  })

  it('does not give up a reliable plan for one that fails by luck', async () => {
    const results = await forSeeds((plan) => Math.max(0.4, 0.98 * cutsLeaderOff(plan, 4)))
    expect(
      share(results, ({ tried }) => tried.some(({ plan, isHit }) => isHit && plan.faults.length === 0)),
    ).toBeGreaterThan(0.3)
    expect(share(results, ({ found }) => cutsLeaderOff(found.timeline, 4) === 1)).toBeGreaterThanOrEqual(0.98)
    expect(share(results, ({ found }) => found.timeline.faults.length === 1)).toBeGreaterThanOrEqual(0.95)
  })

  it('repeats its tries more often for an anomaly that is rare', async () => {
    const results = await forSeeds((plan) => 0.3 * Number(killIn(plan) !== undefined), { budget: 7200 })
    expect(share(results, ({ found }) => killIn(found.timeline) !== undefined)).toBe(1)
    expect(share(results, ({ found }) => found.timeline.faults.length <= 2)).toBeGreaterThanOrEqual(0.8)
  })

  it('goes back to the plan before if fresh runs refute its choice', async () => {
    let luck = 2
    const { found, reported } = await shrunk((plan) =>
      plan.faults.length === 0 ? Number(luck-- > 0) : cutsLeaderOff(plan, 2),
    )
    expect(reported.some(({ timeline: { faults }, tally }) => faults.length === 0 && tally.hits === 1)).toBe(true)
    expect([families(found), found.fresh]).toEqual([['partition'], { hits: 5, tries: 5 }])
  })

  it('keeps its budget, and saves time for the fresh runs', async () => {
    const { found, seconds, isCutShort } = await shrunk((plan) => cutsLeaderOff(plan, 1), { budget: 400 })
    expect(seconds).toBeLessThanOrEqual(400)
    expect([families(found), found.fresh.tries, isCutShort]).toEqual([['partition'], 5, true])
  })

  it('reports exactly the tries that it made of its result', async () => {
    for (const { found, tried } of await forSeeds((plan) => 0.8 * cutsLeaderOff(plan, 2), { budget: 900 })) {
      const own = tried.filter(({ plan }) => keyOf(plan) === keyOf(found.timeline))
      expect(found.tally).toEqual({ hits: own.filter(({ isHit }) => isHit).length, tries: own.length })
    }
  })

  describe('with two faults and two settings that are needed, among six that are not', () => {
    const settings = ['a=1', 'b=1', 'c=1', 'd=1']
    const original = timeline(
      [
        ...PAUSES.slice(3, 7),
        { ...fault(30, 'kill', 'n2', 4), suspicion: 1 },
        { ...fault(35, 'clock', 'n2', 2), suspicion: 2 },
      ],
      { settings },
    )
    const hasAll = (plan) =>
      Boolean(killIn(plan) && clockIn(plan)) && ['a=1', 'd=1'].every((each) => plan.settings.includes(each))
    const options = { original, period: { fromNs: 37e9, toNs: 37e9 }, budget: 1200 }

    it('removes the six within 20 minutes, and counts the tries without each of the rest', async () => {
      const { found } = await shrunk((plan) => Number(hasAll(plan)), options)
      expect([families(found), found.timeline.settings]).toEqual([
        ['kill', 'clock'],
        ['a=1', 'd=1'],
      ])
      expect(found.parts.map(({ without }) => without)).toEqual(Array(4).fill({ hits: 0, tries: 5 }))
    })

    it('mostly removes them even if only every second run fails', async () => {
      const results = await forSeeds((plan) => 0.5 * Number(hasAll(plan)), options)
      expect(share(results, ({ found }) => found?.parts.length === 4)).toBeGreaterThanOrEqual(0.6)
    })

    it('counts no miss for a setting without which nothing can run', async () => {
      const { found } = await shrunk(
        (plan) => (plan.settings.includes('a=1') ? Number(hasAll(plan)) : 'impossible'),
        options,
      )
      expect(found.parts.find(({ text }) => text === 'a=1').without).toEqual({ hits: 0, tries: 0 })
    })
  })

  it('reports the smallest plan that ever failed beside the reliable one', async () => {
    let luck = 2
    const { found } = await shrunk((plan) => (plan.faults.length === 0 ? Number(luck-- > 0) : cutsLeaderOff(plan, 2)))
    expect([families(found), families(found.smallest), found.smallest.tally.hits]).toEqual([['partition'], [], 1])
  })

  it('ends without a result if no try shows the anomaly', async () => {
    const { found, isCutShort } = await shrunk(() => 0)
    expect([found, isCutShort]).toEqual([undefined, false])
  })

  it('runs no plan twice in the simulator', async () => {
    const { found, tried } = await shrunk((plan) => Number(cutsLeaderOff(plan, 0.5) > 0), { isExact: true })
    expect(new Set(tried.map(({ plan }) => keyOf(plan))).size).toBe(tried.length)
    expect([families(found), found.tally]).toEqual([['partition'], { hits: 1, tries: 1 }])
    expect(found.timeline.timeNs).toBeLessThan(1.5e9)
  })
})

describe('the test of a rate', () => {
  const firstTo = (decision, rate, hitsOf) =>
    SEEDS.find((tries) => decide({ hits: hitsOf(tries), tries }, rate) === decision)

  it.each([
    [0.95, 5, 1],
    [0.8, 4, 2],
    [0.5, 3, 3],
    [0.2, 3, 9],
  ])('at the rate %d accepts after %d hits in a row, and rejects after %d misses', (rate, hits, misses) => {
    expect([firstTo('accepted', rate, (tries) => tries), firstTo('rejected', rate, () => 0)]).toEqual([hits, misses])
  })
})
