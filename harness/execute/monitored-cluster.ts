/** Starts a simulated Raft cluster with monitors that check Raft's safety properties while it runs. */
import type { RaftFinding } from '../../checkers/raft/monitor/monitor.ts'
import { monitorOf } from '../../checkers/raft/monitor/raft-monitor.ts'
import { watchCluster } from '../../checkers/raft/monitor/watch.ts'
import type { Settings } from '../contracts/options.ts'
import type { PortStep } from '../contracts/ports.ts'
import type { MonitoredRaft } from '../contracts/sim-system.ts'
import type { CheckResult } from '../core/verdict.ts'
import { BufferedObserver } from '../simulator/campaign/buffered-observer.ts'
import { together } from '../simulator/campaign/observers.ts'
import type { ObservableSimCluster } from '../simulator/runtime/cluster.ts'
import type { SimObserver } from '../simulator/runtime/observer.ts'

export type MonitoredCluster = {
  readonly cluster: ObservableSimCluster
  results(): readonly CheckResult[]
  findings(): readonly RaftFinding[]
}

/**
 * Raft assumes stable storage. A correct node may restart without what a lying or damaged disk had confirmed, and may then
 * mislead the others. So all monitors stop at such a restart, and only the violations before it count. Campaigns need no
 * such rule, because they draw only the faults that the system promises to tolerate.
 */
export function startMonitored(
  raft: MonitoredRaft,
  settings: Settings,
  start: (observe: SimObserver) => ObservableSimCluster,
  others: readonly SimObserver[] = [],
): MonitoredCluster {
  const monitor = monitorOf(raft, settings)
  const buffer = new BufferedObserver()
  const damaged = new Set<string>()
  let whyStopped: string | undefined
  const started = (node: string): void => {
    if (!damaged.has(node)) return
    whyStopped ??= `${node} restarted on a disk that had lied or was damaged, and Raft assumes stable storage`
    buffer.attach({ step() {}, sent() {}, started() {}, ended() {} })
  }
  // Boot a throwaway cluster to learn the run's start time. Monitors cannot attach after the real boot: node states mutate in place.
  buffer.attach(watchCluster(raft, monitor, start({}).startUs))
  const cluster = start(together([{ started }, buffer, ...others]))
  const perform = (step: PortStep): void => {
    if (step.port === 'disk' && (step.do === 'lie' || step.do === 'flip'))
      for (const node of step.nodes) damaged.add(node)
    cluster.ports.perform(step)
  }
  return {
    cluster: { ...cluster, ports: { ...cluster.ports, perform } },
    results: () =>
      monitor.rows().map((row) => ({
        ...row,
        ...(whyStopped !== undefined &&
          row.verdict !== 'invalid' && { verdict: 'not-applicable', isSkipped: true, reason: whyStopped }),
        isMonitor: true,
      })),
    findings: () => (monitor.foundCount === 0 ? [] : monitor.findings),
  }
}
