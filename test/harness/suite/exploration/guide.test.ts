import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { ClusterCapacity } from '../../../../harness/execute/cluster-capacity.ts'
import { ExplorationGuide } from '../../../../harness/suite/exploration/guide.ts'
import { Scheduler } from '../../../../harness/suite/scheduler.ts'
import { UNSHARDED } from '../../../../harness/suite/shard.ts'
import { drawEntry, finding, SCOPE, SMALLEST, TEST, UNDECIDED } from '../../../support/explorations.ts'

const MINUTE = 60_000
/** Odd seeds watch, and even ones write registers. */
const testOf = (seed) => ({ ...TEST, workload: seed % 2 === 1 ? 'watch' : 'register' })

/** Runs an exploration to its end. A draw takes a minute or `lengthOf` its seed, and has the findings of `findingsOf`, and a follow-up takes all its time. */
function explored(
  budgetMs,
  findingsOf,
  { known, isPossible = () => true, fails = () => false, lengthOf = () => MINUTE } = {},
) {
  const drawn = (seed) => ({ ...testOf(seed), timeMs: lengthOf(seed) - 20_000 })
  const guide = new ExplorationGuide({ scope: SCOPE, known, testOf: drawn, isPossible })
  const scheduler = new Scheduler([{ leastMs: MINUTE, exploration: { guide } }], {
    shard: UNSHARDED,
    budgetMs,
    retries: 2,
    firstSeed: 0,
  })
  const [seeds, followUps] = [[], []]
  let nowMs = 0
  for (let turn = scheduler.next(0); turn !== undefined; turn = scheduler.next(nowMs)) {
    const { seed, followUp, startMs } = turn
    const hasFailed = !followUp && fails(startMs)
    const ms = hasFailed ? 50 : (followUp?.budgetMs ?? lengthOf(seed))
    if (followUp) followUps.push({ ...followUp, startMs })
    else seeds.push(seed)
    const more = { test: drawn(seed), known, seconds: ms / 1000, ...(followUp && { followedUp: followUp.finding }) }
    guide.note(
      hasFailed ? { cell: 0, seed, error: 'no engine' } : drawEntry(seed, findingsOf(seed, seeds.indexOf(seed)), more),
    )
    nowMs = startMs + ms
    scheduler.finish(turn, hasFailed ? 'environment error' : 'verdict', nowMs)
  }
  return { seeds, followUps, nowMs, followUpMs: followUps.reduce((sum, each) => sum + each.budgetMs, 0) }
}

describe('the follow-ups of an exploration', () => {
  it('take each finding once, the worst first, and at most a third of the budget', () => {
    const findings = [finding('c', { rank: 3 }), finding('a', { rank: 1 }), finding('b', { rank: 2 })]
    const { followUps, followUpMs, nowMs } = explored(60 * MINUTE, (_, rank) => findings.slice(rank, rank + 1))
    expect(followUps.map((each) => each.finding)).toEqual(['a', 'b', 'c'])
    expect(followUpMs).toBeLessThanOrEqual(20 * MINUTE)
    expect(nowMs).toBeLessThanOrEqual(60 * MINUTE)
  })

  it('take a finding again if it first had an excuse, and later breaks a promise', () => {
    const excused = finding('a', { unspecified: 'No promise covers that.' })
    const { followUps } = explored(90 * MINUTE, (_, rank) =>
      rank === 0 ? [excused] : rank === 40 ? [finding('a')] : [],
    )
    expect(followUps.map((each) => each.finding)).toEqual(['a', 'a'])
  })

  it('stay within that third however many findings there are', () => {
    const { followUps, followUpMs } = explored(60 * MINUTE, (seed) => [finding(`n${seed}`)])
    expect(followUps.length).toBeGreaterThanOrEqual(4)
    expect(followUpMs).toBeLessThanOrEqual(20 * MINUTE)
  })

  it('begin early in a long night, so that Ctrl-C finds some of them done', () => {
    const { followUps } = explored(480 * MINUTE, (_, rank) => (rank < 8 ? [finding(`n${rank}`)] : []))
    expect(followUps).toHaveLength(8)
    expect(followUps[0].startMs).toBeLessThan(40 * MINUTE)
  })

  it('still come at the end of a short budget', () => {
    for (const minutes of [6, 7, 9]) expect(explored(minutes * MINUTE, () => [finding('a')]).followUps).toHaveLength(1)
  })

  it('begin with the run that had the fewest faults before the finding', () => {
    const { followUps } = explored(60 * MINUTE, (seed) =>
      seed < 3 ? [finding('a', { faultsBefore: seed === 1 ? 0 : 5 })] : [],
    )
    expect(followUps.map(({ run }) => run.seed)).toEqual([1])
  })

  it.each([
    ['did not come again', { tries: 13 }, 'crash-c'],
    ['had no time for a try', { tries: 0 }, 'b'],
    ['came again', { tries: 13, smallest: SMALLEST }, 'b'],
  ])('take the other anomalies of a run only if its first one repeats: it %s', (_, followUp, next) => {
    const guide = new ExplorationGuide({ scope: SCOPE, testOf, isPossible: () => true })
    guide.note(drawEntry(0, [], { seconds: 3_600 }))
    guide.note(drawEntry(1, [finding('a', { followUp }), finding('b'), finding('crash-c')], { followedUp: 'a' }))
    expect(guide.nextFollowUp(60 * MINUTE, 120 * MINUTE).finding).toBe(next)
  })

  it('take an anomaly of a try although the anomaly of its draw did not come again', () => {
    const guide = new ExplorationGuide({ scope: SCOPE, testOf, isPossible: () => true })
    const findings = [finding('a', { followUp: { tries: 13 } }), finding('b', { ofTry: 'tries/3' })]
    guide.note(drawEntry(0, [], { seconds: 3_600 }))
    guide.note(drawEntry(1, findings, { followedUp: 'a' }))
    expect(guide.nextFollowUp(60 * MINUTE, 120 * MINUTE).finding).toBe('b')
  })

  it('go to a run that has had none, before the further findings of another', () => {
    const ofDraws = [[finding('crash-a', { rank: 1 }), finding('crash-b', { rank: 2 })], [finding('c', { rank: 3 })]]
    const { followUps } = explored(120 * MINUTE, (seed) => ofDraws[seed] ?? [])
    expect(followUps.map((each) => each.finding)).toEqual(['crash-a', 'c', 'crash-b'])
  })

  it('leave out known findings and crashes of observation', () => {
    const findings = [finding('a'), finding('crash-b', { isOfObservation: true })]
    expect(explored(60 * MINUTE, () => findings, { known: { a: 'a link' } }).followUps).toEqual([])
  })
})

describe('the seeds of an exploration', () => {
  const watching = (seeds) => seeds.filter((seed) => seed % 2 === 1).length / seeds.length

  it('are taken in order while nothing is found', () => {
    expect(explored(5.5 * MINUTE, () => []).seeds).toEqual([0, 1, 2, 3, 4])
  })

  it('mostly avoid a workload that always shows the same finding, but never wholly', () => {
    const { seeds } = explored(300 * MINUTE, (seed) => (seed % 2 === 1 ? [finding('a')] : []))
    expect(watching(seeds)).toBeGreaterThan(0.1)
    expect(watching(seeds)).toBeLessThan(0.3)
  })

  it('hardly avoid a workload for a rare finding', () => {
    expect(watching(explored(300 * MINUTE, (seed) => (seed === 41 ? [finding('a')] : [])).seeds)).toBeGreaterThan(0.45)
  })

  it('leave out what the machine cannot run, even at the start', () => {
    expect(explored(3.5 * MINUTE, () => [], { isPossible: (seed) => seed % 2 === 1 }).seeds).toEqual([1, 3, 5])
  })

  it('fill the budget although the first one was long', () => {
    const lengthOf = (seed) => (seed === 0 ? 3.5 * MINUTE : 0.5 * MINUTE)
    expect(explored(11 * MINUTE, () => [], { lengthOf }).nowMs).toBe(11 * MINUTE)
  })

  it('leave out one that would take more than half of the budget, unless all would', () => {
    const lengthOf = (seed) => (seed === 1 ? 6 * MINUTE : MINUTE)
    expect(explored(11 * MINUTE, () => [], { lengthOf }).seeds).not.toContain(1)
    expect(explored(11 * MINUTE, () => [], { lengthOf: () => 6 * MINUTE }).seeds).toHaveLength(1)
  })

  it.each([1, 2, 3])('of %i minutes each leave the time for a follow-up', (minutes) => {
    const { followUps } = explored(11 * MINUTE, () => [finding('a')], { lengthOf: () => minutes * MINUTE })
    expect(followUps).toHaveLength(1)
  })

  it('stop taking forms once the first two have ended in errors', () => {
    const form = { ...TEST, form: 'survives:first-read' }
    const guide = new ExplorationGuide({ scope: SCOPE, testOf: () => form, isPossible: () => true })
    for (const seed of [0, 1]) guide.note({ cell: 0, seed, error: 'the client cannot write' })
    expect(guide.rate(9, 30 * MINUTE, 60 * MINUTE)).toBe('impossible')
  })

  it('stop taking forms once the first two have reached nothing', () => {
    const form = { ...TEST, form: 'survives:first-read' }
    const ratingAfter = (...draws) => {
      const guide = new ExplorationGuide({ scope: SCOPE, testOf: () => form, isPossible: () => true })
      for (const [seed, more] of draws.entries()) guide.note(drawEntry(seed, [], { test: form, ...more }))
      return guide.rate(9, 30 * MINUTE, 60 * MINUTE)
    }
    const missed = { doubt: UNDECIDED }
    expect([ratingAfter(missed), ratingAfter(missed, {}), ratingAfter(missed, missed)]).toEqual([
      'good',
      'good',
      'impossible',
    ])
  })

  it('continue after two minutes of errors, but end early if no run ever worked', () => {
    const outage = explored(60 * MINUTE, () => [], { fails: (ms) => ms >= 5 * MINUTE && ms < 7 * MINUTE })
    expect(outage.nowMs).toBeGreaterThan(55 * MINUTE)
    expect(explored(60 * MINUTE, () => [], { fails: () => true }).seeds).toEqual([0, 1, 2, 3])
  })
})

function setLoad(load) {
  const loadavg = vi.spyOn(os, 'loadavg').mockReturnValue([load, 0, 0])
  syncBuiltinESMExports()
  onTestFinished(() => {
    loadavg.mockRestore()
    syncBuiltinESMExports()
  })
}

describe('a further cluster', () => {
  it.each([
    ['does not replace one of two after an overload', 1, [2], false],
    ['replaces one of two if the load average was high while processors were idle', 0.5, [2], true],
    ['runs beside one other after an overload of three, however long the load average lags', 1, [3, 2], true],
  ])('%s', async (_, share, overloaded, hasCapacity) => {
    const capacity = new ClusterCapacity({ look: () => ({ share, clusters: 2 }) }, async () => 3)
    await capacity.weigh('prefix')
    setLoad(9_000)
    for (const running of overloaded) capacity.hasCapacity(running)
    expect(capacity.hasCapacity(1)).toBe(hasCapacity)
  })

  it.each([
    ['starts while a fifth of the processors is idle', { share: 0.75, clusters: 1 }, 1, true],
    ['does not start on a busy machine', { share: 0.85, clusters: 1 }, 1, false],
    ['replaces one of two', { share: 1, clusters: 2 }, 1, true],
    ['does not replace one of three that filled the machine', { share: 1, clusters: 3 }, 2, false],
    ['does not start beyond what fits into the engine', { share: 0.1, clusters: 3 }, 3, false],
    ['does not start before the last one has been measured', { share: 0.2, clusters: 1.1 }, 2, false],
    ['does not start before the load is known', undefined, 1, false],
  ])('%s', async (_, load, running, hasCapacity) => {
    setLoad(0)
    const capacity = new ClusterCapacity({ look: () => load }, async () => 3)
    expect(capacity.hasCapacity(running)).toBe(false)
    await capacity.weigh('prefix')
    expect(capacity.hasCapacity(running)).toBe(hasCapacity)
  })

  it('waits in the scheduler until there is room, but the first never waits', () => {
    let isFree = false
    const options = { shard: UNSHARDED, budgetMs: MINUTE, retries: 0, firstSeed: 0, jobs: 4, hasCapacity: () => isFree }
    const scheduler = new Scheduler([{ leastMs: 1 }], options)
    expect([scheduler.next(0)?.seed, scheduler.next(0)]).toEqual([0, undefined])
    isFree = true
    expect(scheduler.next(0)?.seed).toBe(1)
  })
})
