/** Tests the outcome of the RabbitMQ client's `declare` for each reply of the broker. */
import { afterEach, describe, expect, it, vi } from 'vitest'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { ACCESS } from '../../../systems/rabbitmq/access.ts'
import { openClient } from '../../../systems/rabbitmq/client.ts'
import { options } from '../../../systems/rabbitmq/options.ts'
import { type FakeServer, fakeAmqp, type Received, type Script } from './fake-amqp.ts'

/** The deadline of the declare under test. It is short, because in some cases the fake broker never answers. */
const SOON_MS = 300
const DEADLINE_MS = 5_000

let server: FakeServer
afterEach(() => server.close())

const isAsked = (method: string, fields: Received['fields']) => method === 'QueueDeclare' && fields['queue'] === 'k0'

describe('a RabbitMQ declare', () => {
  const refusing =
    (replyCode: number, replyText: string): Script =>
    ({ method, channel, fields }, peer) => {
      if (!isAsked(method, fields)) return false
      peer.send('ChannelClose', channel, { replyCode, replyText })
      return true
    }

  it.each<[string, Script, string, string | undefined]>([
    ['succeeds if the broker confirms it', () => false, 'ok', undefined],
    [
      'fails if the broker refuses it with 406',
      refusing(406, 'PRECONDITION_FAILED - inequivalent arg'),
      'fail',
      'REFUSED',
    ],
    ['fails if the broker refuses it with 404', refusing(404, 'NOT_FOUND - no vhost'), 'fail', 'REFUSED'],
    [
      'has an unknown outcome after an internal error, even if its text contains a 4xx number',
      refusing(541, 'INTERNAL_ERROR - process <0.4061.0> is gone'),
      'info',
      'CHANNEL_LOST',
    ],
    [
      'has an unknown outcome if the broker closes the connection',
      ({ method, fields }, peer) => {
        if (isAsked(method, fields)) peer.send('ConnectionClose', 0, { replyCode: 320, replyText: 'FORCED at 4040' })
        return isAsked(method, fields)
      },
      'info',
      'CHANNEL_LOST',
    ],
    [
      'has an unknown outcome if the broker does not reply',
      ({ method, fields }) => isAsked(method, fields),
      'info',
      'NO_ANSWER',
    ],
  ])('%s', async (_, script, type, code) => {
    server = await fakeAmqp(script)
    const client = openClient(server.target, resolveSettings(options, {}))
    // This first declare only opens the connection.
    await client.invoke({ f: 'declare', key: 'other', value: null }, DEADLINE_MS)
    const completion = await client.invoke({ f: 'declare', key: 'k0', value: null }, SOON_MS)
    await client.close()
    expect([completion.type, completion.error?.code]).toEqual([type, code])
  })
})

describe('a quorum queue without a delivery limit', () => {
  it.each([
    ['4.0.5', -1],
    ['3.13.7', undefined],
  ])('is declared on RabbitMQ %s with the limit %s, and so is its dead-letter queue', async (version, limit) => {
    server = await fakeAmqp(() => false, version)
    const client = openClient(server.target, resolveSettings(options, { 'dead-letter': 'on' }))
    await client.invoke({ f: 'declare', key: 'k0', value: null }, DEADLINE_MS)
    await client.close()
    const declared = server
      .received('QueueDeclare')
      .map(({ fields }) => [fields['queue'], fields['arguments']['x-delivery-limit']])
    expect(declared).toEqual([
      ['k0-dead', limit],
      ['k0', limit],
    ])
  })
})

it("on a cluster that was already running, pubsub uses only exchanges with the run's prefix", async ({
  onTestFinished,
}) => {
  server = await fakeAmqp(() => false)
  const client = openClient(server.target, resolveSettings(options, {}))
  await client.invoke({ f: 'declare', key: 'other', value: null }, DEADLINE_MS)
  const known = vi.spyOn(ACCESS, 'at').mockReturnValue({ keys: new Set(), cluster: { keyPrefix: 'run-' } } as never)
  onTestFinished(() => known.mockRestore())
  await client.invoke({ f: 'subscribe', key: 'k0', value: { exchange: 'topic', pattern: '#' } }, DEADLINE_MS)
  await client.invoke({ f: 'emit', key: 'k0', value: { event: 1, exchange: 'topic', route: 'a' } }, DEADLINE_MS)
  await client.close()
  const calls = ['ExchangeDeclare', 'QueueBind', 'BasicPublish'].flatMap((method) => server.received(method))
  expect(calls.map(({ fields }) => fields['exchange'])).toEqual(['run-topic', 'run-topic', 'run-topic'])
  expect(calls[0]?.fields['type']).toBe('topic')
})
