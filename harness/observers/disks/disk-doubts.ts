/** Finds the disk faults of real nodes that were in force and yet tested nothing, so that their run cannot be valid. */

import { because, type Doubt } from '../../core/doubts/doubt.ts'
import type { DiskUse } from '../../core/faults/disk-faults.ts'
import type { FaultSummary } from '../../core/results/record.ts'
import { type CheckResult, undecided } from '../../core/verdict.ts'

/** Returns why the disk faults tested nothing. One fault may hit no file operation by chance, so all of its kind must have hit none. */
export function diskDoubts(
  use: DiskUse | undefined,
  faults: readonly Pick<FaultSummary, 'fault' | 'type'>[],
): readonly Doubt[] {
  if (use === undefined) return []
  const { folders, isWritten, idleVictims, hits } = use
  if (!isWritten)
    return [
      because(
        'fault-harmless',
        `no node wrote to ${folders.join(' or ')} after the set-up, so disk faults tested nothing`,
        'Check that the data lies there',
      ),
    ]
  if (idleVictims !== undefined)
    return [
      because(
        'fault-harmless',
        `no node that lost power (${idleVictims.join(', ')}) wrote to a data folder or a volume of its own, so that tested no more than a kill`,
      ),
    ]
  const onCalls = faults.filter(({ fault }) => hits.has(fault))
  return [...Map.groupBy(onCalls, ({ type }) => type)]
    .filter(([, family]) => family.every(({ fault }) => hits.get(fault) === 0))
    .map(([type]) =>
      because('fault-harmless', `no ${type} fault hit a call of a server`, 'Try longer faults, and check their files'),
    )
}

export function diskResults(use: DiskUse | undefined, faults: readonly FaultSummary[]): readonly CheckResult[] {
  const doubts = diskDoubts(use, faults)
  return doubts.length === 0 ? [] : [undecided('disk-faults', ...doubts)]
}
