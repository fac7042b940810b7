/** Lists the observers of a run on a real cluster. */

import type { RunFacts } from '../contracts/checker.ts'
import type { AsyncCluster } from '../contracts/cluster.ts'
import type { RunCircumstances } from '../core/results/record.ts'
import { observeStandIn } from './eventbridge.ts'
import { observeFaults } from './faults.ts'
import type { ObservedRun, RunObserver } from './run-observer.ts'
import { observeTraffic } from './traffic.ts'

/** A run's observers, and a wrapper of its cluster. The run must inject faults through the wrapper, or the observers miss them. */
type Observers = { readonly driven: AsyncCluster; readonly observers: readonly RunObserver[] }

export function observeCluster(cluster: AsyncCluster, run: ObservedRun): Observers {
  const faults = observeFaults(cluster, run)
  const observers = [faults, observeStandIn(cluster, run), observeTraffic(cluster, run)]
  return { driven: faults.cluster, observers: observers.filter((observer) => observer !== undefined) }
}

/** Returns what a run's checkers knew besides the history, such as when a majority was alive, so that later checks know it too. */
export function observedFacts(record: RunCircumstances | undefined): Partial<RunFacts> {
  return { unfinished: record?.eventBridge?.unfinished, conditions: record?.conditions }
}
