/** This NestJS service uses Kafka with the defaults. With MODE=safest, it awaits each invoice and starts at the earliest offset. */
import { ClientProxyFactory, Transport } from '@nestjs/microservices'
import { lastValueFrom } from 'rxjs'
import { microservice } from './nest.js'

const { BROKERS, IN, OUT, MODE } = process.env
const safest = MODE === 'safest'
const transport = Transport.KAFKA
const client = { brokers: BROKERS.split(',') }
const invoices = ClientProxyFactory.create({ transport, options: { client, producerOnlyMode: true } })

const options = {
  client,
  consumer: { groupId: `billing-${IN}` },
  ...(safest && { subscribe: { fromBeginning: true } }),
}
const app = await microservice({ transport, options }, IN, async (order) => {
  const sent = invoices.emit(OUT, { invoice: `INV-${order.id}` })
  if (safest) await lastValueFrom(sent)
})
if (safest) app.enableShutdownHooks()
await invoices.connect()
await app.listen()
