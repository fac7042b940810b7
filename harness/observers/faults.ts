/** Watches the disk and clock faults of a run or an attempt, because these can be in force and yet test nothing. */
import type { AsyncCluster } from '../contracts/cluster.ts'
import { because } from '../core/doubts/doubt.ts'
import { type CheckResult, undecided } from '../core/verdict.ts'
import { diskResults } from './disks/disk-doubts.ts'
import { DiskSupervisor } from './disks/disk-supervisor.ts'
import { withLastLines } from './disks/last-lines.ts'
import type { Observed, ObservedRun } from './run-observer.ts'

export type FaultObserver = {
  /** Faults must be injected through this wrapper of the cluster, or the observer misses them. */
  readonly cluster: AsyncCluster
  /** `doubts` has the unknown results that need no history. */
  finish(): Promise<Observed & { readonly doubts: readonly CheckResult[] }>
  stop(): void
}

export function observeFaults(cluster: AsyncCluster, run: Omit<ObservedRun, 'scenario'>): FaultObserver {
  const supervisor = new DiskSupervisor(cluster, run.monotonicNs, run.system?.exitsWhenCutOff)
  return {
    cluster: supervisor.cluster,
    async finish() {
      const disks = await supervisor.finish()
      const use = disks && (await cluster.diskUse?.())
      const reasons = (await cluster.clockDoubts?.()) ?? []
      const clocks =
        reasons.length === 0 ? [] : [undecided('clock-faults', because('fault-harmless', reasons.join('; ')))]
      return {
        doubts: [...diskResults(use, []), ...clocks],
        conclude: ({ faults, isStopped }) => ({
          fields: disks === undefined ? {} : { disks: withLastLines(disks, run.store.path('nodes')) },
          results: [...(isStopped ? [] : diskResults(use, faults)), ...clocks],
        }),
      }
    },
    stop: () => supervisor.stop(),
  }
}
