import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { promisesUnder } from '../../../harness/contracts/settings-in-force.ts'
import { safeSettingsStep } from '../../../reports/diagnosis/next-step.ts'
import { blamedRows } from '../../../reports/diagnosis/setting-sentences.ts'
import { promises } from '../../../systems/rabbitmq/promises.ts'
import { TopologyClient } from '../../../systems/rabbitmq/topology/client.ts'
import { DURABLE_KINDS } from '../../../systems/rabbitmq/topology/durable-objects.ts'
import { fakeAmqp } from './fake-amqp.ts'

const SETTINGS = { 'queue-type': 'classic' }
const refusal = (argument, current) =>
  `PRECONDITION_FAILED - inequivalent arg '${argument}' for queue 'k1' in vhost '/': received '1000000000' but current is ${current}`

/** The queue confirms each message, its gets return these contents, and it refuses a declaration with these words. */
function readQueue(gets, words = refusal('x-max-length-bytes', "'1000000005'")) {
  const channel = {
    connection: { serverProperties: {} },
    assertQueue: () => Promise.reject(new Error(words)),
    checkQueue: async () => {},
    on() {},
    off() {},
    publish: (...args) => args.at(-1)(),
    get: async () => gets.shift() ?? false,
  }
  return DURABLE_KINDS.queue.read({ channel, name: 'k1', settings: SETTINGS }, [])
}

describe("the final read of one of RabbitMQ's queues", () => {
  it('waits for its own message, which another reader may hold', async () => {
    expect(await readQueue([{ content: '7' }, false, { content: '0' }])).toEqual({
      exists: true,
      id: '5',
      contents: [7],
    })
  })

  it('fails if the queue drops that message', async () => {
    await expect(readQueue([])).rejects.toThrow('confirmed a message, but did not deliver it')
  })

  it('shows that a queue without an id has taken its place', async () => {
    expect(await readQueue([{ content: '0' }], refusal('x-max-length-bytes', 'none'))).toMatchObject({ id: 'none' })
  })

  it('fails if the broker does not reveal the id', async () => {
    await expect(readQueue([{ content: '0' }], refusal('durable', "'false'"))).rejects.toThrow("arg 'durable'")
  })
})

/** The fake broker says that every queue exists. */
async function onFakeBroker(value) {
  const [server, stopping] = [await fakeAmqp(() => false), new AbortController()]
  const client = new TopologyClient(server.target, SETTINGS, { stopped: stopping.signal })
  onTestFinished(async () => {
    await client.close()
    stopping.abort()
    server.close()
  })
  return { server, call: async (f) => (await client.invoke({ f, key: 'k1', value }, 5_000)).value }
}

it('each creation of a queue gets a new id, which is encoded in its arguments', async () => {
  const { server, call } = await onFakeBroker({ kind: 'queue' })
  const ids = [(await call('make-object')).id, (await call('make-object')).id]
  expect(new Set(ids).size).toBe(2)
  expect(
    server.received('QueueDeclare').map(({ fields }) => String(fields.arguments['x-max-length-bytes'] - 1e9)),
  ).toEqual(ids)
})

describe('a queue that outlives its owner', () => {
  it.each(['exclusive queue', 'auto-delete queue'])('is abandoned after the release of an %s', async (kind) => {
    const { call } = await onFakeBroker({ kind, isOwned: true })
    await call('make-object')
    await call('release-object')
    expect(await call('read-object')).toEqual({ exists: true, isAbandoned: true })
  })

  it.each([
    ['exclusive queue', true],
    ['auto-delete queue', false],
  ])('is marked, as an %s whose node may have restarted, with isAbandoned: %s', async (kind, isAbandoned) => {
    const { server, call } = await onFakeBroker({ kind, isOwned: true })
    await call('make-object')
    for (const peer of server.peers) peer.cut()
    await vi.waitFor(async () => expect(await call('read-object')).toEqual({ exists: true, isAbandoned }), 20_000)
  })
})

describe('the promise that all nodes have the same objects', () => {
  const promisedUnder = (handling) =>
    promisesUnder(promises, { metadata: 'mnesia', 'partition-handling': handling })
      .filter(({ workload }) => workload === 'topology')
      .map(({ promised }) => promised)

  it('holds under Mnesia only if a minority pauses', () => {
    expect(['pause_minority', 'autoheal', 'ignore'].flatMap(promisedUnder)).toEqual([
      'promised',
      'not promised',
      'not promised',
    ])
  })

  it('lets the report of a loss after a partition name the safe setting', () => {
    const tested = { system: 'rabbitmq', workload: 'topology', settings: { 'partition-handling': 'autoheal' } }
    expect(safeSettingsStep(blamedRows(tested, { anomaly: 'lost-object', faults: ['partition'] }))).toContain(
      'pause_minority',
    )
    expect(blamedRows(tested, { anomaly: 'lost-object', faults: ['kill'] })).toEqual([])
  })
})
