import { describe, expect, it } from 'vitest'
import type { Settings } from '../../../harness/contracts/options.ts'
import { schemaProblem } from '../../../harness/core/history/op-schema.ts'
import type { Statement } from '../../../harness/core/isolation.ts'
import { Random } from '../../../harness/core/random.ts'
import { limit } from '../../../harness/generator/limit.ts'
import { phases } from '../../../harness/generator/phases.ts'
import { workloadNamed } from '../../../harness/workloads/index.ts'
import { isWrite } from '../../../systems/statement-values.ts'
import { simulate } from '../../support/simulate-generator.ts'

const COUNT = 500

function runWorkload(name: string, settings: Settings = {}, seed = 1) {
  const workload = workloadNamed(name)
  const context = { random: Random.stream(seed, 'workload'), concurrency: 3, settings }
  const both = phases(limit(COUNT, workload.generator(context)), workload.finalGenerator(context))
  const all = simulate(both, { workers: [0, 1, 2] }).operations.map(({ value }) => value as readonly Statement[])
  return { main: all.slice(0, COUNT), final: all.slice(COUNT) }
}

const keysOf = (statements: readonly Statement[]) => statements.map(([, key]) => key)

describe.each(['append', 'rw-register', 'bank', 'long-fork'])('the workload %s', (name) => {
  const { main, final } = runWorkload(name)

  it('draws the same transactions for the same seed, and different ones for another seed', () => {
    expect(runWorkload(name).main).toEqual(main)
    expect(runWorkload(name, {}, 2).main).not.toEqual(main)
  })

  it('matches its schema, which rejects a number given as a string', () => {
    const { schema } = workloadNamed(name)
    expect([...main, ...final].flatMap((value) => schemaProblem(schema, 'transaction', 'invoke', value) ?? [])).toEqual(
      [],
    )
    expect(schemaProblem(schema, 'transaction', 'ok', [['r', 1, '5']])).toBeDefined()
  })

  it('ends with reads of all keys', () => {
    expect(final.flat().filter(isWrite)).toEqual([])
    expect(keysOf(final.flat())).toEqual(expect.arrayContaining(keysOf(main.flat())))
  })
})

describe.each(['append', 'rw-register'])('the settings of %s', (name) => {
  it('limit the number of statements in a transaction', () => {
    expect(new Set(runWorkload(name, { statements: '3' }).main.map(({ length }) => length))).toEqual(new Set([1, 2, 3]))
  })

  it('limit the number of writes to a key, each of which has a different value', () => {
    const writes = runWorkload(name, { 'writes-per-key': '4' }).main.flat().filter(isWrite)
    expect(new Set(writes.map(String)).size).toBe(writes.length)
    expect(new Set(writes.map(([, , value]) => value))).toEqual(new Set([1, 2, 3, 4]))
  })

  it.each([
    ['uniform', 0.1],
    ['hot', 0.5],
  ])('with key-choice %s give the first key a share of %d', (choice, share) => {
    const keys = keysOf(runWorkload(name, { 'key-choice': choice, 'writes-per-key': '256' }).main.flat()).slice(0, 800)
    expect(keys.filter((key) => key === 0).length / keys.length).toBeCloseTo(share, 1)
  })
})

it('bank moves money between two accounts of a group, and periodically switches to a new group', () => {
  const transfers = runWorkload('bank', { keys: '3', transfers: '8' })
    .main.map((each) => each.filter(isWrite))
    .filter(({ length }) => length > 0)
  expect(transfers.length).toBeGreaterThan(COUNT / 3)
  for (const [at, transfer] of transfers.entries()) {
    const group = Math.floor(at / 8)
    expect([...new Set(keysOf(transfer))].map((key) => Math.floor(key / 3))).toEqual([group, group])
    expect(transfer.reduce((sum, [, , amount]) => sum + amount, 0)).toBe(0)
  }
})

it('long-fork writes each key once, and reads the group of the most recently written key', () => {
  let latest = -1
  for (const statements of runWorkload('long-fork', { keys: '2' }).main) {
    const first = latest - (latest % 2)
    expect(keysOf(statements)).toEqual(statements.some(isWrite) ? [++latest] : [first, first + 1])
  }
})

it.each([
  ['read every key if only one node serves', 2, true],
  ['end if no node serves', undefined, false],
])('the final reads of transactions %s', (_, leader, isRead) => {
  const workload = workloadNamed('append')
  const context = { random: Random.stream(1, 'workload'), concurrency: 3, mayRefuse: true }
  const outcome = ({ worker, value }, n) => ({ type: n < COUNT || worker === leader ? 'ok' : 'fail', value })
  const both = phases(limit(COUNT, workload.generator(context)), workload.finalGenerator(context))
  const { operations } = simulate(both, { workers: [0, 1, 2], outcome })
  const keysIn = (ops) => new Set(ops.filter(({ type }) => type === 'ok').flatMap(({ value }) => keysOf(value)))
  expect(keysIn(operations.slice(0, COUNT)).isSubsetOf(keysIn(operations.slice(COUNT)))).toBe(isRead)
})
