/** Lists the observers of a run on a real cluster. */

import type { RunFacts } from '../contracts/checker.ts'
import type { AsyncCluster } from '../contracts/cluster.ts'
import { servicesOf } from '../core/results/crash-points.ts'
import type { RunCircumstances } from '../core/results/record.ts'
import { linksOf } from '../core/traffic.ts'
import { observeStandIn } from './eventbridge.ts'
import { observeFaults } from './faults.ts'
import type { ObservedRun, RunObserver } from './run-observer.ts'

/** A run's observers, and a wrapper of its cluster. The run must inject faults through the wrapper, or the observers miss them. */
type Observers = { readonly driven: AsyncCluster; readonly observers: readonly RunObserver[] }

export function observeCluster(
  cluster: AsyncCluster,
  run: ObservedRun,
  ...others: (RunObserver | undefined)[]
): Observers {
  const faults = observeFaults(cluster, run)
  const observers = [faults, observeStandIn(cluster, run), observeTraffic(cluster, run), ...others]
  return { driven: faults.cluster, observers: observers.filter((observer) => observer !== undefined) }
}

/** Returns what a run's checkers knew besides the history, such as when a majority was alive, so that later checks know it too. */
export function observedFacts(record: RunCircumstances | undefined): Partial<RunFacts> {
  return {
    unfinished: record?.eventBridge?.unfinished,
    terms: record?.terms,
    conditions: record?.conditions,
    hasClosingPhase: record?.closing && true,
    impossibleFaults: record?.impossibleFaults,
    mayHaveOutbox: record?.appLosses?.outboxWaitMs === undefined ? undefined : true,
  }
}

/** Records which service opened connections to which. */
function observeTraffic(cluster: AsyncCluster, { scenario }: ObservedRun): RunObserver {
  // Always count the connections between a user's containers, so that the report can show which container calls which.
  const isAlwaysCounted = scenario.attached !== undefined && cluster.nodes.length > 1
  return {
    async begin() {
      // The first call of `traffic` starts counting connections. The clients need not wait for that call.
      if (isAlwaysCounted) void cluster.traffic?.()
    },
    async finish({ hasCrashPoints }) {
      const traffic = isAlwaysCounted || hasCrashPoints ? await cluster.traffic?.() : undefined
      return traffic && { conclude: () => ({ fields: { links: linksOf(traffic, servicesOf(scenario)) } }) }
    },
  }
}
