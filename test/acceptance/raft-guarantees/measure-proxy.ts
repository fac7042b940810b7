/**
 * Measures the cost of the peer proxy. Two etcd clusters, one with the proxy between its members, take turns to serve
 * the same puts. Prints one line of JSON with the median time of a single client's put, and the time of 3 000 puts by
 * 16 clients.
 *
 * The 3 000 puts are sent once through etcd's JSON gateway and once through gRPC. The gRPC clients saturate the
 * machine, so any CPU time that the proxy uses is taken from the members. Each ratio is the median over the rounds, and
 * its quartiles show how well the rounds agree.
 * Usage: node --conditions=ordeal-source measure-proxy.ts
 */

import { etcd } from '../../../systems/etcd/system.ts'
import { elapsedMs, median, rounded } from '../../bench/numbers.ts'
import { notingAddresses, put, startNodes } from '../support/cluster.ts'

const ROUNDS = 21
const SEQUENTIAL = 300
const TOGETHER = 3_000
const CLIENTS = 16

const clusters = {}
const addresses = {}
for (const peers of ['direct', 'proxied']) {
  addresses[peers] = {}
  const system = notingAddresses(etcd, addresses[peers])
  clusters[peers] = await startNodes(system, `measure-${peers}-${process.pid}`, {
    settings: { peers },
    version: '3.7.3',
  })
}
try {
  const taken = { direct: { one: [], gateway: [], grpc: [] }, proxied: { one: [], gateway: [], grpc: [] } }
  for (let round = -1; round < ROUNDS; round++)
    for (const peers of round % 2 === 0 ? ['direct', 'proxied'] : ['proxied', 'direct']) {
      const node = await clusters[peers].leader()
      const clients = Array.from({ length: CLIENTS }, () => clusters[peers].open(node))
      const puts = {
        grpc: (c, i) => put(clients[c], i),
        gateway: (_, i) => putByGateway(addresses[peers][node], i),
      }
      const one = []
      for (let i = 0; i < SEQUENTIAL; i++) one.push(await elapsedMs(() => puts.grpc(0, i)))
      const gateway = await elapsedMs(() => together(puts.gateway))
      const grpc = await elapsedMs(() => together(puts.grpc))
      await Promise.all(clients.map((client) => client.close()))
      if (round < 0) continue // Round -1 only warms up both clusters.
      taken[peers].one.push(median(one))
      taken[peers].gateway.push(gateway)
      taken[peers].grpc.push(grpc)
    }
  const figure = (ms) => rounded(median(ms), 2)
  const ratios = (kind) => {
    const sorted = taken.direct[kind].map((direct, i) => taken.proxied[kind][i] / direct).sort((a, b) => a - b)
    const [low, middle, high] = [1, 2, 3].map((quarter) => rounded(sorted[(quarter * ROUNDS) >> 2], 3))
    return { ratio: middle, quartiles: [low, high] }
  }
  console.log(
    JSON.stringify({
      direct3000Ms: figure(taken.direct.gateway),
      proxied3000Ms: figure(taken.proxied.gateway),
      ...ratios('gateway'),
      directMedianMs: figure(taken.direct.one),
      proxyMedianMs: figure(taken.proxied.one),
      saturated: {
        direct3000Ms: figure(taken.direct.grpc),
        proxied3000Ms: figure(taken.proxied.grpc),
        ...ratios('grpc'),
      },
      rounds: ROUNDS,
    }),
  )
} finally {
  await Promise.all(Object.values(clusters).map((cluster) => cluster.stop()))
}

function together(send) {
  return Promise.all(
    Array.from({ length: CLIENTS }, async (_, c) => {
      for (let i = c; i < TOGETHER; i += CLIENTS) await send(c, i)
    }),
  )
}

async function putByGateway(address, i) {
  const base64 = (text) => Buffer.from(text).toString('base64')
  const body = JSON.stringify({ key: base64(`x${i % 10}`), value: base64(`v${i}`) })
  const answer = await fetch(`http://${address}:2379/v3/kv/put`, { method: 'POST', body })
  if (!answer.ok) throw new Error(`a put was answered ${answer.status}`)
  await answer.text()
}
