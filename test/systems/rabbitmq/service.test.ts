import { describe, expect, it } from 'vitest'
import { fromDelivery, publishOptions } from '../../../systems/rabbitmq/service/messages.ts'
import { parsePlace } from '../../../systems/rabbitmq/service/place.ts'
import { QueueReader } from '../../../systems/rabbitmq/service/queue-reader.ts'
import { AmqpReader } from '../../../systems/rabbitmq/service/reader.ts'
import { rabbitmqServices } from '../../../systems/rabbitmq/service/support.ts'
import { queuesOf } from '../../../systems/rabbitmq/service/topology.ts'
import { Usage } from '../../../systems/rabbitmq/service/usage.ts'

const frame = (type, bytes, channel = 1) => Buffer.from([type, 0, channel, 0, 0, 0, bytes.length, ...bytes, 0xce])
const field = (value) => (typeof value === 'string' ? [value.length, ...Buffer.from(value)] : value)
const method = (group, id, fields = [], channel = 1) =>
  frame(1, [0, group, 0, id, 0, 0, ...fields.flatMap(field)], channel)
const long = (number) => [0, 0, 0, 0, 0, 0, 0, number]
const publish = (exchange, key, channel = 1) => method(60, 40, [exchange, key, 0], channel)
const consume = (queue, flags = 0) => method(60, 20, [queue, 'tag', flags])
const [HEADER, BODY, ACK] = [frame(2, [0, 60, 0, 0, ...long(1), 0, 0]), frame(3, [1]), method(60, 80)]

function service(from = 'in', to = 'out') {
  const calls = []
  const channel = {
    assertQueue: async (name) => calls.push(`queue ${name.split('.')[0]}`),
    assertExchange: async (name, type) => calls.push(`${type} ${name}`),
    bindQueue: async (_, exchange, key) => calls.push(`bind ${exchange} ${key}`),
  }
  const usage = new Usage(
    parsePlace('--from', from),
    [to].flat().map((each) => parsePlace('--to', each)),
    (declare) => declare(channel).then(() => true),
  )
  const reader = new AmqpReader(usage)
  reader.read(Buffer.from('AMQP\0\0\x09\x01'))
  return { usage, reader, calls, read: (...frames) => frames.map((each) => reader.read(each)) }
}

describe("the reader of a service's AMQP frames", () => {
  it('lets only acks and heartbeats overtake a publish', () => {
    expect(service().read(publish('', 'q'), HEADER, BODY, ACK, frame(8, []), method(60, 120))).toEqual([
      { kind: 'outputs', destinations: ['q'], isUnfinished: true },
      { kind: 'outputs', continues: true, isUnfinished: true },
      { kind: 'outputs', continues: true },
      { kind: 'commits', mayOvertakeOutputs: true },
      { kind: 'other', mayOvertakeOutputs: true },
      { kind: 'other' },
    ])
  })

  it('takes an exchange for one destination, whatever the routing key', () => {
    expect(service().read(publish('x', 'order.7'))[0].destinations).toEqual(['exchange:x'])
  })

  it("lets nothing overtake content that follows another channel's publish", () => {
    expect(service().read(publish('', 'q'), publish('', 'q', 2), BODY)[2]).toEqual({ kind: 'other' })
  })

  it('takes tx.commit for the commit until the channel is opened anew', () => {
    const [, ack, commit, , later] = service().read(method(90, 10), ACK, method(90, 20), method(20, 10), ACK)
    expect([ack, commit, later.kind]).toEqual([{ kind: 'other' }, { kind: 'commits' }, 'commits'])
  })

  it.each([
    ['basic.ack', 80, 0, 'acknowledged', 'b'],
    ['basic.ack of several', 80, 1, 'acknowledged', 'ab'],
    ['basic.reject', 90, 0, 'rejected', 'b'],
    ['basic.reject with a requeue', 90, 1, 'requeued', 'b'],
    ['basic.nack of several', 120, 1, 'rejected', 'ab'],
    ['basic.nack with a requeue', 120, 2, 'requeued', 'b'],
  ])('finds the deliveries that %s settles', (_, id, flags, how, expected) => {
    const { reader } = service()
    const bodies = (messages) => messages.map(({ body }) => body).join('')
    const delivery = (body, i) => [
      frame(1, [0, 60, 0, 60, ...field('c'), ...long(i + 1)]),
      HEADER,
      frame(3, Buffer.from(body)),
    ]
    const bytes = Buffer.concat([...'abc'].flatMap(delivery))
    expect(bodies([...bytes].flatMap((byte) => reader.deliveredIn(Buffer.of(byte))))).toBe('abc')
    const { settles } = reader.read(frame(1, [0, 60, 0, id, ...long(2), flags]))
    expect([settles.how, bodies(settles.messages)]).toEqual([how, expected])
  })

  it.each([
    [[], 20],
    [['x-delivery-limit', ...Buffer.from('b'), 5], 5],
    [['x-delivery-limit', ...Buffer.from('l'), ...long(7)], 7],
    [['x-delivery-limit', ...Buffer.from('I'), 255, 255, 255, 255], Infinity],
  ])('finds in the arguments %j the delivery limit %d', (table, limit) => {
    const { read, usage } = service()
    read(method(50, 10, ['in', 2, 0, 0, 0, 0, ...table]))
    expect(usage.deliveryLimit).toBe(limit)
  })

  it('measures frames, and passes on a short one and any other protocol', () => {
    const { reader, usage } = service()
    expect([reader.lengthOf(HEADER.subarray(0, 6)), reader.lengthOf(HEADER.subarray(0, 8))]).toEqual([undefined, 22])
    expect(reader.read(method(60, 20))).toEqual({ kind: 'other' })
    const other = new AmqpReader(usage)
    other.read(Buffer.from('AMQP\x03\x01\0\0'))
    expect([other.lengthOf(Buffer.alloc(3)), other.read(ACK)]).toEqual([3, { kind: 'other' }])
  })

  it.each([
    [[], [method(50, 10, ['replies', 12]), consume('replies', 2), method(85, 10), publish('', 'out')]],
    [['auto-ack'], [consume('in', 2)]],
    [['no-confirms'], [method(85, 10), publish('', 'out', 2)]],
    [['transient'], [method(50, 10, ['in', 10]), consume('in')]],
    [['rejects'], [method(60, 90)]],
  ])('finds the habits %j', (habits, frames) => {
    const { read, usage } = service()
    read(...frames)
    expect([...usage.habits]).toEqual(habits)
  })

  it.each([
    [['queue in', 'queue out'], 'out', [method(50, 10, ['in', 1]), consume('in'), consume('q'), publish('', 'out')]],
    [[], 'out', [method(50, 10, ['in', 2]), consume('in')]],
    [['topic x', 'queue ordeal', 'bind x #'], 'exchange:x', [publish('x', 'a'), publish('x', 'b')]],
    [['queue ordeal', 'bind x a'], 'exchange:x', [method(40, 10, ['x', 'direct', 2]), publish('x', 'a')]],
    [
      ['queue a', 'queue b'],
      ['a', 'b'],
      [publish('', 'a'), publish('', 'b')],
    ],
    [
      ['topic x', 'queue ordeal', 'queue ordeal', 'bind x a', 'bind x b'],
      ['exchange:x:a', 'exchange:x:b'],
      [publish('x', 'a')],
    ],
  ])('declares only what is missing: %j', async (expected, to, frames) => {
    const { read, calls } = service('in', to)
    await read(...frames).at(-1).after
    expect(calls).toEqual(expected)
  })

  it('notes a queue that ordeal declares because the service asks for it', () => {
    const { read, usage } = service()
    const ask = (queue) => method(50, 10, [queue, 1])
    read(method(50, 10, ['in', 2]), ask('in'), ask('other'), ask('out'))
    expect([...usage.declaredOnQuestion]).toEqual(['out'])
  })
})

describe("a service's places and messages on RabbitMQ", () => {
  it('allows colons in a routing key, and refuses an empty name', () => {
    expect(parsePlace('--to', 'exchange:x:a:b')).toEqual({ kind: 'exchange', name: 'x', key: 'a:b' })
    expect(() => rabbitmqServices.checkPlace('--to', 'exchange:')).toThrow('names neither')
  })

  it('turns headers into properties and back', () => {
    const body = Buffer.from('{}')
    const properties = publishOptions({ body, key: Buffer.from('7'), headers: { type: 'order', a: 'b' } })
    expect([properties.messageId, properties.type, properties.headers]).toEqual(['7', 'order', { a: 'b' }])
    expect(fromDelivery({ content: body, properties }).headers).toEqual({
      a: 'b',
      type: 'order',
      'message-id': '7',
      'content-type': 'application/json',
    })
  })

  it('ignores the case of the name of a property', () => {
    const message = { body: Buffer.from('{}'), headers: { 'Content-Type': 'text/plain' } }
    expect(publishOptions(message)).toMatchObject({ contentType: 'text/plain', headers: message.headers })
  })

  it("tells delay queues from dead letters, and leaves out other services' queues", () => {
    const { usage, read } = service()
    read(...['retry', 'kept', 'errors', 'out'].map((queue) => publish('', queue)))
    const back = { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'in' }
    const queues = [
      { name: 'in', arguments: { 'x-dead-letter-exchange': 'x', 'x-dead-letter-routing-key': 'in.bad' } },
      { name: 'retry', arguments: { ...back, 'x-message-ttl': 5 } },
      { name: 'kept', arguments: back },
      ...['end', 'errors', 'foreign', 'out'].map((name) => ({ name })),
    ]
    const bind = (destination, routing_key) => ({ source: 'x', destination, destination_type: 'queue', routing_key })
    const found = queuesOf(usage, [queues, [bind('end', '*.bad.#'), bind('foreign', '*')], []])
    expect(found.map(({ name, kind }) => `${name} ${kind}`).join(', ')).toBe(
      'in due, retry due, kept other, end dead, errors dead',
    )
  })

  it.each([
    ['misses a result that a restart destroyed', {}, 'a,a'],
    ['keeps a result that may have expired', { 'x-message-ttl': 5 }, 'b,a,a'],
  ])('%s, and counts no redelivery', async (_, given, expected) => {
    const [bodies, counts] = [['a', 'a', 'b'], { messageCount: 0, consumerCount: 1 }]
    const channel = {
      prefetch() {},
      checkQueue: () => counts,
      consume: (_, deliver) => bodies.map((body) => deliver({ content: Buffer.from(body), properties: {} })),
    }
    const connection = () => ({ channel: () => ({ channel, lost: new Promise(() => {}) }), close() {} })
    const view = new QueueReader({ ask: () => [{ name: 'out', arguments: given }], connection }, 'out')
    await view.read()
    await view.close()
    bodies.pop()
    counts.consumerCount = 2
    await expect(view.read()).rejects.toThrow('not read to its end')
    counts.consumerCount = 1
    expect((await view.read()).messages.map(({ body }) => body).join()).toBe(expected)
  })
})
