import { describe, expect, it } from 'vitest'
import { limit } from '../../../harness/generator/limit.ts'
import { processLimit } from '../../../harness/generator/process-limit.ts'
import { clients } from '../../../harness/generator/route.ts'
import { sequence } from '../../../harness/generator/sequence.ts'
import { clientWorkers, counting, listening, workersAndNemesis } from '../../support/generators.ts'
import { imperfect, perfectInfo } from '../../support/outcomes.ts'
import { schedule, simulate } from '../../support/simulate-generator.ts'

describe('processLimit', () => {
  it('ends when unknown outcomes have used up the processes', () => {
    const simulated = simulate(processLimit(5, counting('a')), { workers: clientWorkers(2), outcome: imperfect() })
    const unknown = simulated.operations.filter(({ type }) => type === 'info')
    expect(2 + unknown.length).toBe(6)
    expect(schedule(simulated)).toHaveLength(11)
  })

  it('never lets more than the given number of processes act', () => {
    const simulated = simulate(processLimit(4, counting('a')), { workers: clientWorkers(3), outcome: perfectInfo })
    // Three processes start, and each `info` outcome replaces one by a new process. So the fourth process may act, but
    // the fifth may not.
    expect(schedule(simulated)).toEqual(['0 2 a 1', '0 1 a 2', '0 0 a 3', '10 2 a 4'])
  })

  it('counts only client processes, and ignores unknown outcomes from before its start', () => {
    const later = sequence(limit(3, counting('a')), processLimit(2, limit(9, counting('b'))))
    const simulated = simulate(clients(later), {
      workers: workersAndNemesis(1),
      outcome: ({ f, value }) => ({ type: f === 'a' ? 'info' : 'ok', value }),
    })
    expect(simulated.operations.filter(({ f }) => f === 'b')).toHaveLength(9)
  })

  it('is done immediately if there are more clients than the limit, and passes events to its inner generator', () => {
    expect(simulate(processLimit(2, counting('a')), { workers: clientWorkers(3) }).operations).toEqual([])
    const simulated = simulate(processLimit(1, limit(3, listening('a'))), { workers: [0] })
    expect(simulated.operations.map(({ value }) => value)).toEqual([0, 1, 2])
  })
})
