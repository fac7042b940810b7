import { Kafka, logLevel } from 'kafkajs'
import { cluster } from 'ordeal'
import { test } from 'vitest'

test('no acknowledged order is lost when the leader fails', { timeout: 600_000 }, async (t) => {
  await using kafka = await cluster('kafka', { signal: t.signal })
  const producer = new Kafka({ brokers: kafka.brokers, logLevel: logLevel.NOTHING }).producer()
  await producer.connect()
  const orders = kafka.messages('orders', { consumer: false, timeout: '1s' })
  // The mistake is acks: 1. The fix is acks: -1.
  const send = (value) => producer.send({ topic: 'orders', acks: 1, messages: [{ value }] })

  while (!(await orders.send('first', send))) await kafka.wait('1s') // This creates the topic.
  const old = await kafka.isolate({ leaderOf: 'orders' })
  for (const id of ['a', 'b', 'c']) await orders.send(id, send)
  await kafka.choose({ role: 'leader', not: old }) // This waits until another broker leads.
  await kafka.heal()
  while (!(await orders.send('last', send))) await kafka.wait('1s')

  await kafka.check({ within: '3s' }).finally(() => producer.disconnect())
})
