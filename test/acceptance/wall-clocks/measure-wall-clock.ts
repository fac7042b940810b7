/**
 * Skews the wall clock of the leader of a three-node etcd, and reads the skew back from etcd itself. Prints one line of
 * JSON with the offset in the process, the drift that etcd warns about, the offset of the leader's log timestamps, and
 * the times to apply and heal the fault. etcd warns when its members' clocks differ by more than a second.
 * Usage: node --conditions=ordeal-source measure-wall-clock.ts OFFSET_MS
 */

import { setTimeout as later } from 'node:timers/promises'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { elapsedMs, rounded } from '../../bench/numbers.ts'
import { startNodes } from '../support/cluster.ts'

/** Members compare their clocks only every 30 seconds, so the first warning may come long after the fault. */
const WARNED_DEADLINE_MS = 75_000
const offsetMs = Number(process.argv[2])
if (!Number.isInteger(offsetMs) || offsetMs === 0) throw new Error('usage: measure-wall-clock.ts OFFSET_MS')
const run = `measure-wall-${process.pid}`
const skew = { offsetUs: offsetMs * 1_000, ratePpm: 0, periodUs: 0 }

const { docker } = await connectEngine()
const cluster = await startNodes(etcd, run, { ports: ['wall-clock'] })
try {
  const leader = await cluster.leader()
  const since = Date.now()
  const applyMs = await elapsedMs(() =>
    cluster.ports.perform({ port: 'wall-clock', do: 'set', fault: 1, nodes: [leader], skew }),
  )
  const measured = await cluster.ports.measure({ port: 'wall-clock', fault: 1, nodes: [leader], skew })
  const aheadMs = await loggedAheadMs(leader, since)
  const warnings = await drifts(since)
  const healMs = await elapsedMs(() => cluster.ports.perform({ port: 'wall-clock', do: 'reset', fault: 1 }))
  const healed = await cluster.ports.measure({
    port: 'wall-clock',
    fault: 1,
    nodes: [leader],
    skew: { ...skew, offsetUs: 0 },
  })
  const figures = {
    offsetMs,
    holds: measured.holds,
    processOffsetMs: measured.detail[leader][0].offsetMs,
    warnings: warnings.length,
    warnedBy: [...new Set(warnings.map(({ node }) => (node === leader ? 'leader' : 'follower')))].join(', '),
    driftWarned: warnings.map(({ drift }) => drift)[0] ?? null,
    logAheadMs: aheadMs,
    applyMs: rounded(applyMs, 2),
    healMs: rounded(healMs, 2),
    healed: healed.holds,
    leaderKept: (await cluster.leader()) === leader,
  }
  process.stdout.write(`${JSON.stringify(figures)}\n`)
} finally {
  await cluster.stop()
}

/**
 * Waits until a node has logged a clock drift warning after `since`, or until the deadline, and returns all such
 * warnings.
 */
async function drifts(since) {
  for (;;) {
    const lines = await Promise.all(cluster.nodes.map((node) => linesOf(node, since)))
    const warnings = lines.flat().filter(({ msg }) => msg === 'prober found high clock drift')
    if (warnings.length > 0 || Date.now() > since + WARNED_DEADLINE_MS)
      return warnings.map(({ node, 'clock-drift': drift }) => ({ node, drift }))
    await later(500)
  }
}

/**
 * Returns how far the timestamp of the node's last log line is ahead of the engine's. A compaction first makes the node
 * log something.
 */
async function loggedAheadMs(node, since) {
  const client = cluster.open(node)
  for (let value = 0; value < 3; value++) await client.invoke({ f: 'write', key: 'k', value }, 2_000)
  await client.invoke({ f: 'compact', value: 2 }, 2_000)
  await client.close()
  for (;;) {
    const line = (await linesOf(node, since)).at(-1)
    if (line !== undefined) return Date.parse(line.ts) - Date.parse(line.engineTime)
    await later(100)
  }
}

async function linesOf(node, since) {
  const container = docker.getContainer(`ordeal-${run}-${node}`)
  const log = String(await container.logs({ stdout: true, stderr: true, timestamps: true, since: since / 1_000 }))
  return [...log.matchAll(/(\d{4}-\S+Z) (\{.*\})/g)].map(([, engineTime, json]) => ({
    node,
    engineTime,
    ...JSON.parse(json),
  }))
}
