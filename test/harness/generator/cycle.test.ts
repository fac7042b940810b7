import { describe, expect, it } from 'vitest'
import { cycle } from '../../../harness/generator/cycle.ts'
import { limit } from '../../../harness/generator/limit.ts'
import { sequence } from '../../../harness/generator/sequence.ts'
import { sleep } from '../../../harness/generator/sleep.ts'
import { counting, listening, nothing } from '../../support/generators.ts'
import { schedule, simulate } from '../../support/simulate-generator.ts'

describe('cycle', () => {
  it('restarts its generator whenever that ends', () => {
    const round = sequence(limit(2, counting('a')), sleep(30))
    expect(schedule(simulate(limit(5, cycle(round)), { workers: [0] }))).toEqual([
      '0 0 a 1',
      '10 0 a 2',
      '40 0 a 1',
      '50 0 a 2',
      '80 0 a 1',
    ])
  })

  it('runs the given number of rounds, each without the state of earlier rounds', () => {
    // Each operation's value is the number of completions that this repetition of the generator has seen. Later
    // repetitions start at 1, because they also see the previous one's last operation complete.
    const { operations } = simulate(cycle(limit(2, listening('a')), 3), { workers: [0] })
    expect(operations.map(({ value }) => value)).toEqual([0, 1, 1, 2, 1, 2])
  })

  it('runs nothing in zero rounds', () => {
    expect(simulate(cycle(limit(2, counting('a')), 0), { workers: [0] }).operations).toEqual([])
  })

  it('ends if a round has no operation', () => {
    expect(simulate(cycle(nothing), { workers: [0] }).operations).toEqual([])
  })
})
