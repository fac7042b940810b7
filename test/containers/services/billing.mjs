// A service for billing.test.ts, on either broker: `node billing.mjs ADDRESS STYLE`. It is correct, unless STYLE names a mistake.
// 'hasty' gives each order up without waiting until the invoice is stored, and 'latest' begins at the end of a new partition.
const [address, style] = process.argv.slice(2)

if (address.startsWith('amqp:')) {
  const connection = await (await import('amqplib')).connect(address)
  // To exit after an error is correct, since ordeal starts the service again.
  connection.on('close', () => process.exit(1))
  const channel = await (style === 'hasty' ? connection.createChannel() : connection.createConfirmChannel())
  await channel.consume('orders', async (order) => {
    channel.sendToQueue('invoices', order.content, { persistent: true })
    if (style !== 'hasty') await channel.waitForConfirms()
    channel.ack(order)
  })
} else {
  const kafka = new (await import('kafkajs')).default.Kafka({ brokers: address.split(','), logLevel: 0 })
  const producer = kafka.producer()
  const consumer = kafka.consumer({ groupId: 'billing', heartbeatInterval: 200, maxWaitTimeInMs: 200 })
  consumer.on(consumer.events.CRASH, () => process.exit(1))
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topic: 'orders', fromBeginning: style !== 'latest' })
  await consumer.run({
    async eachMessage({ message: { value } }) {
      const stored = producer.send({ topic: 'invoices', messages: [{ value }] })
      if (style !== 'hasty') await stored
    },
  })
}
