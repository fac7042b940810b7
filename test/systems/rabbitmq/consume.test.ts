/** Tests how the RabbitMQ client's `consume` records deliveries and handles each way in which consuming can end. */
import { afterEach, describe, expect, it } from 'vitest'
import { resolveSettings, type Settings } from '../../../harness/contracts/options.ts'
import type { Json } from '../../../harness/core/json.ts'
import { openClient } from '../../../systems/rabbitmq/client.ts'
import { options } from '../../../systems/rabbitmq/options.ts'
import { CONSUMER_TAG, type FakeServer, fakeAmqp, type Peer, type Script } from './fake-amqp.ts'

const DEADLINE_MS = 5_000
/** This deadline is short, but longer than the time that a consume reserves for closing its channel. */
const SOON_MS = 800

let server: FakeServer
afterEach(() => server.close())

async function client(script: Script, given: Settings = {}) {
  server = await fakeAmqp(script)
  const opened = openClient(server.target, resolveSettings(options, given))
  const ask = async (f: string, value: Json, deadlineMs: number) => {
    const { type, value: answer, error } = await opened.invoke({ f, key: 'k0', value }, deadlineMs)
    return { type, value: answer as { deliveries?: Json[][]; ended?: string } | null, code: error?.code }
  }
  const consume = async (
    wanted: { take?: number; idleMs?: number; crash?: boolean } = {},
    deadlineMs = DEADLINE_MS,
  ) => {
    const value = { credit: 10, take: 2, idleMs: DEADLINE_MS, crash: false, ...wanted }
    const completion = await ask('consume', value, deadlineMs)
    return { ...completion, seen: seen(completion.value), ended: completion.value?.ended }
  }
  return {
    consume,
    publish: () => ask('publish', 7, DEADLINE_MS),
    close: () => opened.close(),
  }
}

/** Formats each delivery as its message, followed by 'r' if it was redelivered and 'a' if it was acknowledged. */
function seen(value: { readonly deliveries?: Json[][] } | null): string | undefined {
  return value?.deliveries
    ?.map(([message, again, , acked]) => `${message}${again ? 'r' : ''}${acked ? 'a' : ''}`)
    .join()
}

function deliver(peer: Peer, channel: number, deliveryTag: number, message: number, redelivered = false) {
  const fields = { consumerTag: CONSUMER_TAG, deliveryTag, redelivered, routingKey: 'k0' }
  peer.content('BasicDeliver', channel, fields, String(message))
}

/** Returns a script that confirms basic.consume and then runs `then`. */
function consuming(then: (peer: Peer, channel: number) => void): Script {
  return ({ method, channel }, peer) => {
    if (method !== 'BasicConsume') return false
    peer.send('BasicConsumeOk', channel, { consumerTag: CONSUMER_TAG })
    then(peer, channel)
    return true
  }
}

const acknowledged = () => server.received('BasicAck').map(({ channel, fields }) => [channel, fields['deliveryTag']])

describe('a RabbitMQ consume', () => {
  it('records each delivery with its redelivered flag, and acknowledges it', async () => {
    const { consume, close } = await client(
      consuming((peer, channel) => {
        deliver(peer, channel, 1, 5)
        deliver(peer, channel, 2, 5, true)
      }),
    )
    expect(await consume()).toMatchObject({ type: 'ok', seen: '5a,5ra', ended: 'taken' })
    await close()
    expect(acknowledged().map(([, tag]) => tag)).toEqual([1, 2])
  })

  it('sets the prefetch count to its credit', async () => {
    const { consume, close } = await client(consuming(() => {}))
    expect(await consume({ idleMs: 50 })).toMatchObject({ type: 'ok', seen: '', ended: 'idle' })
    await close()
    expect(server.received('BasicQos')[0]?.fields).toMatchObject({ prefetchCount: 10 })
  })

  it('acknowledges nothing with ack=auto', async () => {
    const { consume, close } = await client(
      consuming((peer, channel) => deliver(peer, channel, 1, 5)),
      { ack: 'auto' },
    )
    expect(await consume({ take: 1 })).toMatchObject({ type: 'ok', seen: '5', ended: 'taken' })
    await close()
    expect(server.received('BasicConsume')[0]?.fields).toMatchObject({ noAck: true })
    expect(acknowledged()).toEqual([])
  })

  it('completes as ok with the earlier deliveries if the server cancels it', async () => {
    const { consume, close } = await client(
      consuming((peer, channel) => {
        deliver(peer, channel, 1, 5)
        peer.send('BasicCancel', channel, { consumerTag: CONSUMER_TAG, nowait: true })
      }),
    )
    expect(await consume()).toMatchObject({ type: 'ok', seen: '5a', ended: 'cancelled' })
    await close()
  })

  it.each<[string, (peer: Peer, channel: number) => void]>([
    ['cuts the connection', (peer) => peer.cut()],
    [
      'closes the channel',
      (peer, channel) => peer.send('ChannelClose', channel, { replyCode: 404, replyText: 'GONE' }),
    ],
    ['closes the connection', (peer) => peer.send('ConnectionClose', 0, { replyCode: 320, replyText: 'FORCED' })],
  ])('completes as ok with the earlier deliveries if the server %s', async (_, end) => {
    const { consume, close } = await client(
      consuming((peer, channel) => {
        deliver(peer, channel, 1, 5)
        // The server ends the consumer one event-loop turn later, so that the client reads the delivery first.
        setImmediate(() => end(peer, channel))
      }),
    )
    expect(await consume()).toMatchObject({ type: 'ok', seen: '5a', ended: 'lost' })
    await close()
  })

  it('acknowledges each delivery on its own channel, even if another channel uses the same tag', async () => {
    let message = 4
    const { publish, consume, close } = await client((received, peer) => {
      if (received.method === 'BasicPublish') peer.send('BasicAck', received.channel, { deliveryTag: 1 })
      // Every delivery gets the tag 1, because a real broker starts the tags at 1 on every channel.
      return consuming((_, channel) => deliver(peer, channel, 1, ++message))(received, peer)
    })
    expect(await publish()).toMatchObject({ type: 'ok' })
    expect(await consume({ take: 1 })).toMatchObject({ seen: '5a', ended: 'taken' })
    expect(await consume({ take: 1 })).toMatchObject({ seen: '6a', ended: 'taken' })
    await close()
    const [publisher] = server.received('BasicPublish')
    const consumers = server.received('BasicConsume').map(({ channel }) => [channel, 1])
    expect(acknowledged()).toEqual(consumers)
    expect(consumers).not.toContainEqual([publisher?.channel, 1])
  })

  it('records deliveries until the server confirms its cancellation, and none after that', async () => {
    const { consume, close } = await client(
      (received, peer) => {
        const { method, channel } = received
        if (method === 'BasicCancel') deliver(peer, channel, 2, 6)
        if (method === 'ChannelClose') deliver(peer, channel, 3, 7)
        return consuming(() => deliver(peer, channel, 1, 5))(received, peer)
      },
      { 'delivery-limit': '2' },
    )
    const { value, seen: first } = await consume({ take: 1 })
    expect(first).toBe('5a,6a')
    await close()
    expect(seen(value)).toBe('5a,6a')
    expect(acknowledged().map(([, tag]) => tag)).toEqual([1, 2])
  })

  it.each([
    [{}, 0],
    [{ ack: 'auto' }, 1],
    [{ 'delivery-limit': '2' }, 1],
  ])(
    'that falls idle with the settings %j sends basic.cancel %i times before it closes its channel',
    async (given, cancels) => {
      const { consume, close } = await client(
        consuming(() => {}),
        given,
      )
      expect(await consume({ idleMs: 10 })).toMatchObject({ type: 'ok', ended: 'idle' })
      expect([server.received('BasicCancel').length, server.received('ChannelClose').length]).toEqual([cancels, 1])
      await close()
    },
  )

  it('that has taken its messages closes its channel without basic.cancel', async () => {
    const { consume, close } = await client(consuming((peer, channel) => deliver(peer, channel, 1, 5)))
    expect(await consume({ take: 1 })).toMatchObject({ seen: '5a', ended: 'taken' })
    expect([server.received('BasicCancel').length, server.received('ChannelClose').length]).toEqual([0, 1])
    await close()
  })

  it('that simulates a crash acknowledges neither its last delivery nor any later one', async () => {
    const { consume, close } = await client((received, peer) => {
      if (received.method === 'BasicAck') for (const tag of [2, 3]) deliver(peer, received.channel, tag, tag + 4)
      return consuming((_, channel) => deliver(peer, channel, 1, 5))(received, peer)
    })
    expect(await consume({ take: 2, crash: true })).toMatchObject({
      seen: '5a,6',
      ended: 'crashed',
    })
    await close()
    expect(acknowledged().map(([, tag]) => tag)).toEqual([1])
    expect(server.received('BasicCancel')).toEqual([])
  })

  it('has an unknown outcome if the server closes the channel before any delivery', async () => {
    const { consume, close } = await client(({ method, channel }, peer) => {
      if (method !== 'BasicConsume') return false
      peer.send('ChannelClose', channel, { replyCode: 404, replyText: 'NOT_FOUND - no queue' })
      return true
    })
    expect(await consume()).toMatchObject({ type: 'info', code: 'CHANNEL_LOST' })
    await close()
  })

  it('that the server never confirms does not acknowledge deliveries after its deadline', async () => {
    const late: { readonly peer: Peer; readonly channel: number }[] = []
    const { publish, consume, close } = await client(({ method, channel }, peer) => {
      if (method === 'BasicConsume') late.push({ peer, channel })
      if (method === 'BasicPublish') peer.send('BasicAck', channel, { deliveryTag: 1 })
      return method === 'BasicConsume'
    })
    expect(await consume({}, SOON_MS)).toMatchObject({ type: 'info', code: 'NO_ANSWER' })
    for (const { peer, channel } of late) {
      peer.send('BasicConsumeOk', channel, { consumerTag: CONSUMER_TAG })
      deliver(peer, channel, 1, 5)
    }
    expect(await publish()).toMatchObject({ type: 'ok' })
    await close()
    expect(late).toHaveLength(1)
    // The client must have dropped the first connection, or the broker would keep holding messages for it.
    expect(server.received('BasicPublish')[0]?.connection).toBe(1)
    expect(acknowledged()).toEqual([])
  })
})
