import { connect } from 'amqplib'
import { cluster } from 'ordeal'
import { test } from 'vitest'

test('no published job is lost when a node hangs and dies', { timeout: 600_000 }, async (t) => {
  await using rabbit = await cluster('rabbitmq', { signal: t.signal })
  const jobs = rabbit.messages('jobs', { consumer: false, timeout: '2s' })
  let channel
  const forget = () => (channel = undefined) // The next send then connects again.
  // The mistake is to await no confirm. Use createConfirmChannel() and waitForConfirms().
  async function publish(id) {
    channel ??= await (await connect(rabbit.endpoint('n1'))).on('error', forget).on('close', forget).createChannel()
    if (id === 'first') await channel.assertQueue('jobs', { arguments: { 'x-queue-type': 'quorum' } })
    channel.sendToQueue('jobs', Buffer.from(id), { persistent: true })
  }

  while (!(await jobs.send('first', publish))) await rabbit.wait('1s')
  await rabbit.pause('n1')
  for (const id of ['a', 'b', 'c']) await jobs.send(id, publish)
  await rabbit.kill('n1')
  await rabbit.heal()
  while (!(await jobs.send('last', publish))) await rabbit.wait('1s')
  await rabbit.check({ within: '3s' })
})
