/** Tests the name `any-loss` outside a suite's `known`, which known.test.ts covers. */
import { expect, it } from 'vitest'
import { searchBranch } from '../../../harness/suite/bisect-subject.ts'
import { comparedWith } from '../../../reports/form-attempts.ts'

it('a bisection for any-loss counts a lost message, but not a stale read', async () => {
  const failing = (kind) => ({
    firstSeed: 1,
    run: async () => ({ verdict: 'invalid', kinds: [kind], failure: { kind, cause: '' } }),
  })
  const runners = new Map([
    ['1.0.0', failing('lost-message')],
    ['1.0.1', failing('stale-read')],
  ])
  const options = { certainty: { confidence: 0.5, rate: 1, maxAttempts: 2 }, out: '.', anomaly: 'any-loss' }
  const { failures, obstacles } = await searchBranch({ name: 'test', runners }, '1.0', [...runners.keys()], options, {})
  expect([Object.keys(failures), Object.keys(obstacles)]).toEqual([['1.0.0'], ['1.0.1']])
})

it('a directed scenario meets any-loss without listing it among its anomalies', () => {
  const facts = [
    { name: 'restarted', kind: 'reached', status: 'proved' },
    { name: 'write-survives-restart', kind: 'held', status: 'refuted', symptom: 'missing' },
  ]
  const shown = { record: { facts, results: [] } }
  const forms = [{ plan: {}, shown, results: [{ verdict: 'invalid', kinds: ['write-survives-restart', 'any-loss'] }] }]
  expect(comparedWith({ verdict: 'invalid', anomaly: 'any-loss' }, forms)).toEqual({
    isMet: true,
    sentence: 'Expected invalid:any-loss, and the verdict is invalid (write-survives-restart).',
  })
})
