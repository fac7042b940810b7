/**
 * Measures the Raft monitors by replaying the events of a simulated five-node cluster with 2 000 writes. `ordeal
 * explore` passes every event of every run to them, so the targets are 1 µs for an average event and 0.3 µs for one
 * that leaves the node's state unchanged.
 */
import { expect, test } from 'vitest'
import type { RaftMonitor } from '../../checkers/raft/monitor/monitor.ts'
import { EMPTY_LOG } from '../../checkers/raft/monitor/node-seen.ts'
import { createRaftMonitor } from '../../checkers/raft/monitor/raft-monitor.ts'
import { watchCluster } from '../../checkers/raft/monitor/watch.ts'
import { resolveSettings } from '../../harness/contracts/options.ts'
import type { RaftView } from '../../harness/core/raft/view.ts'
import { startSimCluster } from '../../harness/simulator/runtime/cluster.ts'
import { raftKv } from '../../systems/raft-kv/system.ts'

const WRITES = 2000
const STILL = 100_000

const STILL_VIEW: RaftView = {
  role: 'follower',
  term: 1,
  vote: 'n2',
  commitIndex: 0,
  appliedIndex: 0,
  log: EMPTY_LOG,
  digest: 0,
  voters: [],
}

type MonitorCall = (monitor: RaftMonitor) => void

function recorded(): readonly MonitorCall[] {
  const calls: MonitorCall[] = []
  const recorder: RaftMonitor = {
    stepped: (node, view, timeUs) => calls.push((monitor) => monitor.stepped(node, view, timeUs)),
    sent: (message, timeUs) => calls.push((monitor) => monitor.sent(message, timeUs)),
    stopped: (node, how, timeUs) => calls.push((monitor) => monitor.stopped(node, how, timeUs)),
    started: (node, timeUs) => calls.push((monitor) => monitor.started(node, timeUs)),
    findings: [],
    foundCount: 0,
    rows: () => [],
  }
  const cluster = startSimCluster(raftKv, {
    nodes: 5,
    settings: resolveSettings(raftKv.options, {}),
    seed: 1,
    keepTrace: false,
    observe: raftKv.raft === undefined ? {} : watchCluster(raftKv.raft, recorder),
  })
  for (let value = 1; value <= WRITES; value++) {
    const node = cluster.nodes[value % 5] ?? 'n1'
    cluster.invoke(node, { f: 'write', key: `k${value % 5}`, value }, 1000, () => {})
    while (cluster.nowNs() < value * 10_000_000 && cluster.advance());
  }
  return calls
}

test('times the Raft monitors on recorded events, without the simulator', { timeout: 120_000 }, async ({ bench }) => {
  const calls = recorded()
  const replay = (): RaftMonitor => {
    const monitor = createRaftMonitor()
    for (const call of calls) call(monitor)
    return monitor
  }
  expect(replay().foundCount).toBe(0)
  await bench.compare(
    bench(`all: ${calls.length} events`, () => {
      replay()
    }),
    bench(`steps that change nothing: ${STILL}`, () => {
      const monitor = createRaftMonitor()
      for (let i = 0; i < STILL; i++) monitor.stepped('n1', { ...STILL_VIEW }, i)
    }),
    { iterations: 30, time: 0, warmupIterations: 5 },
  )
})
