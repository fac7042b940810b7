import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as v from 'valibot'
import { describe, expect, it } from 'vitest'
import { tables } from '../../../checkers/tables/tables.ts'
import { historyOf } from '../../../harness/conformance/declared-samples.ts'
import { declaredBy } from '../../../harness/contracts/declared-by.ts'
import { riskSentence, risksIn } from '../../../harness/core/results/risks.ts'
import { untestedSettings } from '../../../harness/run/judge/untested-settings.ts'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { COMPACTED_LOG_SCHEMA } from '../../../harness/workloads/compacted-log/schema.ts'
import { kafka } from '../../../systems/kafka/system.ts'
import { applyRecord, takeLead } from '../../../systems/kafka/tables.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

const planned = (options) => scenarioFromOptions({ system: 'kafka', ...options }, 1)
const compacted = (...set) => planned({ workload: 'compacted-log', set })

function file(text) {
  const path = join(temporaryFolder(), 'my.properties')
  writeFileSync(path, text)
  return path
}

describe('a compacted topic', () => {
  it.each([
    ['--set', () => ({ set: ['topic.cleanup.policy=compact'] })],
    ["a topic's file", () => ({ topicConfig: file('cleanup.policy=compact') })],
    ["a broker's file", () => ({ serverConfig: file('log.cleanup.policy=compact') })],
  ])('in %s chooses the workload', (_, options) => {
    expect(planned(options()).workload).toBe('compacted-log')
  })

  it.each([
    ['compact', 'compacted-log'],
    ['compact,delete', undefined],
    ['delete', undefined],
  ])('in the variables of a compose project chooses the workload (%s)', (policy, workload) => {
    const project = [['the variables of kafka', `KAFKA_LOG_CLEANUP_POLICY=${policy}`]]
    expect(kafka.configuration.workloadFor({ given: {}, project })).toBe(workload)
  })

  it("takes the timeout of the user's transactions", () => {
    expect(compacted('client.transaction.timeout.ms=4000').settings['client.transaction.timeout.ms']).toBe('4000')
  })

  it("is decided by the topic's policy, and not by the broker's", () => {
    const set = ['server.log.cleanup.policy=delete', 'topic.cleanup.policy=compact']
    expect(planned({ set }).workload).toBe('compacted-log')
    expect(planned({ set: ['topic.cleanup.policy=delete'] }).workload).toBe('log')
  })

  it.each([
    [{ set: ['topic.cleanup.policy=compact,delete'] }, 'deleted segments'],
    [{ set: ['topic.cleanup.policy=compact'], workload: 'log' }, 'keep every record'],
    [{ set: ['topic.cleanup.policy=delete'], workload: 'compacted-log' }, 'needs a compacted topic'],
    [{ set: ['client.retries=0'], workload: 'compacted-log' }, 'transactions are idempotent'],
    [{ set: ['acks=0'], workload: 'compacted-log' }, 'the producer learns none'],
    [{ set: ['server.log.cleaner.enable=false'], workload: 'compacted-log' }, 'needs the cleaner'],
  ])('is refused with %j', (options, message) => {
    expect(() => planned(options)).toThrow(message)
  })

  it('is cleaned often, and the result says which values ordeal chose', () => {
    const { settings, configuration } = compacted()
    expect(settings).toMatchObject({ 'topic.cleanup.policy': 'compact', 'server.log.cleaner.backoff.ms': '500' })
    expect(settings).not.toHaveProperty(['topic.delete.retention.ms'])
    const origin = expect.stringContaining("Kafka's default is 7 days")
    expect(configuration.safety).toContainEqual(expect.objectContaining({ name: 'topic.segment.ms', origin }))
  })

  it.each(['topic.segment.ms=9000', 'server.log.roll.ms=9000', 'server.log.roll.hours=9'])('keeps %s', (given) => {
    const rolls = Object.entries(compacted(given).settings).filter(([name]) => /segment\.ms|log\.roll/.test(name))
    expect(rolls).toEqual([given.split('=')])
  })
})

describe('the retention of tombstones', () => {
  const risksOf = (...set) => risksIn(declaredBy({ system: kafka }, compacted(...set)))

  it.each(['topic.delete.retention.ms=1000', 'server.log.cleaner.delete.retention.ms=1000'])(
    'is a risk with %s',
    (given) => {
      const [risk] = risksOf(given)
      expect(risk.exposedBy.nemesis).toContain('kill: follower, for: 16000ms')
      expect(riskSentence(risk)).toMatch(/^topic.delete.retention.ms=1000 relies on .* which is not promised/)
    },
  )

  it("is no risk at Kafka's default, or if the topic overrides the broker", () => {
    expect(risksOf()).toEqual([])
    expect(risksOf('server.log.cleaner.delete.retention.ms=1', 'topic.delete.retention.ms=3600000')).toEqual([])
  })

  it.each([
    ['kill', 4, 1],
    ['kill', 6, 0],
    ['slow', 6, 1],
  ])('is named as untested if it exceeds the longest absence (%s for %i s)', (type, seconds, count) => {
    const subject = { system: kafka, scenario: compacted('topic.delete.retention.ms=5000') }
    const faults = [
      { type, nodes: ['n1'], phases: { applied: 1e9, healed: (1 + seconds) * 1e9 } },
      { type, phases: {} },
    ]
    expect(untestedSettings(subject, undefined, faults)).toHaveLength(count)
  })
})

it('a broker that the cluster does not list is not taken for one without a replica', async () => {
  const session = { brokers: async () => new Map(), placement: async () => ({ leader: 1, replicas: [1, 2, 3] }) }
  await expect(takeLead(session, '127.0.0.1:9092', 'k0')).rejects.toThrow('does not list this broker')
})

it.each([
  ['1', '1x', 'n1 has unreadable bytes (offset 0) for key 1'],
  ['?', null, 'n1 has a record at offset 0 whose key no client can have sent'],
])(
  'a corrupt record with the key %s and the value %s is a garbage read, even if a later one replaces it',
  (key, value, sentence) => {
    const rows = new Map()
    applyRecord(rows, 0, { key: Buffer.from(key), value: value && Buffer.from(value) })
    applyRecord(rows, 1, { key: Buffer.from('1'), value: Buffer.from('10') })
    const returns = v.parse(COMPACTED_LOG_SCHEMA['read-table'].ok, {
      replica: 'n1',
      next: 2,
      end: 2,
      records: 2,
      rows: [...rows.values()],
    })
    const history = historyOf([
      { f: 'put', value: [1, 10], returns: [1, [1, 10]] },
      { f: 'read-table', returns },
    ])
    expect(tables.check(history, {}).anomalies).toMatchObject([
      { name: 'garbage-read', sentence: expect.stringContaining(sentence) },
    ])
  },
)
