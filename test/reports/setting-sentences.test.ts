import { expect, it } from 'vitest'
import { settingSentences } from '../../reports/diagnosis/setting-sentences.ts'

it('a guarantee that a setting gives up explains a violation only in the workload that tests it', () => {
  const tested = { system: 'rabbitmq', settings: { metadata: 'khepri' } }
  expect(settingSentences({ ...tested, workload: 'pubsub' })).toEqual([expect.stringContaining('routed by a binding')])
  expect(settingSentences({ ...tested, workload: 'queue' })).toEqual([])
  expect(settingSentences(tested)).toEqual([])
})

it("a stream's lack of a promise under power loss explains only a record that was lost when the power failed", () => {
  const tested = { system: 'rabbitmq', settings: { 'queue-type': 'stream', confirms: 'on' }, workload: 'log' }
  const offered = (anomaly, fault) => settingSentences(tested, { anomaly, faults: [fault], onAllNodes: [fault] })
  expect(offered('lost-write', 'power')).toEqual([expect.stringContaining('loses power')])
  expect([offered('lost-write', 'kill'), offered('duplicate', 'power'), settingSentences(tested)]).toEqual([[], [], []])
})

it('names fencing=off for a write of a deposed leader, and not for a lease that ended early', () => {
  const tested = { system: 'etcd', workload: 'leadership', settings: { fencing: 'off' } }
  const saysFencing = (anomaly) =>
    settingSentences(tested, { anomaly, faults: ['pause'] })
      .join()
      .includes('fencing=off')
  expect(['stale-effect', 'lease-ended-early'].map(saysFencing)).toEqual([true, false])
})
