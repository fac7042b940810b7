/**
 * Tests the comparison of a topic with the settings. test/containers/kafka/bad-input.test.ts does the same on a real
 * cluster.
 */
import { expect, it } from 'vitest'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { topicArguments } from '../../../systems/kafka/container.ts'
import { options } from '../../../systems/kafka/options.ts'
import { differencesBetween } from '../../../systems/kafka/topics.ts'

const WANTED = topicArguments(resolveSettings(options, {}), 3)

it('a Kafka topic that matches the settings has no differences, whatever other configuration it has', () => {
  expect(differencesBetween(WANTED, WANTED)).toEqual([])
  expect(differencesBetween(WANTED, { ...WANTED, configs: { ...WANTED.configs, 'segment.bytes': '1' } })).toEqual([])
})

it('each difference of a Kafka topic is listed with its actual and its wanted value', () => {
  const found = { partitions: 4, replication: 1, configs: { 'min.insync.replicas': '1' } }
  expect(differencesBetween(WANTED, found)).toEqual([
    'partitions 4 (wanted 1)',
    'replication 1 (wanted 3)',
    'min.insync.replicas 1 (wanted 2)',
    'unclean.leader.election.enable unknown (wanted false)',
  ])
})
