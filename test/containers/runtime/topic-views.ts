/** Tries the views of topics and queues on a cluster that another test has started. The cases run side by side. */
import { connect } from 'amqplib'
import { Kafka, logLevel } from 'kafkajs'
import { expect, vi } from 'vitest'
import { applicationSupport as kafkaSupport } from '../../../systems/kafka/applications.ts'
import { applicationSupport as rabbitSupport } from '../../../systems/rabbitmq/applications.ts'

const eventually = (work) => vi.waitFor(work, { timeout: 90_000, interval: 200 })
const bodies = ({ messages }) => messages.map(({ body, isTombstone }) => (isTombstone ? 'tombstone' : body)).join()
const places = ({ elsewhere }) => elsewhere.map((each) => `${each.place} ${each.kind} ${bodies(each)}`).sort()
const expectBacklog = (view, backlog) => eventually(async () => expect(await view.backlogs()).toEqual([backlog]))

export async function expectKafkaViews({ brokers }) {
  const support = kafkaSupport(() => brokers.map((at, i) => ({ name: `n${i + 1}`, address: at.split(':')[0] })), {}, {})
  const client = new Kafka({ brokers, logLevel: logLevel.NOTHING, connectionTimeout: 20_000, retry: { retries: 20 } })
  const [admin, producer] = [client.admin(), client.producer({ transactionalId: 'bills' })]
  const consumer = client.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 })
  const view = support.view('bills')
  expect([await view.backlogs(), await support.partitions('bills')]).toEqual([[], 0])
  await expect(view.read()).rejects.toThrow('no topic bills')
  expect(await Promise.all([support.partitions('bills', 1), support.partitions('bills.DLT', 2)])).toEqual([1, 2])
  await Promise.all([admin.connect(), producer.connect(), consumer.connect()])
  for (const [end, topic, ...values] of [
    ['commit', 'bills', 'a', null],
    ['abort', 'bills', 'b'],
    ['commit', 'bills.DLT', 'c'],
  ]) {
    const transaction = await producer.transaction()
    await transaction.send({ topic, messages: values.map((value) => ({ value })) })
    await transaction[end]()
  }
  await consumer.subscribe({ topic: 'bills', fromBeginning: true })
  await consumer.run({ autoCommit: false, eachMessage: async () => {} })
  await expectBacklog(view, { group: 'billing', consumers: 1, left: 2 })
  await consumer.commitOffsets([{ topic: 'bills', partition: 0, offset: '1' }])
  const read = await eventually(view.read)
  expect([bodies(read), places(read), read.unsettled]).toEqual([
    'a,tombstone',
    ['the topic bills.DLT dead c'],
    undefined,
  ])
  expect(read.messages.map(({ passedBy }) => passedBy)).toEqual([['billing'], []])
  await consumer.commitOffsets([{ topic: 'bills', partition: 0, offset: '2' }])
  await consumer.disconnect()
  await expectBacklog(view, { group: 'billing', consumers: 0, left: 0 })

  const later = support.view('bills')
  await admin.fetchTopicOffsets('bills')
  await admin.deleteTopicRecords({ topic: 'bills', partitions: [{ partition: 0, offset: '1' }] })
  expect((await eventually(view.read)).unsettled).toBe('the start of partition 0 was deleted')
  expect(await eventually(later.read)).not.toHaveProperty('unsettled')
  await Promise.all([admin.disconnect(), producer.disconnect()])
}

const QUORUM = { 'x-queue-type': 'quorum' }
const SINGLE = { 'x-single-active-consumer': true }

/** A view of a busy broker may say that messages are still arriving. */
const expectSettled = (view, own, elsewhere = []) =>
  eventually(async () => {
    const read = await view.read()
    expect([bodies(read), places(read), read.unsettled]).toEqual([own, elsewhere, undefined])
  })

async function heldByConsumer({ name, view, channel, send }) {
  await channel.consume(name, () => {})
  await send('a')
  expect(await eventually(view.backlogs)).toEqual([{ consumers: 1, left: 1 }])
  expect((await eventually(view.read)).unsettled).toBe('consumers still hold or await 1 message')
  channel.ackAll()
  await Promise.all([expectSettled(view, ''), expectBacklog(view, { consumers: 1, left: 0 })])
}

async function readTwice({ view, send }) {
  await send(...'abcdefghijkl')
  for (const _ of [1, 2]) await expectSettled(view, 'a,b,c,d,e,f,g,h,i,j,k,l').then(view.close)
}

async function atDeliveryLimit({ view, send }) {
  await send('a')
  for (const _ of [1, 2]) await expectSettled(view, 'a')
  await view.close()
  await eventually(async () => expect((await view.read()).unsettled).toContain('delivery limit'))
}

async function withoutBacklog({ view, send }) {
  await send('a', 'b')
  expect(await eventually(view.backlogs)).toEqual([])
  await expectSettled(view, 'a,b')
}

async function movedElsewhere({ name, view, channel, send }) {
  await channel.assertQueue('bin')
  await channel.assertQueue('later', { messageTtl: 600_000, deadLetterExchange: '', deadLetterRoutingKey: name })
  channel.sendToQueue('later', Buffer.from('b'))
  await send('a')
  channel.reject(await channel.get(name), false)
  await expectBacklog(view, { consumers: 0, left: 1 })
  await expectSettled(view, '', ['the queue bin dead a', 'the queue later due b'])
}

const QUEUES = {
  classic: [{}, heldByConsumer],
  quorum: [QUORUM, heldByConsumer],
  single: [{ ...QUORUM, ...SINGLE }, readTwice],
  passing: [SINGLE, readTwice, { autoDelete: true }],
  limited: [{ ...QUORUM, 'x-delivery-limit': 0 }, atDeliveryLimit],
  stream: [{ 'x-queue-type': 'stream' }, withoutBacklog],
  rejecting: [{}, movedElsewhere],
  private: [{}, ({ view }) => eventually(() => expect(view.read()).rejects.toThrow('exclusive')), { exclusive: true }],
}

export async function expectRabbitViews({ url, check }) {
  const address = new URL(url).hostname
  const support = rabbitSupport(() => [{ name: 'n1', address }], {}, 0)
  const headers = { authorization: `Basic ${btoa('guest:guest')}`, 'content-type': 'application/json' }
  const put = (path, body) =>
    fetch(`http://${address}:15672/api/${path}`, { method: 'PUT', headers, body: JSON.stringify(body) })
  await put('vhosts/shop', {})
  const definition = { 'dead-letter-exchange': '', 'dead-letter-routing-key': 'bin' }
  await put('policies/shop/dead', { pattern: '^rejecting$', definition })
  const connection = await connect(`${url}/shop`)
  const cases = Object.entries(QUEUES).map(async ([name, [given, work, options]]) => {
    const [view, channel] = [support.view(name), await connection.createConfirmChannel()]
    await channel.assertQueue(name, { ...options, arguments: given })
    const send = (...all) =>
      all.map((body) => channel.sendToQueue(name, Buffer.from(body))) && channel.waitForConfirms()
    await work({ name, view, channel, send }).finally(view.close)
  })
  await Promise.all(cases)
  await eventually(async () => expect(await support.leaderOf('classic', 0)).toBe('n1'))
  // Neither another vhost nor an exclusive queue makes the broker look stuck.
  expect(await check().catch(String)).toMatch(/^(?!.*stuck).*no operation was recorded/is)
  await connection.close()
}
