import { expect, it } from 'vitest'
import type { WorkloadContext } from '../../../harness/contracts/workload.ts'
import { Random } from '../../../harness/core/random.ts'
import { limit } from '../../../harness/generator/limit.ts'
import { append } from '../../../harness/workloads/transactions/random-statements.ts'
import { clientWorkers } from '../../support/generators.ts'
import { simulate } from '../../support/simulate-generator.ts'

/** Generates 200 transactions for three workers. The first transaction completes only after all the others. */
function drawn(context: Partial<WorkloadContext>) {
  const generator = limit(200, append.generator({ random: Random.stream(1, 'test'), concurrency: 3, ...context }))
  const { operations } = simulate(generator, { workers: clientWorkers(3), latencyNs: (_, n) => (n === 0 ? 1e6 : n) })
  return operations.map((operation) => ({ ...operation, text: String(operation.value) }))
}

it.each([
  ['lost-update', ['r,1,,append,1,1', 'r,1,,append,1,2']],
  ['write-skew', ['r,2,,append,3,1', 'r,3,,append,2,1']],
])('%s begins both transactions of a pair at once', (pattern, second) => {
  const all = drawn({ settings: { pattern } })
  expect(all.slice(2, 4).map(({ text }) => text)).toEqual(second)
  expect(all.filter(({ atNs }, n) => atNs !== all[n ^ 1]?.atNs)).toEqual([])
})

it('long-write-skew keeps one pair of transactions open, among blind writes of unique values', () => {
  const texts = drawn({ settings: { pattern: 'long-write-skew' } }).map(({ text }) => text)
  expect(texts.filter((text) => text.includes('r,'))).toEqual(['r,0,,append,1,1', 'append,0,1,r,1,'])
  expect(new Set(texts).size).toBe(200)
})

it.each([0, 1, 2])('worker %i gets no writes if it is connected to a replica', (reader) => {
  const writers = drawn({ onlyReads: (worker) => worker === reader }).filter(({ text }) => text.includes('append'))
  expect(writers).not.toEqual([])
  expect(writers.map(({ worker }) => worker)).not.toContain(reader)
})
