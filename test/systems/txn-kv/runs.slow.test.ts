import { describe, expect, it } from 'vitest'
import type { Settings } from '../../../harness/contracts/options.ts'
import type { Scenario } from '../../../harness/core/scenario.ts'
import { txnKv } from '../../../systems/txn-kv/system.ts'
import { transactionRun } from '../../support/sample-transactions.ts'

function run(workload: string, given: Settings, more: Partial<Scenario> = {}) {
  const { record } = transactionRun(workload, given, more)
  const { anomalies = [], allowed = [] } = record.results.find(({ checker }) => checker === 'isolation') ?? {}
  return { verdict: record.verdict, found: anomalies.map(({ name }) => name), allowed: allowed.map(({ name }) => name) }
}

const PLANTED = [
  ['dirty-write', 'append', 'write-cycle'],
  ['dirty-read', 'append', 'aborted-read'],
  ['intermediate-read', 'rw-register', 'intermediate-read'],
  ['lost-update', 'rw-register', 'lost-update'],
  ['stale-snapshot', 'append', 'stale-read'],
  ['write-skew', 'append', 'write-skew'],
  ['fractured-read', 'bank', 'fractured-read'],
  ['long-fork', 'long-fork', 'long-fork'],
] as const

describe('the deliberate bugs of txn-kv', () => {
  it('all have a test', () => {
    expect(PLANTED.map(([bug]) => bug)).toEqual(txnKv.bugs)
  })

  it.each(PLANTED)('include %s, which the workload %s detects as %s', (bug, workload, anomaly) => {
    expect(run(workload, { bug })).toMatchObject({ verdict: 'invalid', found: [anomaly] })
  })
})

describe('txn-kv without a bug', () => {
  describe.each(['read-committed', 'snapshot-isolation', 'serializable'])('at %s', (isolation) => {
    it.each([
      ['append', 'power'],
      ['rw-register', 'disk'],
      ['bank', 'kill'],
      ['long-fork', 'pause'],
    ])(
      'is valid under the workload %s with bad links, partitions and the fault %s on the primary',
      (workload, family) => {
        const nemeses = [{ family, target: 'leader' as const }, { family: 'packet' }, { family: 'partition' }]
        expect(run(workload, { isolation }, { nemeses, rate: 200, timeMs: 20_000 }).verdict).toBe('valid')
      },
    )
  })

  it.each([
    ['read-committed', 'bank', 'wrong-total'],
    ['snapshot-isolation', 'append', 'write-skew'],
  ])(
    'at %s shows under the workload %s the anomaly %s, which only a stronger check forbids',
    (isolation, workload, anomaly) => {
      expect(run(workload, { isolation })).toEqual({ verdict: 'valid', found: [], allowed: [anomaly] })
      expect(run(workload, { isolation, check: 'serializable' })).toMatchObject({
        verdict: 'invalid',
        found: [anomaly],
      })
    },
  )
})
