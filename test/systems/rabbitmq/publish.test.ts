/**
 * Tests the outcome of a RabbitMQ publish for each possible reply of the broker, or the lack of one, following the rows
 * of outcomes.ts.
 */
import { afterEach, expect, it } from 'vitest'
import type { Completion } from '../../../harness/contracts/client.ts'
import { resolveSettings, type Settings } from '../../../harness/contracts/options.ts'
import { openClient } from '../../../systems/rabbitmq/client.ts'
import { options } from '../../../systems/rabbitmq/options.ts'
import { type FakeServer, fakeAmqp, heartbeats, type Peer, type Received, type Script } from './fake-amqp.ts'

const DEADLINE_MS = 5_000
/** This short deadline is for requests that are never answered. */
const SOON_MS = 120

let server: FakeServer
const { UNITS_TO_MS } = heartbeats
afterEach(() => {
  server.close()
  heartbeats.UNITS_TO_MS = UNITS_TO_MS
})

/** Decides how the fake broker answers a publish. `number` counts the publishes from 1, across all connections. */
type Fate = (received: Received, peer: Peer, number: number) => void

async function serve(fate: Fate, before: Script = () => false) {
  let publishes = 0
  server = await fakeAmqp((received, peer) => {
    if (before(received, peer)) return true
    if (received.method === 'BasicPublish') fate(received, peer, ++publishes)
    return false
  })
}

function client(given: Settings = {}) {
  const opened = openClient(server.target, resolveSettings(options, given))
  const publish = (value = 7, deadlineMs = DEADLINE_MS) =>
    opened.invoke({ f: 'publish', key: 'k0', value }, deadlineMs).then(brief)
  return { publish, close: () => opened.close() }
}

/** Formats a completion as its type, followed by the error's code and message if there is an error. */
function brief({ type, error }: Completion): string {
  return error === undefined ? type : `${type} ${error.code}: ${error.message}`
}

async function published(fate: Fate, before?: Script, deadlineMs = DEADLINE_MS): Promise<string> {
  await serve(fate, before)
  const { publish, close } = client()
  const outcome = await publish(7, deadlineMs)
  await close()
  return outcome
}

const ack: Fate = ({ channel }, peer) => peer.send('BasicAck', channel, { deliveryTag: 1 })
const returned: Fate = ({ channel, fields }, peer) =>
  peer.content('BasicReturn', channel, { replyCode: 312, replyText: 'NO_ROUTE', routingKey: fields['routingKey'] }, '7')
const closeChannel =
  (replyCode: number, replyText: string): Fate =>
  ({ channel }, peer) =>
    peer.send('ChannelClose', channel, { replyCode, replyText })
const closeConnection: Fate = (_, peer) =>
  peer.send('ConnectionClose', 0, { replyCode: 320, replyText: 'CONNECTION_FORCED' })
const nothing: Fate = () => {}

it.each<[string, Fate, string | RegExp]>([
  ['succeeds if it is confirmed', ack, 'ok'],
  [
    'succeeds if it is confirmed with the flag multiple',
    ({ channel }, peer) => peer.send('BasicAck', channel, { deliveryTag: 1, multiple: true }),
    'ok',
  ],
  [
    'has an unknown outcome if it is nacked',
    ({ channel }, peer) => peer.send('BasicNack', channel, { deliveryTag: 1 }),
    'info NACKED: message nacked',
  ],
  [
    'has an unknown outcome if it is nacked with the flag multiple',
    ({ channel }, peer) => peer.send('BasicNack', channel, { deliveryTag: 1, multiple: true }),
    'info NACKED: message nacked',
  ],
  [
    'fails if it is returned as unroutable and then confirmed',
    (...received) => {
      returned(...received)
      ack(...received)
    },
    "fail UNROUTABLE: no queue takes 'k0'",
  ],
  [
    'has an unknown outcome if it is returned and the connection closes before the confirm',
    (received, peer, number) => {
      returned(received, peer, number)
      closeConnection(received, peer, number)
    },
    /^info CHANNEL_LOST/,
  ],
  [
    'has an unknown outcome if the server closes its channel with 404',
    closeChannel(404, 'NOT_FOUND'),
    /^info CHANNEL_LOST/,
  ],
  [
    'has an unknown outcome if the server closes its channel with 406',
    closeChannel(406, 'PRECONDITION_FAILED'),
    /^info CHANNEL_LOST/,
  ],
  ['has an unknown outcome if the server closes its connection with 320', closeConnection, /^info CHANNEL_LOST/],
  ['has an unknown outcome if its connection is cut after it was sent', (_, peer) => peer.cut(), /^info CHANNEL_LOST/],
])('a RabbitMQ publish %s', async (_, fate, outcome) => {
  expect(await published(fate)).toMatch(outcome)
  expect(server.received('BasicPublish')).toHaveLength(1)
})

it.each([
  ['the connection is open', 'ConnectionOpen'],
  ['the channel is open', 'ChannelOpen'],
  ['confirms are enabled', 'ConfirmSelect'],
])('a RabbitMQ publish fails and is never sent if its connection is cut before %s', async (_, asked) => {
  const cut: Script = ({ method }, peer) => {
    if (method === asked) peer.cut()
    return method === asked
  }
  expect(await published(ack, cut)).toMatch(/^fail NOT_CONNECTED/)
  expect(server.received('BasicPublish')).toEqual([])
})

it('a RabbitMQ publish fails if no channel opens before its deadline, and is not sent afterwards', async () => {
  const late = await published(ack, ({ method }) => method === 'ConfirmSelect', SOON_MS)
  expect(late).toMatch(/^fail NOT_CONNECTED: no channel within \d+ ms/)
  expect(server.received('BasicPublish')).toEqual([])
})

it('a RabbitMQ publish opens a new connection if the previous one was closed', async () => {
  await serve((received, peer, number) => {
    ack(received, peer, number)
    if (number === 1) closeConnection(received, peer, number)
  })
  const { publish, close } = client()
  expect(await publish()).toBe('ok')
  await expect.poll(() => server.received('ConnectionCloseOk')).toHaveLength(1)
  expect(await publish()).toBe('ok')
  await close()
  expect(server.received('BasicPublish').map(({ connection }) => connection)).toEqual([0, 1])
})

it('a RabbitMQ publish has an unknown outcome if the broker’s heartbeats stop', async () => {
  heartbeats.UNITS_TO_MS = 100
  expect(await published((_, peer) => peer.silence())).toMatch(/^info CHANNEL_LOST/)
})

it('a RabbitMQ publish has an unknown outcome if the connection is still blocked at its deadline', async () => {
  await serve((received, peer, number) => {
    if (number === 1) ack(received, peer, number)
    else peer.send('ConnectionBlocked', 0, { reason: 'low on memory' })
  })
  const { publish, close } = client()
  // The first publish opens the channel under a long deadline, so that opening does not use up the second publish's
  // short deadline.
  expect(await publish(7)).toBe('ok')
  expect(await publish(8, SOON_MS)).toBe('info NO_ANSWER: no confirm in time')
  await close()
})

it('a RabbitMQ publish succeeds if it is confirmed after the connection is unblocked', async () => {
  const outcome = await published((received, peer, number) => {
    peer.send('ConnectionBlocked', 0, { reason: 'low on memory' })
    peer.send('ConnectionUnblocked', 0)
    ack(received, peer, number)
  })
  expect(outcome).toBe('ok')
})

it('a confirm that arrives after the deadline is not mistaken for that of the next publish', async () => {
  await serve((received, peer, number) => {
    if (number === 1) ack(received, peer, number)
    if (number < 3) return
    // The late confirm is sent first. If the client still used the old channel, it would take that confirm for this
    // message's.
    for (const tag of [1, 2]) server.peers[0]?.send('BasicAck', received.channel, { deliveryTag: tag })
    setImmediate(() => peer.send('BasicNack', received.channel, { deliveryTag: received.connection === 0 ? 3 : 1 }))
  })
  const { publish, close } = client()
  expect(await publish(7)).toBe('ok')
  expect(await publish(8, SOON_MS)).toBe('info NO_ANSWER: no confirm in time')
  expect(await publish(9)).toBe('info NACKED: message nacked')
  await close()
  expect(server.received('BasicPublish').map(({ connection }) => connection)).toEqual([0, 0, 1])
})

it('a returned message does not make the next publish fail', async () => {
  await serve((received, peer, number) => {
    if (number === 1) returned(received, peer, number)
    peer.send('BasicAck', received.channel, { deliveryTag: number })
  })
  const { publish, close } = client()
  expect(await publish(7)).toMatch(/^fail UNROUTABLE/)
  expect(await publish(8)).toBe('ok')
  await close()
})

it('a RabbitMQ publish with confirms=off requests no confirm and has an unknown outcome', async () => {
  await serve(nothing)
  const { publish, close } = client({ confirms: 'off' })
  expect(await publish()).toBe('info UNCONFIRMED: sent')
  await close()
  expect(server.received('BasicPublish')).toHaveLength(1)
  expect(server.received('ConfirmSelect')).toEqual([])
})

it.each([
  ['persistent', 2],
  ['transient', 1],
])('a RabbitMQ publish sets the mandatory flag, and is %s if the settings say so', async (messages, deliveryMode) => {
  await serve(ack)
  const { publish, close } = client({ messages })
  expect(await publish()).toBe('ok')
  await close()
  expect(server.received('BasicPublish')[0]?.fields).toMatchObject({ mandatory: true, exchange: '', routingKey: 'k0' })
  expect(server.received('BasicProperties')[0]?.fields).toMatchObject({ deliveryMode })
})

it.each([
  ['ack ack ack', [6, 7, 8], /^ok/],
  ['ack return ack', [6, 8], /^fail UNROUTABLE/],
  ['nack return ack', [8], /^info NACKED/],
  ['ack return close', [6], /^info CHANNEL_LOST/],
])('a window that is answered with "%s" once it is whole acknowledges %j', async (answers, expected, outcome) => {
  await serve((received, peer, number) => {
    for (const [i, answer] of number === 3 ? answers.split(' ').entries() : []) {
      if (answer === 'return') returned(received, peer, number)
      if (answer === 'close') closeConnection(received, peer, number)
      else peer.send(answer === 'nack' ? 'BasicNack' : 'BasicAck', received.channel, { deliveryTag: i + 1 })
    }
  })
  const acknowledged = []
  const window = { values: [6, 7, 8], acknowledge: (place, results) => acknowledged.push([place, ...results]) }
  const opened = openClient(server.target, resolveSettings(options, {}))
  expect(brief(await opened.invoke({ f: 'publish', key: 'k0', value: 6, window }, DEADLINE_MS))).toMatch(outcome)
  await opened.close()
  expect(acknowledged).toEqual(expected.map((value) => [value - 6, value]))
})

it('a window of records for a stream is acknowledged without offsets', async () => {
  await serve(({ channel }, peer, deliveryTag) => peer.send('BasicAck', channel, { deliveryTag }))
  const acknowledged = []
  const window = { values: [6, 7], acknowledge: (_, results) => acknowledged.push(...results) }
  const opened = openClient(server.target, resolveSettings(options, { 'queue-type': 'stream' }))
  expect(brief(await opened.invoke({ f: 'send', key: 'k0', value: 6, window }, DEADLINE_MS))).toBe('ok')
  await opened.close()
  expect(acknowledged).toEqual(window.values.map((value) => [null, value]))
})
