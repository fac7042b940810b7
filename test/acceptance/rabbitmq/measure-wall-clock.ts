/**
 * Skews the wall clock of a queue's leader, and asks the node for its time before, during and after the fault. Prints
 * one line of JSON with the offsets in milliseconds of os:system_time(), and of erlang:system_time(), which follows a
 * jump only slowly.
 * Usage: node --conditions=ordeal-source measure-wall-clock.ts OFFSET_MS
 */

import { execFileSync } from 'node:child_process'
import { rabbitmq } from '../../../systems/rabbitmq/system.ts'
import { startNodes } from '../support/cluster.ts'

const CONTROL = '/usr/lib/rabbitmq/bin/rabbitmqctl'
const offsetMs = Number(process.argv[2])
if (!Number.isInteger(offsetMs)) throw new Error('usage: measure-wall-clock.ts OFFSET_MS')
const run = `measure-beam-${process.pid}`
const skew = { offsetUs: offsetMs * 1_000, ratePpm: 0, periodUs: 0 }
const cluster = await startNodes(rabbitmq, run, { ports: ['wall-clock'] })
try {
  const client = cluster.open('n2')
  await client.invoke({ f: 'declare', key: 'k0', value: null }, 10_000)
  const leader = (await cluster.leader()) ?? 'n2'
  const before = readBack(leader)
  await cluster.ports.perform({ port: 'wall-clock', do: 'set', fault: 1, nodes: [leader], skew })
  const measured = await cluster.ports.measure({ port: 'wall-clock', fault: 1, nodes: [leader], skew })
  const during = readBack(leader)
  const published = await client.invoke({ f: 'publish', key: 'k0', value: 1 }, 10_000)
  await cluster.ports.perform({ port: 'wall-clock', do: 'reset', fault: 1 })
  const after = readBack(leader)
  const { holds, detail } = measured
  const figures = { offsetMs, leader, holds, processes: detail[leader].length, before, during, after }
  process.stdout.write(`${JSON.stringify({ ...figures, published: published.type })}\n`)
  await client.close()
} finally {
  await cluster.stop()
}

/**
 * Returns the offsets of the node's two clocks from the host's. Their error is at most the duration of the query, which
 * can be seconds.
 */
function readBack(node) {
  const question = '{os:system_time(millisecond), erlang:system_time(millisecond)}.'
  const answer = execFileSync('docker', ['exec', `ordeal-${run}-${node}`, CONTROL, 'eval', question], {
    encoding: 'utf8',
  })
  const [system = Number.NaN, virtual = Number.NaN] = (answer.match(/\d+/g) ?? []).map(
    (text) => Number(text) - Date.now(),
  )
  return { osMs: system, beamMs: virtual }
}
