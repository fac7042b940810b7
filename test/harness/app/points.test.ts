import { setImmediate as turn } from 'node:timers/promises'
import { expect, it, onTestFinished, vi } from 'vitest'
import { DatabaseReader } from '../../../harness/app/database.ts'
import { Gate } from '../../../harness/app/gate.ts'
import { aimAt, pointsOf } from '../../../harness/app/points.ts'
import { Trails } from '../../../harness/app/trails.ts'

const FIRST = 123_456_000
const isInput = (id) => id >= FIRST && id < FIRST + 100

/** A chunk is a frame. A `head` begins a publish, which a `body` ends. */
const KINDS = { head: 'outputs', body: 'outputs', zipped: 'outputs', consume: 'consume', ack: 'commits' }
const brokerReader = {
  lengthOf: ({ length }) => length,
  read(frame) {
    const [word] = String(frame).split(' ')
    return {
      kind: KINDS[word],
      isUnfinished: word === 'head',
      continues: word === 'body',
      mayOvertakeOutputs: word === 'ack',
    }
  },
}

function relay(haveBegun = () => true) {
  const trails = new Trails({ has: isInput, haveBegun, isOpen: () => true, namedBy: () => [] })
  const gate = new Gate()
  const database = new DatabaseReader(isInput)
  function connect(place) {
    const stream = gate.pass(place === 'brokers' ? brokerReader : database, trails.tap('app1', place))
    const passed = []
    stream.on('data', (bytes) => passed.push(String(bytes))).on('error', () => passed.push('reset'))
    /** Sends the requests for the input with this number, which replaces #, and returns those that have passed since. */
    return async (number, ...requests) => {
      for (const request of requests) stream.write(request.replace('#', FIRST + number))
      await turn()
      return passed.splice(0).map((text) => text.replace(FIRST + number, '#'))
    }
  }
  return { trails, gate, connect }
}

async function learned(toDatabase, toBroker) {
  const { trails, connect, ...rest } = relay()
  const database = connect('db')
  const broker = connect('brokers')
  for (let number = 0; number < 10; number++) {
    await database(number, ...toDatabase, ...(number === 3 ? ['rarely #'] : []))
    await broker(number, ...toBroker)
  }
  return { trails, connect, ...rest, points: pointsOf(trails, 10) }
}

const TRANSACTION = ['begin;', 'select #', 'other;', 'insert #', 'commit']
const nameOf = ({ place, request }) => `${place} ${request ? request.number + (request.follows ? '+' : '') : 'any'}`

it.each([
  [TRANSACTION, ['head', 'body #', 'ack #'], ['db 1', 'db 2', 'db 2+', 'brokers 1']],
  [['insert #'], ['ack #'], ['db 1']],
  [['insert #'], ['zipped'], ['db 1', 'brokers any']],
  [[], ['zipped'], []],
])('the requests %j and %j give the points %j', async (toDatabase, toBroker, expected) => {
  expect((await learned(toDatabase, toBroker)).points.map(nameOf)).toEqual(expected)
})

it.each([
  [0, ['begin;']],
  [1, ['begin;', 'select #', 'other;']],
  [2, ['begin;', 'select #', 'other;', 'insert #']],
])(
  'the point with index %i holds one request of one new input, and the rest of its connection',
  async (index, passing) => {
    const { gate, connect, points } = await learned(TRANSACTION, [])
    gate.hold(
      1,
      aimAt(points[index], (id) => id > FIRST + 20),
    )
    const first = connect('db')
    expect(await first(20, ...TRANSACTION)).toEqual(TRANSACTION)
    expect(await first(21, ...TRANSACTION)).toEqual(passing)
    expect(await connect('db')(22, ...TRANSACTION)).toEqual(TRANSACTION)
    gate.release(1)
    expect(await first(21)).toEqual(TRANSACTION.slice(passing.length))
  },
)

it('a database that the service uses only at its start has no point, since no input would reach it', async () => {
  let haveBegun = false
  const { trails, connect } = relay(() => haveBegun)
  await connect('migrations')(0, 'login', 'create table')
  haveBegun = true
  await connect('db')(0, 'insert #')
  expect(pointsOf(trails, 1).map(nameOf)).toEqual(['db 1'])
})

it('a publish is held from its first frame, although its id is in the last, so that an acknowledgement can overtake it', async () => {
  const { gate, connect, points, trails } = await learned([], ['head', 'body #'])
  gate.hold(
    1,
    aimAt(points[0], () => true),
  )
  expect(await connect('brokers')(20, 'head', 'body #', 'ack #')).toEqual(['ack #'])
  expect(trails.of(FIRST + 20)).toEqual([{ what: 'held', instance: 'app1', place: 'brokers' }])
})

it('a refusal resets only connections that carry outputs and no inputs', async () => {
  const { gate, connect, trails } = await learned(['insert #'], [])
  const consumer = connect('brokers')
  await consumer(0, 'zipped', 'consume')
  expect(gate.counts.outputs - gate.counts.separateOutputs).toBe(1)
  gate.hold(1, 'refusal')
  expect(await consumer(20, 'zipped', 'ack #')).toEqual(['zipped', 'ack #'])
  const database = connect('db')
  expect(await database(21, 'ping')).toEqual(['ping'])
  expect(await database(21, 'insert #', 'commit')).toEqual(['reset'])
  expect(trails.of(FIRST + 21).map(({ what }) => what)).toEqual(['failed'])
})

it.each([
  [2_000, false, 'killed'],
  [30_000, false, 'acknowledged'],
  [30_000, true, 'killed'],
])(
  'an instance that finishes another input %i ms after an acknowledgement (a hold is in force: %s) ends the trail with %s',
  (laterMs, isHolding, last) => {
    vi.useFakeTimers({ toFake: ['performance'] })
    onTestFinished(() => void vi.useRealTimers())
    const namedBy = ({ body }) => [Number(body)]
    const trails = new Trails({ has: isInput, haveBegun: () => true, isOpen: (id) => id === FIRST, namedBy })
    const tap = trails.tap('app1', 'brokers')
    const settles = { how: 'acknowledged', messages: [{ body: FIRST }] }
    tap.trace({ kind: 'outputs' }, Buffer.from(String(FIRST))).note('held')
    tap.trace({ kind: 'commits', settles }, Buffer.of()).note('passed')
    vi.advanceTimersByTime(laterMs)
    tap.noteDelivery({ body: FIRST + 1 })
    trails.noteOnInstance('app1', 'killed', isHolding)
    expect(trails.of(FIRST).at(-1).what).toBe(last)
  },
)

it('lists the publish of a poller last, although the other instance makes most of them', async () => {
  const { trails, connect } = relay()
  const database = connect('db')
  for (let number = 0; number < 10; number++) {
    await database(number, 'insert #', 'insert #', 'commit')
    trails.tap(number < 6 ? 'app2' : 'app1', 'brokers').trace({ kind: 'outputs' }, Buffer.from(`${FIRST + number}`))
  }
  expect(pointsOf(trails, 5).map(nameOf)).toEqual(['db 1', 'db 2', 'db 2+', 'brokers 1'])
})
