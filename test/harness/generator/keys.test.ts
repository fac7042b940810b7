import { describe, expect, it } from 'vitest'
import { concurrentKeys } from '../../../harness/generator/concurrent-keys.ts'
import { delay } from '../../../harness/generator/delay.ts'
import type { Keys } from '../../../harness/generator/keys.ts'
import { limit } from '../../../harness/generator/limit.ts'
import { clients } from '../../../harness/generator/route.ts'
import { sequence } from '../../../harness/generator/sequence.ts'
import { sequentialKeys } from '../../../harness/generator/sequential-keys.ts'
import { sleep } from '../../../harness/generator/sleep.ts'
import { clientWorkers, counting, listening, nothing, workersAndNemesis } from '../../support/generators.ts'
import { schedule, simulate } from '../../support/simulate-generator.ts'

const keys = (count: number, generatorFor: Keys['generatorFor']): Keys => ({
  keyAt: (n) => (n < count ? `k${n}` : undefined),
  generatorFor,
})

describe('sequentialKeys', () => {
  it('adds a key to every operation, and works on one key after another', () => {
    const simulated = simulate(sequentialKeys(keys(3, () => limit(2, counting('a')))), { workers: [0] })
    expect(schedule(simulated)).toEqual([
      '0 0 a k0 1',
      '10 0 a k0 2',
      '20 0 a k1 1',
      '30 0 a k1 2',
      '40 0 a k2 1',
      '50 0 a k2 2',
    ])
  })

  it('passes the generator of a key only the events of that key', () => {
    const simulated = simulate(sequentialKeys(keys(2, () => limit(2, listening('a')))), {
      workers: clientWorkers(2),
      latencyNs: (_op, n) => [10, 30, 15, 10][n] ?? 10,
    })
    // The second operation of k0 completes while k1 is active, and the generator of k1 does not receive that event.
    expect(schedule(simulated)).toEqual(['0 1 a k0 0', '0 0 a k0 0', '10 1 a k1 0', '25 1 a k1 1'])
  })

  it('skips keys without operations, and throws if an endless sequence of keys has none', () => {
    const second = keys(3, (key) => (key === 'k1' ? limit(1, counting('a')) : nothing))
    expect(schedule(simulate(sequentialKeys(second), { workers: [0] }))).toEqual(['0 0 a k1 1'])
    const endless = sequentialKeys(keys(Number.POSITIVE_INFINITY, () => nothing))
    expect(() => simulate(endless, { workers: [0] })).toThrow(
      expect.objectContaining({ code: 'KEYS_WITHOUT_OPERATIONS' }),
    )
  })
})

describe('concurrentKeys', () => {
  it('lets each group of workers use one key at a time, and take the next key when that one is done', () => {
    const generator = concurrentKeys(
      2,
      keys(4, (key) => limit(key === 'k0' ? 6 : 2, counting('a'))),
    )
    const simulated = simulate(clients(generator), { workers: workersAndNemesis(4) })
    const groups = new Map(simulated.operations.map(({ key, worker }) => [key, Number(worker) < 2 ? 'left' : 'right']))
    expect(Object.fromEntries(groups)).toEqual({ k0: 'left', k1: 'right', k2: 'right', k3: 'right' })
    expect(simulated.operations.map(({ atNs, key, value }) => `${atNs} ${key} ${value}`)).toEqual([
      '0 k0 1',
      '0 k1 1',
      '0 k0 2',
      '0 k1 2',
      '10 k0 3',
      '10 k2 1',
      '10 k0 4',
      '10 k2 2',
      '20 k0 5',
      '20 k3 1',
      '20 k0 6',
      '20 k3 2',
    ])
  })

  it('lets the groups take turns if the rate is too low to keep all of them busy', () => {
    const generator = delay(
      100,
      concurrentKeys(
        1,
        keys(3, () => limit(3, counting('a'))),
      ),
    )
    const { operations } = simulate(generator, { workers: clientWorkers(3) })
    expect(operations.map(({ key }) => key)).toEqual(['k0', 'k1', 'k2', 'k0', 'k1', 'k2', 'k0', 'k1', 'k2'])
  })

  it('wakes up for the first group that has something to do', () => {
    const later = keys(2, (key) => sequence(sleep(key === 'k0' ? 70 : 40), limit(1, counting('a'))))
    const simulated = simulate(concurrentKeys(1, later), { workers: clientWorkers(2) })
    expect(schedule(simulated)).toEqual(['40 1 a k1 1', '70 0 a k0 1'])
  })

  it('passes the generator of a key only the events of that key', () => {
    const simulated = simulate(
      concurrentKeys(
        1,
        keys(3, () => limit(2, listening('a'))),
      ),
      { workers: clientWorkers(2) },
    )
    expect(schedule(simulated)).toEqual([
      '0 0 a k0 0',
      '0 1 a k1 0',
      '10 0 a k0 1',
      '10 1 a k1 1',
      '20 0 a k2 0',
      '30 0 a k2 1',
    ])
  })

  it('throws if the number of clients is not a multiple of the group size', () => {
    for (const size of [2, 4]) {
      expect(() =>
        simulate(
          concurrentKeys(
            size,
            keys(1, () => nothing),
          ),
          { workers: workersAndNemesis(3) },
        ),
      ).toThrow(expect.objectContaining({ code: 'GROUPS_UNEVEN' }))
    }
  })
})
