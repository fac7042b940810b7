import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { filledIn, startsUnmarkedContainer } from '../../../harness/app/commands.ts'
import { idsIn } from '../../../harness/app/ids.ts'
import { readTemplate } from '../../../harness/app/template.ts'
import { replayOptions } from '../../../harness/core/replay-command.ts'
import { demandsOf } from '../../../harness/plugins/demands.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { cellOptions, combined } from '../../../harness/suite/cell-options.ts'
import { withPathsFromHere } from '../../../harness/suite/suite-file.ts'
import { ignoredSettings } from '../../../systems/rabbitmq/service/ignored-settings.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

const USUAL = { system: 'kafka', app: './billing {brokers}', from: 'orders', to: 'invoices' }
const OF_REQUESTS = { app: './shop {port} {brokers}', from: 'POST /orders' }
const scenarioOf = async (options) => (await loadRunPreparer({ ...USUAL, ...options })).prepareOffline(1).scenario

it.each([
  [{ system: 'etcd' }, 'cannot test a service against etcd'],
  [{ app: undefined }, '--from is about your service'],
  [{ app: './billing {broker}' }, 'does not tell the service where the brokers are'],
  [{ app: './billing {brokers} {relay:5432}' }, 'not a host with a port'],
  [{ app: `./billing {brokers} {relay:\${PGHOST}:5432}` }, 'before the shell expands anything'],
  [{ to: undefined }, 'either --to or --results'],
  [{ to: [] }, 'either --to or --results'],
  [{ to: 'orders' }, 'would count as its own result'],
  [{ to: ['invoices', 'orders'] }, 'would count as its own result'],
  [{ to: ['invoices', 'a b'] }, 'is not a valid name'],
  [{ from: 'POST /orders' }, 'to listen on {port}'],
  [{ ...OF_REQUESTS, from: 'post /orders' }, 'a method in capitals'],
  [{ ...OF_REQUESTS, from: 'POST http://localhost/orders' }, 'a path without a host'],
  [{ ...OF_REQUESTS, to: undefined, results: 'cat rows' }, '--to must say where'],
  [{ ...OF_REQUESTS, message: '{"sku": 1}' }, 'the text has no {id}'],
  [{ message: 'absent.json' }, 'there is no such file'],
  [{ set: ['acks=1'] }, 'would not reach your service'],
  [{ maxOutage: '5s' }, 'would not reach your service'],
  [{ nemesis: 'kill', stallTime: '2s' }, 'crash points and the steps of --app'],
  [{ nemesis: 'service-steps,kill' }, 'runs alone'],
  [{ nemesis: 'service-steps:shutdwn' }, 'shutdwn'],
  [{ nemesis: 'partition:app' }, 'cannot hit an instance'],
  [{ nemesis: '[{ cut: [app1, n1] }]' }, 'cannot hit an instance'],
  [{ nemesis: '[{ hold-outputs: n1 }]' }, 'hits only your service'],
  [{ nemesis: '[{ kill: [n1, app1] }]' }, 'both servers and instances'],
  [{ app: undefined, from: undefined, to: undefined, nemesis: '[{ backlog: all }]' }, 'no --app starts one'],
])('refuses %j before anything starts', async (options, message) => {
  await expect(scenarioOf(options)).rejects.toThrow(message)
})

it.each(['kafka', 'rabbitmq'])(
  'repeats the test on %s from its replay command, and asks for trust in its commands',
  async (system) => {
    const scenario = await scenarioOf({ system, to: undefined, results: 'cat rows', stallTime: '9s' })
    expect(await scenarioOf({ to: undefined, ...replayOptions(scenario) })).toMatchObject({
      ...scenario,
      ...(scenario.configuration && { configuration: {} }),
    })
    expect(demandsOf(scenario)).toEqual(['run the command "./billing {brokers}"', 'run the command "cat rows"'])
  },
)

it('stores a request and several results, and repeats them from its replay command', async () => {
  const given = { ...OF_REQUESTS, from: 'PUT /orders/{id}', message: '{"sku": 1}', results: 'cat rows' }
  const scenario = await scenarioOf({ ...given, to: ['placed', 'audit', 'placed'] })
  expect(scenario).toMatchObject({ ...given, to: 'placed', alsoTo: ['audit'] })
  expect(await scenarioOf(replayOptions(scenario))).toMatchObject({ ...given, to: 'placed', alsoTo: ['audit'] })
})

it('takes a list for `to` in a suite, and moves neither it nor the text of a message to the folder of the suite', () => {
  const cell = { to: ['placed', 'audit'], message: '{"sku": 1}' }
  expect(withPathsFromHere(cellOptions(cell), 'tests/shop.suite.yaml')).toEqual(cell)
})

it("lets a cell's `to` replace the suite's, and not add to it", () => {
  const suite = cellOptions({ to: ['placed', 'audit'] })
  for (const to of ['billed', ['billed']]) expect(combined(suite, cellOptions({ to }))).toEqual({ to })
})

it('stores one --to as a text, however it was given', async () => {
  expect(await scenarioOf({ to: ['invoices'] })).toEqual(await scenarioOf({ to: 'invoices' }))
})

it.each([
  ['docker run --rm billing', true],
  ['docker run --rm -e ORDEAL_INSTANCE billing', false],
  ['./billing', false],
])('knows whether `%s` starts a container that it cannot kill', (command, isUnmarked) => {
  expect(startsUnmarkedContainer(command)).toBe(isUnmarked)
})

it("leaves the shell's own braces in a command", () => {
  expect(filledIn(`{port} \${port} {constructor} {"a":{port}}`, { port: '7' })).toBe(`7 \${port} {constructor} {"a":7}`)
})

it.each(['utf8', 'utf16le'])('reads a key and headers from a file that Windows saved as %s', (encoding) => {
  const file = join(temporaryFolder(), 'order.json')
  writeFileSync(file, '\uFEFF--- \r\nkey: "c-{id}"\r\n\r\ntype: a:b\r\n---\r\n{"id": {id}}\r\n', encoding)
  expect(readTemplate(file)).toEqual({ key: 'c-{id}', headers: { type: 'a:b' }, body: '{"id": {id}}' })
})

it('takes Key for the key', () => {
  expect(readTemplate('---\nKey: c-{id}\n---\n{id}').key).toBe('c-{id}')
})

it.each([
  [[], []],
  [['queue.durable=true', 'queue-type=quorum'], []],
  [['queue-type=classic'], ['queue-type=classic keeps']],
  [['queue.x-message-ttl=5'], ['queue.x-message-ttl=5 drops']],
  [
    ['queue.x-message-ttl=5', 'dead-letter=on'],
    ['dead-letter=on keeps', 'queue.x-message-ttl=5 none'],
  ],
])('knows what the settings %j of a queue could have changed', async (set, expected) => {
  const scenario = await scenarioOf({ system: 'rabbitmq', set })
  expect(ignoredSettings(scenario).map(({ text, effect }) => `${text} ${effect}`)).toEqual(expected)
})

it.each([
  [{}, 'none'],
  [{ 'dead-letter-exchange': '', 'dead-letter-routing-key': 'orders.dead' }, 'keeps'],
  [{ 'dead-letter-exchange': 'dead' }, 'keeps'],
])('knows what a file of queues with the policy %j could have changed', async (definition, effect) => {
  const file = join(temporaryFolder(), 'definitions.json')
  const queues = [{ name: 'orders', durable: true, arguments: { 'x-queue-type': 'quorum' } }]
  writeFileSync(file, JSON.stringify({ queues, policies: [{ name: 'p', pattern: '^orders$', definition }] }))
  const ignored = ignoredSettings(await scenarioOf({ system: 'rabbitmq', queueConfig: [file] }))
  expect(ignored[0]).toEqual({ text: '--queue-config', effect })
  expect(ignored.map((each) => each.effect)).not.toContain('drops')
})

it.each([
  ['INV-123456789 of 123456789', [123456789]],
  ['8000-000123456789', [123456789]],
  ['1123456789, 1234567891 at 10:00:00.123456789', [555555555]],
])('finds the ids in the result %j, or else in its key', (body, ids) => {
  expect(idsIn({ body: Buffer.from(body), key: Buffer.from('555555555'), headers: {} }, () => true)).toEqual(ids)
})

it.each([
  ['server.group.consumer.min.heartbeat.interval.ms', 1],
  ['server.group.consumer.max.size', 4],
])("drops its own timeouts of Kafka's groups only if they may conflict with %s", async (name, count) => {
  const scenario = await scenarioOf({ set: [`${name}=1000`] })
  expect(Object.keys(scenario.settings).filter((key) => key.startsWith('server.group.'))).toHaveLength(count)
  expect((await scenarioOf(replayOptions(scenario))).settings).toEqual(scenario.settings)
})
