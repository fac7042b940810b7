import { describe, expect, it } from 'vitest'
import { type Ending, type ScheduleOptions, Scheduler, type Turn } from '../../../harness/suite/scheduler.ts'
import { UNSHARDED } from '../../../harness/suite/shard.ts'

type Cell = { readonly seeds?: readonly number[]; readonly ms: number; readonly ending?: (turn: Turn) => Ending }

/**
 * Runs a suite's scheduler to its end, and returns the seeds that it ran for each cell, which is one configuration of
 * the suite.
 */
function attempted(cells: readonly Cell[], options: Partial<ScheduleOptions> = {}): readonly number[][] {
  const usual = { shard: UNSHARDED, budgetMs: undefined, retries: 2, firstSeed: 100 }
  const scheduler = new Scheduler(
    cells.map((cell) => ({ ...cell, leastMs: cell.ms / 2 })),
    { ...usual, ...options },
  )
  const seeds = cells.map((): number[] => [])
  let nowMs = 0
  for (let turn = scheduler.next(0); turn !== undefined; turn = scheduler.next(nowMs)) {
    const { ms, ending } = cells[turn.cell] as Cell
    nowMs = turn.startMs + ms
    seeds[turn.cell]?.push(turn.seed)
    scheduler.finish(turn, ending?.(turn) ?? 'verdict', nowMs)
  }
  return seeds
}

describe('the scheduler', () => {
  it('gives slow and fast cells the same time', () => {
    expect(attempted([{ ms: 100 }, { ms: 10 }], { budgetMs: 2001 }).map(({ length }) => length)).toEqual([10, 100])
  })

  it('runs each given seed once, before any extra drawn seeds', () => {
    expect(attempted([{ ms: 10 }, { ms: 100, seeds: [1, 2, 3] }], { budgetMs: 321 })).toEqual([
      [100, 101],
      [1, 2, 3],
    ])
    expect(attempted([{ ms: 1, seeds: [1] }], { budgetMs: 1000 })).toEqual([[1]])
  })

  it('starts no run that would exceed the budget, and gives each cell one run before any gets a second', () => {
    const cell = { ms: 100, seeds: [1, 2] }
    expect(attempted([cell, cell, { ms: 900 }], { budgetMs: 380 })).toEqual([[1, 2], [1], []])
  })

  it('draws only one seed for a cell if there is no budget, and runs it in one shard', () => {
    const shares = [1, 2].map((index) =>
      attempted([{ ms: 1, seeds: [1, 2, 3] }, { ms: 1 }], { shard: { index, total: 2 } }),
    )
    expect(shares).toEqual([
      [[1, 3], []],
      [[2], [101]],
    ])
  })

  it.each<[string, (turn: Turn) => Ending, number[]]>([
    [
      'transient environment errors',
      ({ errors }) => (errors === 0 ? 'environment error' : 'verdict'),
      [1, 1, 2, 2, 3, 3],
    ],
    ['environment errors at one seed', ({ seed }) => (seed === 1 ? 'environment error' : 'verdict'), [1, 1, 1, 2, 3]],
    ['environment errors at every seed', () => 'environment error', [1, 1, 1, 2]],
    ['errors of a plugin', () => 'other error', [1, 2, 3]],
  ])('retries the right seeds after %s', (_, ending, seeds) => {
    expect(
      attempted([
        { ms: 1, seeds: [1, 2, 3], ending },
        { ms: 1, seeds: [9] },
      ]),
    ).toEqual([seeds, [9]])
  })

  it('retries only within the budget', () => {
    expect(attempted([{ ms: 1, seeds: [1], ending: () => 'environment error' }], { budgetMs: 3000 })).toEqual([[1, 1]])
  })
})
