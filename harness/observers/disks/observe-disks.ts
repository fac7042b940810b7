/** Supervises the servers under disk faults, and records what those faults did and whether they tested anything. */
import type { AsyncCluster } from '../../contracts/cluster.ts'
import type { ObservedRun, RunObserver } from '../run-observer.ts'
import { diskResults } from './disk-doubts.ts'
import { DiskSupervisor } from './disk-supervisor.ts'
import { withLastLines } from './last-lines.ts'

export function observeDisks(
  cluster: AsyncCluster,
  { store, monotonicNs }: ObservedRun,
): RunObserver & Pick<DiskSupervisor, 'cluster'> {
  const supervisor = new DiskSupervisor(cluster, monotonicNs)
  return {
    cluster: supervisor.cluster,
    async finish() {
      const disks = await supervisor.finish()
      if (disks === undefined) return undefined
      const use = await cluster.diskUse?.()
      return {
        conclude: ({ faults, isStopped }) => ({
          fields: { disks: withLastLines(disks, store.path('nodes')) },
          results: isStopped ? [] : diskResults(use, faults),
        }),
      }
    },
    stop: () => supervisor.stop(),
  }
}
