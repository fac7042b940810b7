/** Compares ordeal's sending path with the least code that sends the same windows with the same library, by turns on one cluster. */
import { Producer } from '@platformatic/kafka'
import { connect } from 'amqplib'
import { Conductor } from '../../../harness/conductor/conductor.ts'
import { encodeOp } from '../../../harness/core/history/history-file.ts'
import { Random } from '../../../harness/core/random.ts'
import { createLog } from '../../../harness/execute/declare-ahead.ts'
import { source } from '../../../harness/generator/source.ts'
import { timeLimit } from '../../../harness/generator/time-limit.ts'
import { driveAsync } from '../../../harness/run/drive/drive-async.ts'
import { LOG_SCHEMA } from '../../../harness/workloads/log-schema.ts'
import { nextMessages } from '../../../harness/workloads/next-messages.ts'
import { QUEUE_SCHEMA } from '../../../harness/workloads/queue/schema.ts'
import { notingAddresses, startNodes } from '../support/cluster.ts'

const [CLIENTS, WINDOW, BATCH, TURN_MS] = [12, 500, 100, 3_000]
const times = (length, make) => Array.from({ length }, (_, i) => make(i))
const content = (i) => Buffer.from(String(1e6 + i))

const MINIMAL = {
  async kafka(address) {
    const producer = new Producer({ clientId: 'minimal', bootstrapBrokers: [address] })
    const batch = () =>
      producer.send({ acks: -1, messages: times(BATCH, (i) => ({ topic: 'k0', partition: 0, value: content(i) })) })
    return { send: () => Promise.all(times(WINDOW / BATCH, batch)), close: () => producer.close() }
  },
  async rabbitmq(address) {
    const connection = await connect(`amqp://${address}`, { noDelay: true })
    const channel = await connection.createConfirmChannel()
    await channel.assertQueue('k0', { arguments: { 'x-queue-type': 'quorum' } })
    const send = () => {
      times(WINDOW, (i) => channel.sendToQueue('k0', content(i), { persistent: true, mandatory: true }))
      return channel.waitForConfirms()
    }
    return { send, close: () => connection.close() }
  },
}

export async function besideMinimalClient(system, f) {
  const addresses = {}
  const cluster = await startNodes(notingAddresses(system, addresses), `minimal-${process.pid}`)
  try {
    if (f === 'send') await createLog(cluster, 'k0')
    const open = (i) => MINIMAL[system.name](`${Object.values(addresses)[i % 3]}:${system.clientPort}`)
    await (await open(0)).close()
    const turn = async () => ({
      minimal: await profiled(() => byMinimal(open)),
      ordeal: await profiled(() => byOrdeal(cluster, f)),
    })
    const figures = { cold: await turn(), warm: await turn() }
    return { figures, met: figures.warm.ordeal.perSecond > 0 }
  } finally {
    await cluster.stop()
  }
}

async function profiled(send) {
  const [beganMs, before] = [performance.now(), process.cpuUsage()]
  const messages = await send()
  const { user, system } = process.cpuUsage(before)
  return {
    perSecond: Math.round((1000 * messages) / (performance.now() - beganMs)),
    cpuUsEach: Math.round((user + system) / messages),
  }
}

async function byMinimal(open) {
  const endMs = performance.now() + TURN_MS
  let messages = 0
  const work = async (i) => {
    const client = await open(i)
    for (; performance.now() < endMs; messages += WINDOW) await client.send()
    await client.close()
  }
  await Promise.all(times(CLIENTS, work))
  return messages
}

/** The ops are encoded as for the history, but not written. */
async function byOrdeal({ nodes, open }, f) {
  const sends = source({
    random: Random.stream(1, 'sends'),
    state: 1,
    draw: (next) => nextMessages(f, 'k0', next, WINDOW),
  })
  const phases = [{ phase: 'main', generator: timeLimit(TURN_MS * 1e6, sends) }]
  const schema = { ...LOG_SCHEMA, ...QUEUE_SCHEMA }
  const conductor = new Conductor({ phases, schema, nodes, concurrency: CLIENTS, inFlight: WINDOW })
  let messages = 0
  const record = (ops) => {
    for (const op of ops) if (encodeOp(op) && op.type === 'ok') messages++
  }
  const beganNs = process.hrtime.bigint()
  await driveAsync({
    conductor,
    cluster: { nodes, open },
    record,
    deadlineMs: 10_000,
    nowNs: () => Number(process.hrtime.bigint() - beganNs),
  })
  return messages
}
