import { describe, expect, it } from 'vitest'
import { type Commit, figuresOf } from '../../../harness/core/election.ts'
import { answersOf } from '../../../harness/core/tenures.ts'
import { DEFECT_SEEDS } from '../../../harness/execute/elections/mixed.ts'
import { runSeeds, simulate } from '../../../harness/execute/elections/seeds.ts'
import { type ScenarioOptions, scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { ALGORITHMS } from '../../../systems/elections/index.ts'

/**
 * The first seed that shows each of the rare defects. The search starts there to save time. If that seed passes, it
 * continues up to seed DEFECT_SEEDS, which is the last one that `ordeal elections` tries by default.
 */
const FIRST_SEEDS: { readonly [systemAndDefect: string]: number } = {
  'ring never-repeats': 370,
  'raft-election vote-without-log-check': 49,
  'zab ignores-history': 137,
}

function run(options: ScenarioOptions, seed = 1) {
  const { results } = simulate(scenarioFromOptions({ time: '20s', ...options }, seed))
  expect(results.filter(({ verdict }) => verdict !== 'valid')).toEqual([])
  return figuresOf(results)
}

describe.each(ALGORITHMS)('the election algorithm $name', ({ name: system, defects, roles }) => {
  it('keeps its guarantees under mixed faults', () => {
    const { runs, violations, figures } = runSeeds({ system, first: 1, count: 20 })
    expect({ runs, violations }).toEqual({ runs: { valid: 20, invalid: 0, unknown: 0 }, violations: [] })
    expect(figures?.elections).toBeGreaterThan(10)
  })

  it('keeps its guarantees under power losses and lost, duplicated and reordered packets', () => {
    for (const seed of [1, 2, 3]) run({ system, nemesis: 'power,packet,netem', intensity: 'harsh' }, seed)
  })

  it('keeps a single stable leader without faults', () => {
    for (const size of roles === undefined ? [{ nodes: '1' }, { nodes: '2' }, { nodes: '9' }] : [{}])
      expect(run({ system, nemesis: 'none', time: '5s', ...size })).toMatchObject({
        elections: 0,
        overlapMs: 0,
        leaderlessMs: 0,
      })
  })

  it('replaces a paused leader, whose stale writes are stopped only by fencing', () => {
    const figures = run({ system, nemesis: 'pause:leader' })
    expect(figures?.staleEffectsUnfenced).toBeGreaterThan(0)
    expect(figures?.staleEffectsFenced).toBe(0)
    expect(figures?.messages).toBeGreaterThan(0)
  })

  it('shows no overlapping leaders and no stale writes when the leader is killed', () => {
    expect(run({ system, nemesis: 'kill:leader' })).toMatchObject({ overlapMs: 0, staleEffectsUnfenced: 0 })
  })

  it.each(Object.keys(defects))('violates a guarantee with the defect %s', (defect) => {
    const first = FIRST_SEEDS[`${system} ${defect}`] ?? 1
    const { violations } = runSeeds({ system, defect, first, count: DEFECT_SEEDS - first + 1 })
    expect(violations[0]?.name).toMatch(/leader|two-values|token|lease/)
  })
})

it('an election run with fewer clients than nodes is refused', () => {
  expect(() => run({ system: 'bully', concurrency: '4' })).toThrow('needs 5 clients')
})

it.each(['bully', 'ring'])('%s has two leaders for most of a partition', (system) => {
  expect(run({ system, nemesis: 'halves' })?.overlapMs).toBeGreaterThan(3_000)
})

it.each(['multi-paxos', 'zab'])('a commit in %s returns the values at the preceding log positions', (system) => {
  const { history } = simulate(scenarioFromOptions({ system, nemesis: 'none', time: '3s' }, 1))
  expect(answersOf<Commit>(history, 'commit')[2]?.value).toMatchObject({ position: 3, preceding: [1, 2] })
})
