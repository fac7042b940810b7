import { describe, expect, it } from 'vitest'
import type { OpRequest } from '../../../harness/contracts/generator.ts'
import { schemaProblem } from '../../../harness/core/history/op-schema.ts'
import type { Json } from '../../../harness/core/json.ts'
import { Random } from '../../../harness/core/random.ts'
import { limit } from '../../../harness/generator/limit.ts'
import { phases } from '../../../harness/generator/phases.ts'
import { log } from '../../../harness/workloads/log.ts'
import { type Outcome, simulate } from '../../support/simulate-generator.ts'

const CONTEXT = { random: Random.stream(1, 'workload'), concurrency: 3 }

const LONG = simulate(limit(5_000, log.generator(CONTEXT)), { workers: [0, 1, 2] }).operations

describe('the log workload', () => {
  it('sends every integer once, in order, to two logs', () => {
    const sends = LONG.filter(({ f }) => f === 'send')
    expect(sends.map(({ value }) => value)).toEqual(Array.from({ length: sends.length }, (_, i) => i + 1))
    expect(new Set(sends.map(({ key }) => key))).toEqual(new Set(['k0', 'k1']))
  })

  it('polls in one of five operations, and rarely seeks to the beginning or crashes', () => {
    const share = (value: string) => LONG.filter((op) => op.value === value).length / LONG.length
    expect(share('next')).toBeCloseTo(0.2, 1)
    expect(share('beginning')).toBeGreaterThan(0.01)
    expect(share('after-crash')).toBeGreaterThan(0.005)
  })

  it('lets only one client poll once the logs are long, and that client does not seek', () => {
    const { operations } = simulate(limit(42_000, log.generator(CONTEXT)), { workers: [0, 1, 2] })
    const late = operations.slice(operations.findIndex(({ value }) => value === 30_000))
    const polls = late.filter(({ f }) => f === 'poll').map(({ worker, value }) => `${worker} ${value}`)
    expect(new Set(polls)).toEqual(new Set(['0 next']))
  })

  it('requests only operations that match its schema', () => {
    for (const { f, value } of LONG) expect(schemaProblem(log.schema, f, 'invoke', value)).toBeUndefined()
  })
})

/** A fake server with a log of `records` records. Each poll advances the worker's position by `gives` records. */
function server(records: number, gives = 2) {
  const positions = new Map<string, number>()
  return ({ worker, f, value, key = '' }: OpRequest): Outcome => {
    if (f === 'send') return { type: 'ok', value: [records - 1, value] }
    const name = `${worker} ${key}`
    const from = value === 'next' ? (positions.get(name) ?? 0) : 0
    const next = Math.min(records, from + gives)
    positions.set(name, next)
    return { type: 'ok', value: { from, next, records: [] as Json[] } }
  }
}

describe('the final polls', () => {
  const finalOf = (outcome: (op: OpRequest) => Outcome) =>
    simulate(phases(limit(1, log.generator(CONTEXT)), log.finalGenerator(CONTEXT)), { workers: [0, 1], outcome })
      .operations.slice(1)
      .map(({ worker, value, key }) => `${worker} ${key} ${value}`)

  it('make every worker read every used log from the beginning to the highest reported offset', () => {
    const simulated = finalOf(server(5))
    const [, log = ''] = simulated[0]?.split(' ') ?? []
    const ofOne = (worker: number) => simulated.filter((line) => line.startsWith(String(worker)))
    for (const worker of [0, 1])
      expect(ofOne(worker)).toEqual([`${worker} ${log} beginning`, `${worker} ${log} next`, `${worker} ${log} next`])
  })

  it('continue until they find the records acknowledged without an offset, and give up if one never appears', () => {
    const pages = [[[0, 8]], [[1, 1]], []]
    const lines = (wanted: number) => {
      let poll = 0
      return finalOf(({ f, value }) => {
        if (f === 'send') return { type: 'ok', value: [null, wanted] }
        poll = value === 'beginning' ? 0 : poll + 1
        const records = pages[Math.min(poll, 2)] as Json[]
        return { type: 'ok', value: { from: Math.min(poll, 2), next: Math.min(poll + 1, 2), records } }
      })
    }
    const one = (simulated: readonly string[]) =>
      simulated.filter((line) => line.startsWith('0 ')).map((line) => line.slice(5))
    expect(one(lines(1))).toEqual(['beginning', 'next'])
    expect(one(lines(7))).toHaveLength(22)
  })

  it('give up if the end of the log is never reached', () => {
    const short = server(3)
    const simulated = finalOf((op) => (op.f === 'send' ? { type: 'ok', value: [9, op.value] } : short(op)))
    expect(simulated.length).toBeGreaterThan(10)
    expect(simulated.length).toBeLessThan(60)
  })

  it('read a log whose only send has an unknown outcome, until one poll is answered', () => {
    const failed = new Set()
    const simulated = finalOf((op) => {
      if (op.f === 'send') return { type: 'info', value: op.value }
      return failed.has(op.worker) ? server(0)(op) : failed.add(op.worker) && { type: 'fail', value: op.value }
    })
    expect(simulated.map((line) => line.replace(/ k\d/, '')).sort()).toEqual(
      ['0', '0', '1', '1'].map((worker) => `${worker} beginning`),
    )
  })

  it('give up if every poll fails', () => {
    const simulated = finalOf((op) =>
      op.f === 'send' ? { type: 'ok', value: [9, op.value] } : { type: 'fail', value: op.value },
    )
    expect(simulated).toHaveLength(40)
  })
})
