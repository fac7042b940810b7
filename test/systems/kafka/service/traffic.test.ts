import * as kafka from '@platformatic/kafka'
import { describe, expect, it } from 'vitest'
import { requestIn } from '../../../../systems/kafka/service/requests.ts'
import { Traffic } from '../../../../systems/kafka/service/traffic.ts'

function frame(key, version, body, isCompact) {
  const header = kafka.Writer.create().appendInt16(key).appendInt16(version).appendInt32(7).appendString('app', false)
  return (isCompact ? header.appendTaggedFields() : header).appendFrom(body).prependLength().buffer
}

/** The client library encodes the request, so the tests do not share the reader's idea of its layout. */
function encoded(api, ...args) {
  const frames = []
  const send = (key, version, body, _parse, isCompact) => frames.push(frame(key, version, body(), isCompact))
  ;({ ...kafka })[api].api({ send }, ...args)
  return frames[0]
}

const versions = (name) => Object.keys(kafka).filter((each) => new RegExp(`^${name}V\\d+$`).test(each))
const records = ['a', 'b'].flatMap((topic) =>
  [0, 1].map((partition) => ({ topic, partition, value: Buffer.alloc(200) })),
)
const metadata = kafka.Writer.create().appendInt16(0).appendInt32(1).appendString('orders', false).buffer
const commitOf = (...offsets) => [
  {
    name: 'orders',
    partitions: offsets.map((offset, partitionIndex) => ({
      partitionIndex,
      committedOffset: BigInt(offset),
      committedLeaderEpoch: 0,
      committedMetadata: 'note',
    })),
  },
]
const join = (api, member) =>
  encoded(api, 'g', 45_000, 300_000, member, null, 'consumer', [{ name: 'range', metadata }])

describe('the reader of Kafka requests', () => {
  it('takes the topics of a Produce for its destinations', () => {
    const produce = encoded('produceV9', 1, 100, records, {})
    expect(new Traffic().reader(Symbol()).read(produce)).toEqual({ kind: 'outputs', destinations: ['a', 'b'] })
  })

  const joined = { kind: 'consume', group: 'g', member: 'm' }
  for (const [name, args, expected] of [
    ['produce', [1, 100, records, {}], { kind: 'outputs', acks: 1, written: ['a', 'b'] }],
    [
      'offsetCommit',
      ['g', 1, 'm', null, commitOf(2, 7)],
      {
        kind: 'commits',
        group: 'g',
        committed: [2, 7].map((offset, partition) => ({ topic: 'orders', partition, offset })),
      },
    ],
    ['heartbeat', ['g', 1, 'm', null], joined],
    ['syncGroup', ['g', 1, 'm', null, 'consumer', 'range', []], joined],
    ['initProducerId', ['t', 100, -1n, -1], { kind: 'other', transactionalId: 't' }],
    ['txnOffsetCommit', ['t', 'g', 1n, 0, 1, 'm', null, []], { kind: 'other', group: 'g' }],
    ['endTxn', ['t', 1n, 0, true], { kind: 'commits' }],
    [
      'consumerGroupHeartbeat',
      ['g', 'm', 0, null, 'rack', 100, ['orders'], null, null, []],
      { ...joined, protocol: 'consumer', subscribed: ['orders'] },
    ],
  ])
    it.each(versions(name))('understands %s', (api) => expect(requestIn(encoded(api, ...args))).toEqual(expected))

  it.each(versions('joinGroup'))('understands %s', (api) => {
    expect(requestIn(join(api, 'm'))).toEqual({ ...joined, protocol: 'classic', subscribed: ['orders'] })
  })

  it('finds the inputs that each commit newly covers', () => {
    const traffic = new Traffic()
    for (const offset of [1, 2, 3])
      traffic.noteInput({ topic: 'orders', topicId: 'id', partitionIndex: 0 }, offset, offset)
    const reader = traffic.reader(Symbol())
    const covered = (offset) =>
      reader.read(encoded('offsetCommitV9', 'g', 1, 'm', null, commitOf(offset))).settles?.messages
    expect([3, 3, 5].map(covered)).toEqual([[1, 2], undefined, [3]])
    traffic.noteInput({ topic: 'orders', topicId: 'id', partitionIndex: 0 }, 4, 4)
    expect(covered(5)).toEqual([4])
  })

  it('finds deliveries only on a connection that fetches, even if an id is split', () => {
    const reader = new Traffic().reader(Symbol())
    const delivered = (text) => String(reader.deliveredIn(Buffer.from(text))[0]?.body)
    expect(reader.deliveredIn(Buffer.from('123456789'))).toEqual([])
    reader.read(frame(1, 12, kafka.Writer.create(), true))
    expect(['a 12345', '6789', ' b'].map(delivered)).toEqual(['a 12345', 'a 123456789', '23456789 b'])
  })

  it('notices a share group, and does not take it for a consumer', () => {
    const traffic = new Traffic()
    const heartbeat = frame(76, 1, kafka.Writer.create().appendString('g'), true)
    expect([traffic.reader(Symbol()).read(heartbeat), traffic.hasShareGroup]).toEqual([{ kind: 'other' }, true])
  })

  it('reads the ids of topics from version 13 of Produce', () => {
    const id = '01234567-89ab-cdef-0123-456789abcdef'
    const body = kafka.Writer.create().appendString(null).appendInt16(-1).appendInt32(100)
    body.appendArray([id], (each) => each.appendUUID(id).appendUnsignedVarInt(1))
    expect(requestIn(frame(0, 13, body, true)).written).toEqual([id])
  })

  it('lets a truncated request pass', () => {
    const whole = encoded('produceV7', -1, 100, records, {})
    for (let length = 4; length < 60; length++)
      expect(requestIn(whole.subarray(0, length))).toEqual({ kind: length < 8 ? 'other' : 'outputs' })
  })

  it('notes an unnamed member only if the broker admits it without an id', () => {
    const [traffic, old, recent] = [new Traffic(), Symbol(), Symbol()]
    traffic.reader(old).read(join('joinGroupV3', ''))
    traffic.reader(recent).read(join('joinGroupV4', ''))
    expect([...traffic.groups.get('g').unnamed]).toEqual([old])
  })
})

describe("a Kafka service's habits", () => {
  it.each([
    [0, ['no-confirms']],
    [1, ['leader-acks']],
    [-1, []],
  ])('with acks=%i are %j', (acks, habits) => {
    const traffic = new Traffic()
    traffic.reader(Symbol()).read(encoded('produceV9', acks, 100, records, {}))
    expect(traffic.habits()).toEqual(habits)
  })

  const busy = [0, 0.3, 0.6, 0.9, 7.4]
  it.each([
    [
      'include timed commits although restarts disturb the timer',
      [[5, 10, 20], [5, 10.1, 10.4], [5]],
      ['timed-commits'],
    ],
    ['do not take two equal stalls for a timer', [busy, busy], []],
    ['do not take slow and irregular work for a timer', [[0, 1, 3, 6, 10]], []],
    ['do not compare the commits of different connections', [[0], [5], [10], [15]], []],
  ])('%s', (_, connections, habits) => {
    const traffic = new Traffic()
    for (const seconds of connections) {
      let now = 0
      const reader = traffic.reader(Symbol(), () => now * 1000)
      for (now of seconds) reader.read(encoded('offsetCommitV8', 'g', 1, 'm', null, []))
    }
    expect(traffic.habits()).toEqual(habits)
  })
})
