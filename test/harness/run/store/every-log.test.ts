/** Tests how the logs of a system that has many are read from a run's folder. */
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { readEveryLog } from '../../../../harness/run/store/evidence.ts'
import { kafkaRaftLog } from '../../../../systems/kafka/files/raft-log.ts'
import { raLog } from '../../../../systems/rabbitmq/ra/read-log.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'
import { raFiles, writeFiles } from '../../../systems/rabbitmq/ra-files.ts'

const NODES = ['n1', 'n2']
const runWith = (files) =>
  writeFiles(temporaryFolder(), { 'evidence/about.json': '{ "atRest": true, "problems": {} }', ...files })

it('decodes no further log once one has exceeded the limit', () => {
  const asked = []
  function read(_, log) {
    asked.push(log)
    return new Array(log === 'large' ? 2_000_001 : 1).fill({ type: 'end' })
  }
  const logs = readEveryLog(runWith({ 'evidence/n1/file': '' }), NODES, {
    logs: () => ['first', 'large', 'last'],
    read,
  })
  expect(asked).toEqual(['first', 'first', 'large'])
  const problems = [...logs.values()].flatMap(({ members }) => members.map(({ problem }) => problem))
  expect(problems).toEqual([undefined, undefined, ...new Array(4).fill('more than 2000000 events in all logs')])
})

it.each([
  ['Kafka', kafkaRaftLog, { 'k-0/00000000000000000000.log': '' }],
  ['RabbitMQ', raLog, raFiles('N1:1')],
])('reports a folder of %s that cannot be listed as the problem of its node', (_, reader, files) => {
  const directory = runWith({ 'evidence/n1': 'This is a file, not a folder.' })
  writeFiles(join(directory, 'evidence/n2'), files)
  const { members } = readEveryLog(directory, NODES, reader).get('k')
  expect(members.map(({ problem }) => problem)).toEqual([expect.stringContaining('cannot be read'), undefined])
})

it('keeps one request in memory for an entry that several nodes have, but not if they differ in it', () => {
  const directory = runWith({})
  writeFiles(join(directory, 'evidence/n1'), raFiles('N1:1 E1:2=7 C1:3 E1:4=8 C1:5'))
  writeFiles(join(directory, 'evidence/n2'), raFiles('N1:1 E1:2=7 C1:3 E1:4=9 E1:5=8'))
  const { members } = readEveryLog(directory, NODES, raLog).get('k')
  const [first, second] = members.map(({ events }) => events.slice(1, -1).map(({ request }) => request))
  expect(second.map((request, i) => request === first[i])).toEqual([true, true, false, false])
  expect(second.map(({ writes }) => writes[0]?.value)).toEqual(['7', undefined, '9', '8'])
})
