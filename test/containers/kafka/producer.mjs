// A producer for producers.test.ts. Its argument plants a bug, which begins with its tenth request.
import { createInterface } from 'node:readline'
import kafkajs from 'kafkajs'

const [bug] = process.argv.slice(2)
const producer = new kafkajs.Kafka({ brokers: process.env.ORDEAL_TARGETS.split(','), logLevel: 0 }).producer()
await producer.connect()
for await (const line of createInterface({ input: process.stdin })) {
  const { id, key, value, deadlineMs } = JSON.parse(line)
  const answer = (type) => process.stdout.write(`${JSON.stringify({ id, type })}\n`)
  if (bug === 'stuck' && id >= 10) answer('fail')
  else if (bug === 'late-loss' && id === 10) setTimeout(answer, deadlineMs + 300, 'ok')
  else
    producer.send({ topic: key, messages: [{ value: String(value) }] }).then(
      () => answer('ok'),
      () => answer('info'),
    )
}
