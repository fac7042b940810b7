/**
 * Measures what the fault helpers cost while no fault is in force. It starts etcd clusters one after another,
 * alternating between bare clusters and clusters with all helpers attached, and sends the same puts to each. An
 * attached cluster is compared with the mean of the bare clusters before and after it. Bare clusters are compared with
 * their bare neighbours in the same way, which shows the machine's noise.
 *
 * Prints one line of JSON with three figures: `together` is the time of 2 000 puts by 16 clients, `one` is the median
 * time of a single client's put, and `cpu` is the containers' CPU time per put.
 * Usage: node --conditions=ordeal-source measure-helpers.ts [PAIRS [ROUNDS]]
 */

import { loadavg } from 'node:os'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { CONTAINER_PORTS } from '../../../harness/runtime/docker/port-names.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { elapsedMs, median, rounded, sum } from '../../bench/numbers.ts'
import { put, startNodes } from '../support/cluster.ts'

const PAIRS = Number(process.argv[2] ?? 6)
const ROUNDS = Number(process.argv[3] ?? 5)
const SEQUENTIAL = 300
const TOGETHER = 2_000
const CLIENTS = 16
const PORTS = [...CONTAINER_PORTS, 'wall-clock']
const SLOW = { lossPpm: 0, duplicatePpm: 0, reorderPpm: 0, reorderUs: 0, delayUs: 1_000, clogged: false }
const AN_HOUR = { offsetUs: 3_600_000_000, ratePpm: 0, periodUs: 0 }
const WHAT = ['together', 'one', 'cpu']

const { docker } = await connectEngine()
const bare = []
const attached = []
await measured('warm-up', []) // The first cluster only warms up this process and the machine.
bare.push(await measured('bare', []))
for (let pair = 0; pair < PAIRS; pair++) {
  attached.push(await measured('attached', PORTS))
  bare.push(await measured('bare', []))
}
const betweenBares = (what) => attached.map((each, i) => each[what] / mean(bare[i][what], bare[i + 1][what]))
const bareBetweenBares = (what) =>
  bare.slice(1, -1).map((each, i) => each[what] / mean(bare[i][what], bare[i + 2][what]))
const of = (taken, what, digits) => rounded(median(taken.map((each) => each[what])), digits)
const medianOf = (ratios) => byWhat((what) => rounded(median(ratios(what)), 3))
const allOf = (ratios) => byWhat((what) => ratios(what).map((ratio) => rounded(ratio, 3)))
console.log(
  JSON.stringify({
    pairs: PAIRS,
    ratio: medianOf(betweenBares),
    bareRatio: medianOf(bareBetweenBares),
    ratios: allOf(betweenBares),
    bareRatios: allOf(bareBetweenBares),
    bare2000Ms: of(bare, 'together', 0),
    attached2000Ms: of(attached, 'together', 0),
    bareMedianMs: of(bare, 'one', 2),
    attachedMedianMs: of(attached, 'one', 2),
    bareCpuMsPerPut: of(bare, 'cpu', 3),
    attachedCpuMsPerPut: of(attached, 'cpu', 3),
    ports: PORTS,
    load: rounded(loadavg()[0], 1),
  }),
)

function byWhat(of) {
  return Object.fromEntries(WHAT.map((what) => [what, of(what)]))
}

/** Starts a cluster, measures several rounds, stops the cluster, and returns the median of each figure. */
async function measured(name, ports) {
  const cluster = await startNodes(etcd, `measure-${name}-${process.pid}`, { ports })
  try {
    if (ports.length > 0) await attach(cluster)
    const rounds = []
    for (let round = 0; round <= ROUNDS; round++) {
      const figures = await roundOf(cluster, name)
      if (round > 0) rounds.push(figures) // Round 0 is a warm-up.
    }
    return byWhat((what) => median(rounds.map((each) => each[what])))
  } finally {
    await cluster.stop()
  }
}

async function roundOf(cluster, name) {
  const node = await cluster.leader()
  const clients = Array.from({ length: CLIENTS }, () => cluster.open(node))
  const one = []
  for (let i = 0; i < SEQUENTIAL; i++) one.push(await elapsedMs(() => put(clients[0], i)))
  const cpuBefore = await cpuMs(name)
  const together = await elapsedMs(() => Promise.all(clients.map((client, c) => putShare(client, c))))
  const cpu = (await cpuMs(name)) - cpuBefore
  await Promise.all(clients.map((client) => client.close()))
  return { one: median(one), together, cpu: cpu / TOGETHER }
}

/**
 * Applies and heals one fault of each kind, so that the helper daemons run and their permanent firewall rules and
 * packet queues exist.
 */
async function attach({ nodes, ports }) {
  const links = Object.fromEntries(nodes.map((node) => [node, nodes.filter((other) => other !== node)]))
  const fault = 1
  for (const [port, begin, end] of [
    ['quality', { do: 'set', links, quality: SLOW }, 'reset'],
    ['rate', { do: 'set', links, bitsPerSecond: 1_000_000 }, 'reset'],
    ['links', { do: 'drop', grudge: links }, 'restore'],
    ['clients', { do: 'stall', nodes }, 'restore'],
    ['connections', { do: 'reset', nodes }, 'restore'],
    ['cpu', { do: 'squeeze', nodes, percent: 50 }, 'restore'],
    ['wall-clock', { do: 'set', nodes, skew: AN_HOUR }, 'reset'],
  ]) {
    await ports.perform({ port, fault, ...begin })
    await ports.perform({ port, fault, do: end })
  }
  await ports.perform({ port: 'process', do: 'pause', nodes })
  await ports.perform({ port: 'process', do: 'resume', nodes })
}

/** Returns the total CPU time of the cluster's containers since they started, as the engine reports it. */
async function cpuMs(name) {
  const filters = { label: [`ordeal.run=measure-${name}-${process.pid}`] }
  const all = await docker.listContainers({ filters })
  const stats = all.map(({ Id }) => docker.getContainer(Id).stats({ stream: false, 'one-shot': true }))
  return sum((await Promise.all(stats)).map(({ cpu_stats }) => cpu_stats.cpu_usage.total_usage / 1e6))
}

async function putShare(client, c) {
  for (let i = c; i < TOGETHER; i += CLIENTS) await put(client, i)
}

function mean(a, b) {
  return (a + b) / 2
}
