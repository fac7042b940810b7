import { describe, expect, it } from 'vitest'
import { any } from '../../../harness/generator/any.ts'
import { delay } from '../../../harness/generator/delay.ts'
import { eachProcess } from '../../../harness/generator/each-process.ts'
import { limit, once } from '../../../harness/generator/limit.ts'
import { clients } from '../../../harness/generator/route.ts'
import { nemesisGenerator } from '../../../nemesis/schedule/nemesis-generator.ts'
import { clientWorkers, counting, listening, workersAndNemesis } from '../../support/generators.ts'
import { schedule, simulate } from '../../support/simulate-generator.ts'

const KILL = { type: 'kill', target: 'one', parameters: {} } as const

describe('eachProcess', () => {
  /** The second and the fourth operation have an unknown outcome. */
  const outcome = ({ value }: { readonly value: unknown }, n: number) =>
    ({ type: n === 1 || n === 3 ? 'info' : 'ok', value: value as number }) as const

  it('starts a fresh copy for the new process after an unknown outcome', () => {
    const simulated = simulate(eachProcess(limit(3, counting('a'))), { workers: [0], outcome })
    expect(simulated.operations.map(({ value, type }) => `${value} ${type}`)).toEqual([
      '1 ok',
      '2 info',
      '1 ok',
      '2 info',
      '1 ok',
      '2 ok',
      '3 ok',
    ])
  })

  it('is not done while an operation is in progress, because an unknown outcome would start a new process', () => {
    const simulated = simulate(eachProcess(once(counting('a'))), {
      workers: clientWorkers(2),
      latencyNs: (_op, n) => [50, 10, 10][n] ?? 10,
      outcome: ({ value }, n) => ({ type: n === 0 ? 'info' : 'ok', value }),
    })
    expect(schedule(simulated)).toEqual(['0 0 a 1', '0 1 a 1', '50 0 a 1'])
    expect(simulated.endNs).toBe(60)
  })

  it('does not restart after an unknown outcome of an operation from another generator', () => {
    const both = any(eachProcess(limit(2, delay(30, counting('a')))), limit(5, counting('b')))
    const simulated = simulate(both, {
      workers: [0],
      outcome: ({ f, value }) => ({ type: f === 'b' ? 'info' : 'ok', value }),
    })
    expect(simulated.operations.filter(({ f }) => f === 'a')).toHaveLength(2)
  })

  it('does not restart for the nemesis, whose operations always end as info', () => {
    const faults = nemesisGenerator([{ id: 7, atNs: 20, durationNs: 30, fault: KILL }])
    const outcome = () => ({ type: 'info', value: null }) as const
    expect(schedule(simulate(eachProcess(faults), { workers: ['nemesis'], outcome }))).toEqual([
      '20 nemesis apply 7',
      '50 nemesis heal 7',
    ])
  })

  it('uses only the workers of its context, and passes every event to every copy', () => {
    const { operations } = simulate(clients(eachProcess(limit(2, listening('a')))), { workers: workersAndNemesis(2) })
    expect(operations.map(({ worker, value }) => `${worker} ${value}`)).toEqual(['0 0', '1 0', '0 1', '1 2'])
  })
})
