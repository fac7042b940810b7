/** Says what a power loss dropped on real nodes. Ordeal does not know which bytes held an operation, so it never calls that the cause. */
import { promisedName } from '../../harness/core/faults/conduct.ts'
import { severityOf } from '../../harness/core/results/anomaly-kinds.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { sharedLosses } from '../disk-sentences.ts'
import type { FaultView } from '../fault-view.ts'
import { listed } from '../format.ts'
import { familyIn } from './fault-steps.ts'

export function isOfLostData(anomaly: string): boolean {
  return severityOf(anomaly) <= severityOf('lost-element')
}

function lossesOf({ disks }: RunRecord, { summary }: FaultView) {
  // A flapping fault cuts the power several times without recording when, so its lost data cannot be tied to an operation.
  return summary.flapNs === undefined ? (disks?.powerLosses ?? []).filter(({ fault }) => fault === summary.fault) : []
}

/** Returns a sentence such as 'n1, n2 and n3 had not synced the last 41 kB of wal/0.wal.' */
export function droppedSentences(record: RunRecord, fault: FaultView): readonly string[] {
  const losses = lossesOf(record, fault)
  if (losses.length === 0 || fault.state !== 'in force') return []
  const [first, ...others] = sharedLosses(losses)
  if (first === undefined) return ['It dropped nothing.']
  const second = others.slice(0, 1).filter(({ nodes }) => nodes.join() === first.nodes.join())
  const isMore = others.slice(second.length).some(({ nodes }) => nodes.some((node) => first.nodes.includes(node)))
  const what = [first, ...second].map((loss) => loss.what)
  const verb = mayHaveSynced(record, fault, first.nodes) ? 'lost' : 'had not synced'
  return [`${listed(first.nodes)} ${verb} ${listed(what)}${isMore ? ', among other files' : ''}.`]
}

/** Returns true if an earlier fault may have made fsync fail or do nothing, so that a power loss could drop data despite an fsync. */
function mayHaveSynced(record: RunRecord, { startNs = 0 }: FaultView, hit: readonly string[]): boolean {
  return record.faults.some(({ type, nodes, parameters, phases: { applied } }) => {
    if (applied === undefined || applied > startNs || !nodes.some((node) => hit.includes(node))) return false
    const name = promisedName(type, record.ownFamilies)
    if (name === 'disk') return parameters?.['mishap'] === 'fail-sync'
    return (
      !['power', 'full-disk', 'bit-flip'].includes(name) && familyIn(record, type)?.needs.includes('disk') !== false
    )
  })
}

/** Nobody could ask a node that stayed down, so what seems lost may still be on its disk. */
export function downSentences({ disks }: RunRecord, anomaly: string): readonly string[] {
  const nodes = disks?.down.map(({ node }) => node) ?? []
  if (nodes.length === 0 || !isOfLostData(anomaly)) return []
  const [them, their] = nodes.length === 1 ? ['it', 'its disk still has'] : ['them', 'their disks still have']
  return [`${listed(nodes)} stayed down, so clients cannot get the data from ${them}, even if ${their} it.`]
}
