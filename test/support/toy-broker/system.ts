/**
 * A queue in the test's own process, against which `--app` runs without containers. A service sends S to subscribe, P to publish, A to
 * acknowledge, and D or W to move an input to the dead letters or to another queue. It gets I for an input, R for a redelivery and C for a confirm.
 * Q publishes to a second queue of results. J rejects an input, N requeues it, and T publishes a copy that comes later. The queue drops an input at its delivery limit.
 * Even and odd ids form two partitions. L subscribes as S does, but skips what waits in a partition that has never had an acknowledgement.
 */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { defineSystem } from '../../../harness/index.ts'

export const toyService = (style) => `'${process.execPath}' '${import.meta.dirname}/service.mjs' {brokers} ${style}`

export const toyWebService = (style, relay) =>
  `'${process.execPath}' '${import.meta.dirname}/web.mjs' {brokers} ${style} {port} ${relay}`

const KINDS = { S: 'consume', L: 'consume', P: 'outputs', Q: 'outputs', T: 'outputs', A: 'commits' }
const messageOf = (id) => ({ body: Buffer.from(id), headers: {} })
const SETTLES = { A: 'acknowledged', J: 'rejected', N: 'requeued' }
const reader = {
  lengthOf: () => 11,
  read(frame) {
    const [letter] = String(frame)
    const settles = SETTLES[letter] && { how: SETTLES[letter], messages: [messageOf(frame)] }
    return { kind: KINDS[letter] ?? 'other', destinations: [letter], ...(settles && { settles }) }
  },
  deliveredIn: (bytes) => (String(bytes).match(/[IR]\d{9}/g) ?? []).map(messageOf),
}
const DELIVERY_LIMIT = 5
const RETRY_MS = 1_000
const partitionOf = (id) => Number(String(id)) % 2

async function connect() {
  const [ready, lists, consumers] = [[], { P: [], Q: [], D: [], W: [] }, new Map()]
  const sizes = [0, 0]
  const committed = new Set()
  const deliveries = new Map()
  let turn = 0
  const deliver = () => {
    for (const line of consumers.size === 0 ? [] : ready.splice(0)) {
      deliveries.set(line.slice(1), (deliveries.get(line.slice(1)) ?? 0) + 1)
      if (deliveries.get(line.slice(1)) > DELIVERY_LIMIT + 1) continue
      const [socket, open] = [...consumers][turn++ % consumers.size]
      open.add(line.slice(1))
      socket.write(`${line}\n`)
    }
  }
  const server = createServer({ noDelay: true }, (socket) => {
    const open = new Set()
    const lines = createInterface({ input: socket }).on('error', () => {})
    lines.on('line', (line) => {
      const [letter, id] = [line[0], line.slice(1)]
      lists[letter]?.push(messageOf(id))
      if (letter === 'A') committed.add(partitionOf(id))
      if (letter === 'N' && open.has(id)) ready.unshift(`R${id}`)
      if (letter === 'L') ready.push(...ready.splice(0).filter((each) => committed.has(partitionOf(each.slice(1)))))
      if (letter === 'T') setTimeout(() => deliveries.delete(id) && ready.push(`I${id}`) && deliver(), RETRY_MS)
      if (KINDS[letter] === 'consume') consumers.set(socket, open)
      else if (KINDS[letter] === 'outputs') socket.write(`C${id}\n`)
      else open.delete(id)
      deliver()
    })
    socket.on('error', () => {})
    socket.on('close', () => {
      consumers.delete(socket)
      ready.unshift(...[...open].map((id) => `R${id}`))
      deliver()
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    addresses: [{ host: '127.0.0.1', port: server.address().port }],
    partitions: 2,
    partitionOf,
    sizes,
    unacknowledged: () => [...consumers.values()].flatMap((open) => [...open]),
    async send({ body }) {
      const [id] = /\d{9}/.exec(String(body))
      sizes[partitionOf(id)] += 1
      ready.push(`I${id}`)
      deliver()
      return true
    },
    results: async (index = 0) => ({ messages: [...lists['PQ'[index]]], isAtEnd: true }),
    backlog: async () => ready.length,
    leftovers: async () => [
      { place: 'the queue orders', kind: 'due', messages: ready.map(messageOf) },
      { place: 'the queue orders.dead', kind: 'dead', messages: lists.D },
      { place: 'the queue orders.parked', kind: 'other', messages: lists.W },
    ],
    leaderOf: async () => 0,
    follow: () => ({ reader: () => reader, expire: async () => [] }),
    habits: () => [],
    deliveryLimit: () => DELIVERY_LIMIT,
    close: async () => void server.close(),
  }
}

const definition = {
  name: 'toy-broker',
  local: true,
  start: () => ({ command: ['sleep', '600'] }),
  ready: async () => {},
  client: () => ({
    invoke: async () => ({ type: 'fail', value: null, error: { code: 'UNUSED', message: 'no run calls this client' } }),
    close: async () => {},
  }),
}

export const toyBroker = {
  ...defineSystem(definition),
  plainValues: false,
  services: {
    settings: {},
    holdMs: 200,
    patienceMs: 30_000,
    acksNeedConnection: true,
    victims: 'all',
    placeholders: ([{ host, port }]) => ({ brokers: `${host}:${port}` }),
    checkPlace() {},
    connect,
  },
}

/** Returns a broker that has this illness once its nodes have restarted. Each node counts its starts in a file of `folder`. */
export function sickBroker(illness, folder) {
  const isSick = () => readFileSync(join(folder, 'n1'), 'utf8').length > 1
  const crash = illness === 'crash' ? 'if [ "$(cat "$0")" = xx ]; then sleep 1; exit 2; fi;' : ''
  const start = (_, { name }) => ({
    command: ['sh', '-c', `printf x >> "$0"; ${crash} exec sleep 600`, join(folder, name)],
  })
  async function connectSick() {
    const broker = await connect()
    return { ...broker, send: async (input) => !(illness === 'read-only' && isSick()) && broker.send(input) }
  }
  return {
    ...toyBroker,
    ...defineSystem({ ...definition, name: `toy-broker-${illness}`, start }),
    plainValues: false,
    inSync: async () => (illness === 'lagging' && isSick() ? Promise.reject(new Error('it is behind')) : undefined),
    services: { ...toyBroker.services, connect: connectSick },
  }
}

/** Returns the same broker as a system for `cluster()`, and the functions with which a test sends to it and reads its results. */
export async function toyCluster() {
  const broker = await connect()
  const [{ host, port }] = broker.addresses
  const view = {
    backlogs: async () => [{ consumers: 1, left: (await broker.backlog()) + broker.unacknowledged().length }],
    async read() {
      const [{ messages }, ...elsewhere] = await broker.leftovers()
      return { messages: [...messages, ...broker.unacknowledged().map(messageOf)], elsewhere }
    },
    close: async () => {},
  }
  const applicationSupport = async (_, __, { stopped }) => {
    stopped.addEventListener('abort', broker.close)
    return {
      connectionString: () => `${host}:${port}`,
      view: () => view,
      partitioning: async () => ({ sizes: [...broker.sizes], partitionOf }),
      followApp: () => ({ ...broker, close: async () => {} }),
    }
  }
  return {
    system: { ...toyBroker, name: 'toy-cluster', applicationSupport },
    send: (id) => broker.send(messageOf(id)),
    finalRead: async () => (await broker.results()).messages.map(({ body }) => body),
    idOf: (body) => body.slice(-9),
  }
}
