import { expect, it } from 'vitest'
import { declaredBy } from '../../../harness/contracts/declared-by.ts'
import { kafka } from '../../../systems/kafka/system.ts'

const removalsUnder = (settings, more) => declaredBy({ system: kafka }, { settings, ...more }).removals

it.each([
  [{ 'topic.retention.ms': '1000', 'server.log.retention.hours': '72' }, 'topic.retention.ms=1000', 1_000],
  [
    { 'server.log.retention.minutes': '2', 'server.log.retention.hours': '72' },
    'server.log.retention.minutes=2',
    120_000,
  ],
  [{ 'topic.retention.bytes': '4096' }, 'topic.retention.bytes=4096', 0],
])('with %j, Kafka may delete records because of %s', (settings, setting, afterMs) => {
  expect(removalsUnder(settings)).toEqual({ retention: { setting, afterMs } })
})

it('the retention that a running cluster reports counts too', () => {
  const readBack = { nodes: { n1: { 'topic.retention.ms': '5000' } }, ignored: [] }
  expect(removalsUnder({}, { attached: {}, readBack }).retention.afterMs).toBe(5_000)
})

it('only a producer that retries without idempotence may store a record twice', () => {
  const given = [{ 'topic.retention.ms': '-1' }, { retries: 'on', idempotent: 'on' }, { retries: 'on' }]
  expect(given.map((settings) => removalsUnder(settings))).toEqual([undefined, undefined, { resends: true }])
})
