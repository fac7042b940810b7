import { describe, expect, it } from 'vitest'
import { CHECKERS } from '../../checkers/index.ts'
import { meaningOf } from '../../checkers/meanings.ts'
import { ANOMALY_KINDS } from '../../harness/core/results/anomaly-kinds.ts'

const RANKED = ANOMALY_KINDS.flatMap(({ names }) => names)

describe('the meaning of an anomaly', () => {
  it('is the stored one', () => expect(meaningOf({ name: 'lost-write', meaning: 'stored' })).toBe('stored'))

  it('is known for every ranked name, in a record that stores none', () => {
    expect(RANKED.filter((name) => meaningOf({ name }) === undefined)).toEqual([])
  })

  it('is then that of the checker that found it', () => {
    expect(meaningOf({ name: 'lost-write' }, ['log'])).toContain('poll')
    expect(meaningOf({ name: 'lost-write' }, ['raft-log'])).toContain('majority')
  })

  it('is unknown for other names', () => expect(meaningOf({ name: 'constructor' })).toBeUndefined())
})

it.each(CHECKERS)('$name declares its anomalies, each with a sample and a headline', ({ anomalies }) => {
  expect(anomalies).toBeDefined()
  for (const [name, { samples, headline }] of Object.entries(anomalies ?? {})) {
    expect(samples, name).not.toEqual([])
    if (headline === undefined) expect(RANKED).toContain(name)
  }
})
