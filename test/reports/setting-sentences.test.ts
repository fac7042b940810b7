import { expect, it } from 'vitest'
import { settingSentences } from '../../reports/diagnosis/setting-sentences.ts'

it('a guarantee that a setting gives up explains a violation only in the workload that tests it', () => {
  const tested = { system: 'rabbitmq', settings: { metadata: 'khepri' } }
  expect(settingSentences({ ...tested, workload: 'pubsub' })).toEqual([expect.stringContaining('routed by a binding')])
  expect(settingSentences({ ...tested, workload: 'queue' })).toEqual([])
  expect(settingSentences(tested)).toEqual([])
})
