/** This correct RabbitMQ service runs behind `npm start`, which first waits 20 s. Any error ends the process. */
import { connect } from 'amqplib'

const { AMQP_URL, IN, OUT } = process.env

function exit(reason) {
  console.error(reason)
  process.exit(1)
}

const connection = await connect(AMQP_URL)
connection.on('close', () => exit('The connection closed.'))
const channel = await connection.createConfirmChannel()
channel.on('return', () => exit('The broker could not route an invoice.'))
await channel.prefetch(20)
await channel.consume(IN, (order) => {
  if (order === null) exit('The broker cancelled the subscription.')
  const invoice = Buffer.from(JSON.stringify({ invoice: `INV-${JSON.parse(order.content).id}` }))
  const confirmed = (error) => (error ? exit(error) : channel.ack(order))
  channel.sendToQueue(OUT, invoice, { persistent: true, mandatory: true }, confirmed)
})
