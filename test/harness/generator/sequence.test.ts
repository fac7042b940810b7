import { describe, expect, it } from 'vitest'
import { limit, once } from '../../../harness/generator/limit.ts'
import { sequence } from '../../../harness/generator/sequence.ts'
import { sleep } from '../../../harness/generator/sleep.ts'
import { clientWorkers, counting, listening, nothing } from '../../support/generators.ts'
import { schedule, simulate } from '../../support/simulate-generator.ts'

describe('sequence', () => {
  it('begins the next part when the previous one is done, even if its operations are still in progress', () => {
    const simulated = simulate(sequence(limit(2, counting('a')), limit(2, counting('b'))), {
      workers: clientWorkers(3),
    })
    expect(schedule(simulated).map((line) => line.replace(/ \d /, ' '))).toEqual(['0 a 1', '0 a 2', '0 b 1', '10 b 2'])
  })

  it('skips empty parts, and is done when all parts are done', () => {
    const simulated = simulate(sequence(nothing, once(counting('a')), nothing, once(counting('b')), nothing), {
      workers: [0],
    })
    expect(schedule(simulated)).toEqual(['0 0 a 1', '10 0 b 1'])
    expect(simulate(sequence(), { workers: [0] }).operations).toEqual([])
  })

  it('starts the timer of a sleep only when that part is reached', () => {
    const simulated = simulate(sequence(sleep(100), once(counting('a')), sleep(50), once(counting('b'))), {
      workers: [0],
    })
    expect(schedule(simulated)).toEqual(['100 0 a 1', '150 0 b 1'])
  })

  it('passes earlier events to a part that has not started yet', () => {
    const simulated = simulate(sequence(limit(3, counting('a')), once(listening('b'))), { workers: [0] })
    expect(schedule(simulated).at(-1)).toBe('30 0 b 3')
  })
})
