/**
 * This NestJS service uses RabbitMQ with the defaults. With MODE=safest, it acknowledges an order after its invoice is
 * confirmed. NestJS expects an envelope: {"pattern": "order", "data": {"id": 1}}.
 */
import { ClientProxyFactory, Transport } from '@nestjs/microservices'
import { lastValueFrom } from 'rxjs'
import { microservice } from './nest.js'

const { AMQP_URL, IN, OUT, MODE } = process.env
const safest = MODE === 'safest'
const transport = Transport.RMQ
const common = { urls: [AMQP_URL], queueOptions: { durable: true, arguments: { 'x-queue-type': 'quorum' } } }
const invoices = ClientProxyFactory.create({ transport, options: { ...common, queue: OUT, persistent: safest } })
const emitInvoice = (order) => invoices.emit('invoice', { invoice: `INV-${order.id}` })

function bill(order) {
  emitInvoice(order)
}

async function billSafely(order, context) {
  try {
    await lastValueFrom(emitInvoice(order), { defaultValue: undefined })
  } catch (error) {
    // The exit requeues the order once. Rejecting it in a loop could use up the queue's delivery limit.
    console.error(error)
    process.exit(1)
  }
  context.getChannelRef().ack(context.getMessage())
}

const options = { ...common, queue: IN, ...(safest && { noAck: false, prefetchCount: 20, gracefulShutdown: true }) }
const app = await microservice({ transport, options }, 'order', safest ? billSafely : bill)
if (safest) app.enableShutdownHooks()
await invoices.connect()
await app.listen()
