import { expect, it } from 'vitest'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { allowsBriefLogs } from '../../../harness/scenario/long-run.ts'
import { kafka } from '../../../systems/kafka/system.ts'

it.each([
  ['keeps the lines about partitions in a short run', 30, [], false],
  ['leaves them out in a long run', 31, [{ on: 'new-leader' }], true],
  ['keeps them in a long run whose plan waits for a log line', 480, [{ on: 'log' }], false],
])('Kafka %s, with each of its three logging libraries', (_, minutes, triggers, isBrief) => {
  const node = { name: 'n1', address: '198.18.0.11' }
  const wantsBriefLogs = allowsBriefLogs(60_000 * minutes, triggers)
  const layout = { run: 'run', nodes: [node], settings: resolveSettings(kafka.options, {}), wantsBriefLogs }
  const mentions = JSON.stringify(kafka.container(layout, node)).match(/state\.change\.logger/g) ?? []
  expect(mentions).toHaveLength(isBrief ? 3 : 0)
  expect(JSON.stringify(kafka.container(layout, node)).match(/=error/gi) ?? []).toHaveLength(isBrief ? 3 : 0)
})
