import { connect } from 'amqplib'
import { cluster } from 'ordeal'
import { test } from 'vitest'

test('no published job is lost when a node hangs and dies', { timeout: 600_000 }, async (t) => {
  await using rabbit = await cluster('rabbitmq', { signal: t.signal })
  const connection = await connect(rabbit.endpoint('n1'))
  connection.on('error', () => {}) // The kill breaks the connection.
  const channel = await connection.createChannel()
  await channel.assertQueue('jobs', { arguments: { 'x-queue-type': 'quorum' } })
  const jobs = rabbit.messages('jobs', { consumer: false, timeout: '1s' })
  // The mistake is to await no confirm. Use createConfirmChannel() and waitForConfirms().
  const publish = async (id) => {
    channel.sendToQueue('jobs', Buffer.from(id), { persistent: true })
  }

  await jobs.send('first', publish)
  await rabbit.pause('n1')
  for (const id of ['a', 'b', 'c']) await jobs.send(id, publish)
  await rabbit.kill('n1')

  await rabbit.check({ within: '3s' })
})
