// A service for billing.test.ts. On either broker, it gives each order up without waiting until the invoice is stored.
const [address] = process.argv.slice(2)

if (address.startsWith('amqp:')) {
  const channel = await (await (await import('amqplib')).connect(address)).createChannel()
  await channel.consume('orders', (order) => {
    channel.sendToQueue('invoices', order.content, { persistent: true })
    channel.ack(order)
  })
} else {
  const kafka = new (await import('kafkajs')).default.Kafka({ brokers: address.split(','), logLevel: 0 })
  const producer = kafka.producer()
  const consumer = kafka.consumer({ groupId: 'billing', heartbeatInterval: 200, maxWaitTimeInMs: 200 })
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ message: { value } }) => void producer.send({ topic: 'invoices', messages: [{ value }] }),
  })
}
