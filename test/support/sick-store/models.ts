/** What a correct store answers in each workload. A model has one function for each `f`, which gets the call and runs atomically. */
import { isDeepStrictEqual } from 'node:util'
import { log, logSteps, producerLog, producerQueue, pubsub, queue } from './broker-models.ts'
import { compactedLog } from './compacted-log.ts'
import { topology } from './topology.ts'

const LEADER_LEASE_MS = 500

const read = ({ data, key }) => data.get(key) ?? null
const write = ({ data, key, value }) => data.put(key, value)
const list = ({ data, key }) => data.list(key)
const push = ({ data, key, value }) => data.push(key, value)
const add = ({ data, key, value }) => data.put(key, (data.get(key) ?? 0) + value)
const fifo = { enqueue: push, dequeue: ({ data, key }) => data.take(key, 0, 1)[0] ?? null }

const register = {
  read: ({ data, key }) => data.get(key) ?? [0, null],
  write: ({ data, key, value, number }) => data.put(key, [number, value]),
  cas({ data, key, value: [from, to], number }) {
    const seen = register.read({ data, key })
    if (seen[1] !== from) return { applied: false, seen }
    data.set(key, [number, to])
    return { applied: true, revision: number }
  },
}

const plainRegister = {
  read,
  write,
  cas({ data, key, value: [from, to] }) {
    if (data.get(key) !== from) return false
    data.set(key, to)
    return true
  },
}

const set = {
  'read-list': ({ data, key }) => data.get(key) ?? [0, []],
  append({ data, key, value, number }) {
    data.set(key, [number, [...(data.get(key)?.[1] ?? []), value]])
    return [number, value]
  },
}

function remove({ data, key, value }) {
  const others = data.list(key).filter((element) => element !== value)
  data.set(key, others)
  return null
}

const STATEMENTS = { r: read, w: write, append: push, inc: add }

const transactions = {
  transaction: ({ data, value: statements }) =>
    statements.map(([f, key, value]) => {
      const result = STATEMENTS[f]({ data, key, value })
      return [f, key, f === 'r' ? result : value]
    }),
}

const lock = {
  acquire: ({ data, key }) => !data.has(key) && data.put(key, true),
  release: ({ data, key }) => data.delete(key),
}

const fencedLock = {
  holder: read,
  acquire({ data, key, value: owner, number }) {
    const holder = data.get(key) ?? data.put(key, [owner, number])
    return holder[0] === owner ? { applied: true, fence: holder[1] } : { applied: false, holder }
  },
  release({ data, key, value }) {
    const holder = read({ data, key })
    return isDeepStrictEqual(holder, value) ? { applied: data.delete(key) } : { applied: false, holder }
  },
}

const lease = {
  grant: ({ data, key, value: ttl, nowMs }) => data.put(key, { ttl, untilMs: nowMs + ttl }).ttl,
  exists: ({ data, key, nowMs }) => data.has(key) && nowMs <= data.get(key).untilMs,
  'keep-alive': (call) => (lease.exists(call) ? lease.grant({ ...call, value: read(call).ttl }) : null),
}

const tokenOf = ({ data, node }) => (data.get('leader')?.node === node ? data.get('leader').token : null)

const leadership = {
  leads({ data, node, nowMs, number }) {
    const isVacant = nowMs >= (data.get('leader')?.untilMs ?? 0)
    const token = isVacant ? number : tokenOf({ data, node })
    if (token !== null) data.set('leader', { node, token, untilMs: nowMs + LEADER_LEASE_MS })
    return { token }
  },
  act: (call) => (tokenOf(call) === call.value ? call.value : null),
  commit(call) {
    const { data, value } = call
    return tokenOf(call) === value.token ? { token: value.token, position: add({ data, key: 'log', value: 1 }) } : null
  },
}

/** An event is [revision, key, value, previous]. */
export const revisionOf = (data) => data.list('events').at(-1)?.[0] ?? 1

function watched({ data, created }, { key, prefix, only, start, previous }) {
  const events = data
    .list('events')
    .filter(([revision]) => revision >= (start || created + 1))
    .filter(([, changed]) => (prefix ? changed.startsWith(key) : changed === key))
    .filter(([, , value]) => only !== (value === null ? 'put' : 'delete'))
    .map((event) => (previous ? event : event.with(3, null)))
  return { created, messages: events.length > 0 ? [{ events }] : [] }
}

const watch = {
  change({ data, value: { writes } }) {
    const revision = revisionOf(data) + 1
    const previous = writes.map(([key, value]) => {
      const old = read({ data, key })
      if (value !== null || old !== null) data.push('events', [revision, key, value, old])
      data.set(key, value === null ? null : [revision, value])
      return old
    })
    return { revision: revisionOf(data), previous }
  },
  compact: ({ value }) => value,
  'watch-stream': (call) => ({ watches: call.value.watches.map((each) => watched(call, each)) }),
}

export const MODELS = {
  register,
  set,
  queue,
  pubsub,
  log,
  watch,
  leadership,
  lease,
  lock,
  'log-transactions': logSteps,
  'exactly-once': logSteps,
  append: transactions,
  'rw-register': transactions,
  bank: transactions,
  'long-fork': transactions,
  'fenced-lock': fencedLock,
  'plain-register': plainRegister,
  counter: { add, read: (call) => read(call) ?? 0 },
  'plain-set': { add: push, remove, read: list },
  list: { append: push, read: list },
  'plain-queue': fifo,
  stack: { push, pop: ({ data, key }) => data.take(key, -1, 1)[0] ?? null },
  eventually: { add: push, read: list },
  'at-least-once-queue': fifo,
  'producer-log': producerLog,
  'producer-queue': producerQueue,
  'failing-consumers': queue,
  'compacted-log': compactedLog,
  topology,
}
