/**
 * Runs raft-kv once in the simulator with random tolerated faults, membership changes and leadership transfers. Raft's
 * invariant monitors watch the run, and the clients' history is checked for linearizability.
 */

import { linearizability } from '../../../checkers/linearizability/linearizability.ts'
import { createRaftMonitor } from '../../../checkers/raft/monitor/raft-monitor.ts'
import { DEFAULT_BUDGET } from '../../../harness/contracts/checker.ts'
import type { Settings } from '../../../harness/contracts/options.ts'
import type { PortStep } from '../../../harness/contracts/ports.ts'
import { Random } from '../../../harness/core/random.ts'
import type { Anomaly } from '../../../harness/core/verdict.ts'
import { createSimCluster, type ObservableSimCluster } from '../../../harness/simulator/runtime/cluster.ts'
import { REGISTER_SCHEMA } from '../../../harness/workloads/register-schema.ts'
import type { Rules } from '../../../systems/raft-kv/raft/rules.ts'
import { configurationOf, type RaftState } from '../../../systems/raft-kv/raft/state.ts'
import { raftKvWith } from './broken.ts'
import { watchedBy } from './monitored.ts'
import { drawPlan, FAULTS_MS, type RandomPlan } from './random-plan.ts'
import { RegisterClients } from './register-clients.ts'

export type RunResult = {
  /** The findings of the invariant monitors and of the linearizability checker, each as a name and a sentence. */
  readonly violations: readonly string[]
  readonly oks: number
  /** This is true if, after all faults were healed, every node became a voter again and answered reads. */
  readonly recovered: boolean
}

const WORKERS = 6
const RECOVERY_MS = 60_000

export function randomRun(seed: number, rules: Partial<Rules> = {}, given: Settings = {}): RunResult {
  const { options, faults, requests } = drawPlan(seed, { ...given, bug: 'broken' })
  const monitor = createRaftMonitor()
  const cluster = createSimCluster(raftKvWith(rules), { ...options, observe: watchedBy(monitor), keepTrace: false })
  const clients = new RegisterClients(cluster, Random.stream(seed, 'clients of the test'))
  schedule(cluster, faults, requests)
  clients.work(WORKERS, FAULTS_MS)
  advance(cluster, () => monitor.foundCount > 0, FAULTS_MS)
  heal(cluster, faults)
  const before = () => monitor.foundCount > 0 || haveAllVoters(cluster)
  restoreMembers(cluster)
  advance(cluster, before, FAULTS_MS + RECOVERY_MS)
  const isWhole = haveAllVoters(cluster)
  const missing = clients.readAll()
  advance(cluster, () => monitor.foundCount > 0 || missing() === 0, cluster.nowNs() / 1e6 + 11_000)
  const judged = linearizability.check(
    clients.history.finish(),
    { schema: REGISTER_SCHEMA, model: 'versioned-register', requestedFaults: [], expectsFinalPhase: false },
    DEFAULT_BUDGET,
  )
  return {
    violations: [
      ...monitor.findings.map(({ checker, sentence }) => `${checker}: ${sentence}`),
      ...(judged.verdict === 'invalid' ? (judged.anomalies ?? []).map(anomalyText) : []),
    ],
    oks: clients.oks,
    recovered: isWhole && missing() === 0,
  }
}

function anomalyText({ name, sentence }: Anomaly): string {
  return `${name}: ${sentence}`
}

function advance(cluster: ObservableSimCluster, until: () => boolean, endMs: number): void {
  while (!until() && cluster.nowNs() < endMs * 1e6 && cluster.advance()) {}
}

function schedule(cluster: ObservableSimCluster, faults: RandomPlan['faults'], requests: RandomPlan['requests']): void {
  for (const { atMs, untilMs, begin, end } of faults) {
    cluster.wakeAt(atMs * 1e6, () => perform(cluster, begin))
    cluster.wakeAt(untilMs * 1e6, () => perform(cluster, end))
  }
  for (const { atMs, f, value } of requests)
    cluster.wakeAt(atMs * 1e6, () => {
      const leader = cluster.leader?.()
      if (leader !== undefined) cluster.invoke(leader, { f, value }, 1_000, () => {})
    })
}

function perform({ ports }: ObservableSimCluster, steps: readonly PortStep[]): void {
  for (const step of steps) ports.perform(step)
}

/** Heals every fault once more, because two faults may have overlapped. */
function heal(cluster: ObservableSimCluster, faults: RandomPlan['faults']): void {
  const { nodes, ports } = cluster
  for (const { end } of faults) perform(cluster, end)
  ports.perform({ port: 'process', do: 'resume', nodes })
  ports.perform({ port: 'process', do: 'start', nodes })
}

/** Keeps asking the current leader to make all nodes voters, until they are. */
function restoreMembers(cluster: ObservableSimCluster): void {
  if (haveAllVoters(cluster)) return
  const leader = cluster.leader?.()
  if (leader !== undefined) cluster.invoke(leader, { f: 'members', value: cluster.nodes }, 500, () => {})
  cluster.wakeAt(cluster.nowNs() + 300e6, () => restoreMembers(cluster))
}

/** Returns true if the cluster is ready and every node's configuration has all nodes as voters and is not joint. */
function haveAllVoters(cluster: ObservableSimCluster): boolean {
  if (!cluster.ready()) return false
  return [...cluster.states().values()].every((each) => {
    const state = each as RaftState
    const { voters, outgoing } = configurationOf(state)
    return voters.length === cluster.nodes.length && outgoing === undefined
  })
}
