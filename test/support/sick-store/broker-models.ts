/** Correct queues, exchanges and logs. */
import { REFUSED } from './data.ts'

/** A member of the consumer group loses its logs after this long without a poll. */
const SESSION_MS = 300

const push = ({ data, key, value }) => data.push(key, value)

function consume({ data, key, value: { take } }) {
  const deliveries = data.take(key, 0, take).map((message) => [message, 0, 0, 1])
  return { deliveries, ended: deliveries.length === take ? 'taken' : 'idle' }
}

const drain = (call) => ({ ...consume({ ...call, value: { take: Infinity } }), ready: 0, held: 0 })

export const queue = { declare: () => null, publish: push, consume, drain }

export const pubsub = {
  subscribe({ data, key, value: { exchange, pattern } }) {
    const topic = pattern.replaceAll('.', '\\.').replaceAll('*', '\\w+').replaceAll('#', '.+')
    data.push(exchange, { key, routes: exchange === 'fanout' ? /^/ : new RegExp(`^${topic}$`) })
    return null
  },
  emit({ data, value }) {
    const bindings = data.list(value.exchange).filter(({ routes }) => routes.test(value.route))
    for (const key of new Set(bindings.map(({ key }) => key))) data.push(key, value.event)
    return value
  },
  consume,
  drain,
}

const recordsOf = (data, key, from) => [...data.list(key).entries()].slice(from)

export const log = {
  send: ({ data, key, value }) => [data.list(key).length, data.push(key, value)],
  poll({ data, key, client }) {
    const from = client.positions[key] ?? 0
    const records = recordsOf(data, key, from)
    client.positions[key] = from + records.length
    return { from, next: client.positions[key], records }
  },
}

export const producerLog = { ...log, control: log.send, 'read-late-acks': () => [] }
export const producerQueue = { ...queue, control: push, 'read-late-acks': () => [] }

/** Each poll of a member is a rebalance, which gives it the logs with uncommitted records that no other member is working on. */
function rebalance({ data, client, nowMs }) {
  const revoked = Object.keys(client.positions)
  client.positions = {}
  for (const key of client.subscribed) {
    const { offset = 0, untilMs = 0 } = data.get(`group ${key}`) ?? {}
    if (untilMs > nowMs || offset === data.list(key).length) continue
    data.set(`group ${key}`, { offset, owner: client, untilMs: nowMs + SESSION_MS })
    client.positions[key] = offset
  }
  return [
    ['revoked', revoked],
    ['assigned', Object.keys(client.positions)],
  ]
}

function pollStep(call) {
  const changes = call.client.subscribed ? rebalance(call) : []
  const polled = Object.keys(call.client.positions).map((key) => [key, log.poll({ ...call, key }).records])
  return [...changes, ['poll', Object.fromEntries(polled.filter(([, records]) => records.length > 0))]]
}

function runSteps(call) {
  const { data, client, value: steps } = call
  const offsets = Object.entries(steps.find(([kind]) => kind === 'commit')?.[1] ?? {})
  const isFenced = offsets.some(([key]) => data.get(`group ${key}`)?.owner !== client)
  if (isFenced || ['abort', 'abandon'].includes(steps.at(-1)[0])) return REFUSED
  for (const [key, offset] of offsets) data.set(`group ${key}`, { offset })
  // The polls come first, because a transaction must not see its own sends.
  return steps
    .flatMap((step) => (step[0] === 'poll' ? pollStep(call) : [step]))
    .map((step) => (step[0] === 'send' ? step.with(2, log.send({ data, key: step[1], value: step[2] })) : step))
}

function assign(client, keys, positions = {}) {
  client.subscribed = undefined
  client.positions = Object.fromEntries(keys.map((key) => [key, positions[key] ?? 0]))
  return keys
}

export const logSteps = {
  txn: runSteps,
  send: runSteps,
  poll: runSteps,
  assign: ({ client, value }) => assign(client, value, client.positions),
  'assign-from-beginning': ({ client, value }) => assign(client, value),
  subscribe({ client, value }) {
    client.subscribed = value
    return value
  },
  crash({ client }) {
    assign(client, [])
    return null
  },
}
