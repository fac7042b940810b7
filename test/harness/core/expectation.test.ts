import { expect, it } from 'vitest'
import { fact, proved, refuted } from '../../../checkers/raft/facts/sentences.ts'
import { kindsOf } from '../../../harness/core/results/expectation.ts'

it('counts a refuted fact as a failure only if the scenario reached its situation', () => {
  const anomalies = [{ name: 'stale-read', sentence: '', ops: [] }]
  const results = [{ checker: 'linearizability', verdict: 'invalid', anomalies, stats: {} }] as const
  const kinds = (situation: typeof proved) =>
    kindsOf({
      results,
      facts: [fact('reached', 'leader-killed', situation('')), fact('held', 'write-survives', refuted(''))],
    })
  expect(kinds(proved)).toEqual(['write-survives', 'stale-read'])
  expect(kinds(refuted)).toEqual(['stale-read'])
})
