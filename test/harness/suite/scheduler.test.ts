import { describe, expect, it } from 'vitest'
import { type ScheduleOptions, Scheduler, type SuiteTurn, type TurnResult } from '../../../harness/suite/scheduler.ts'
import { ranked, UNSHARDED } from '../../../harness/suite/shard.ts'

type Cell = {
  readonly seeds?: readonly number[]
  readonly ms: number
  readonly ending?: (turn: SuiteTurn) => TurnResult
}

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

  it.each<[string, (turn: SuiteTurn) => TurnResult, number[]]>([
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

  it('continues a lost execution with new seeds, and with the cell that has had less time', () => {
    const options = { shard: UNSHARDED, budgetMs: 60_000, retries: 0, firstSeed: 1, jobs: 2 }
    const scheduler = new Scheduler([{ leastMs: 5_000 }, { leastMs: 5_000 }], options)
    scheduler.skip([0, 0, 1].map((cell, i) => ({ cell, seed: (i % 2) + 1, seconds: 1 })))
    expect([scheduler.next(0), scheduler.next(0)]).toMatchObject([
      { cell: 1, seed: 2 },
      { cell: 0, seed: 3 },
    ])
  })

  it('retries only within the budget', () => {
    expect(attempted([{ ms: 1, seeds: [1], ending: () => 'environment error' }], { budgetMs: 3000 })).toEqual([[1, 1]])
  })
})

const upTo = (length) => Array.from({ length }, (_, i) => i + 1)
const sum = (numbers) => numbers.reduce((a, b) => a + b)
const inShards = (total, cells, options) =>
  upTo(total).map((index) => attempted(cells, { ...options, shard: { index, total } }))

describe('shards', () => {
  it.each([
    [100, 20, [44, 45]],
    [100, 1, [2, 3]],
    [20, 20, [8, 9]],
    [15, 3, [1]],
  ])('give 45 cells about equally many runs, if %i have time for %i runs each', (total, runs, counts) => {
    const cells = upTo(45).map(() => ({ ms: 60 }))
    const shares = inShards(total, cells, { budgetMs: 60 * runs + 1 })
    expect(new Set(cells.map((_, i) => sum(shares.map((share) => share[i].length))))).toEqual(new Set(counts))
  })

  it('get about equal work if the system varies fastest, even without a guess of the costs', () => {
    const cells = upTo(6).flatMap(() =>
      [1, 35, 60, 180].map((ms) => ({ ms, seeds: [1, 2], options: { system: `s${ms}` } })),
    )
    const times = inShards(8, ranked(cells)).map((share) => sum(share.map(({ length }, i) => length * cells[i].ms)))
    expect([Math.max(...times), sum(times) / 8]).toEqual([491, 414])
  })
})

describe('three jobs', () => {
  const schedulerOf = (...cells) =>
    new Scheduler(
      cells.map((cell) => ({ leastMs: 0, ...cell })),
      { shard: UNSHARDED, retries: 1, firstSeed: 1, jobs: 3 },
    )
  /** Starts all runs that may start, ends them a minute later, and returns their cells. */
  function round(scheduler, minute, ending = 'verdict') {
    const turns = upTo(9).flatMap(() => scheduler.next(minute * 60_000) ?? [])
    for (const turn of turns) scheduler.finish(turn, ending, (minute + 1) * 60_000)
    return turns.map(({ cell }) => cell)
  }

  it('make three runs at once, but none beside a cell that runs alone', () => {
    const scheduler = schedulerOf({ seeds: upTo(3) }, { seeds: upTo(2) }, { seeds: upTo(2), runsAlone: true })
    expect(upTo(5).map((minute) => round(scheduler, minute))).toEqual([[0, 1, 0], [1, 0], [2], [2], []])
  })

  it('retry all runs that one error of the environment has ended', () => {
    const scheduler = schedulerOf({ seeds: upTo(4) })
    expect(round(scheduler, 0, 'environment error')).toHaveLength(3)
    expect(round(scheduler, 1)).toHaveLength(3)
  })
})
