import { describe, expect, it } from 'vitest'
import { CHECKERS } from '../../checkers/index.ts'
import { meaningOf } from '../../checkers/meanings.ts'
import { ANOMALY_KINDS } from '../../harness/core/results/anomaly-kinds.ts'

const RANKED = ANOMALY_KINDS.flatMap(({ names }) => names)

describe('the meaning of an anomaly', () => {
  it('is taken from the record if the record stores one', () =>
    expect(meaningOf({ name: 'lost-write', meaning: 'stored' })).toBe('stored'))

  it('can be looked up for every anomaly name that reports rank, if the record stores none', () => {
    expect(RANKED.filter((name) => meaningOf({ name }) === undefined)).toEqual([])
  })

  it('comes from the checker that found it, if the record stores none', () => {
    expect(meaningOf({ name: 'lost-write' }, ['log'])).toContain('poll')
    expect(meaningOf({ name: 'lost-write' }, ['raft-log'])).toContain('majority')
  })

  it('is undefined for a name that no checker declares', () =>
    expect(meaningOf({ name: 'constructor' })).toBeUndefined())
})

it.each(CHECKERS)('the checker $name declares its anomalies, each with a sample and a headline', ({ anomalies }) => {
  expect(anomalies).toBeDefined()
  for (const [name, { samples, headline }] of Object.entries(anomalies ?? {})) {
    expect(samples, name).not.toEqual([])
    if (headline === undefined) expect(RANKED).toContain(name)
  }
})
