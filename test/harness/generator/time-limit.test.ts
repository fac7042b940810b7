import { describe, expect, it } from 'vitest'
import { limit, once } from '../../../harness/generator/limit.ts'
import { sequence } from '../../../harness/generator/sequence.ts'
import { sleep } from '../../../harness/generator/sleep.ts'
import { timeLimit } from '../../../harness/generator/time-limit.ts'
import { counting, nothing, waiting } from '../../support/generators.ts'
import { schedule, simulate } from '../../support/simulate-generator.ts'

describe('timeLimit', () => {
  it('starts operations before the deadline, but none exactly at the deadline', () => {
    const simulated = simulate(timeLimit(30, counting('a')), { workers: [0], startNs: 100 })
    expect(schedule(simulated)).toEqual(['100 0 a 1', '110 0 a 2', '120 0 a 3'])
    expect(simulated.endNs).toBe(130)
  })

  it('ends a generator that stays pending, unlike the time-limit of Jepsen', () => {
    expect(simulate(timeLimit(30, waiting), { workers: [0], startNs: 5 }).endNs).toBe(35)
    expect(simulate(timeLimit(30, sleep(1000)), { workers: [0] }).endNs).toBe(30)
  })

  it('wakes up at the deadline while every worker is busy', () => {
    const simulated = simulate(timeLimit(30, counting('a')), { workers: [0], latencyNs: () => 500 })
    expect(simulated.endNs).toBe(30)
    expect(simulated.operations).toHaveLength(1)
  })

  it('does not delay an earlier wake-up of its inner generator', () => {
    const simulated = simulate(timeLimit(30, sequence(sleep(20), once(counting('a')))), { workers: [0] })
    expect(schedule(simulated)).toEqual(['20 0 a 1'])
  })

  it('ends early if its inner generator is done', () => {
    expect(simulate(timeLimit(1000, limit(2, counting('a'))), { workers: [0] }).endNs).toBe(10)
    expect(simulate(timeLimit(1000, nothing), { workers: [0] }).endNs).toBe(0)
  })

  it('measures the time from its own start inside a sequence', () => {
    const simulated = simulate(sequence(timeLimit(15, counting('a')), timeLimit(16, counting('b'))), { workers: [0] })
    expect(schedule(simulated)).toEqual(['0 0 a 1', '10 0 a 2', '20 0 b 1', '30 0 b 2'])
  })
})
