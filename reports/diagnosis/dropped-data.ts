/**
 * Connects a violation on real nodes to a fault that dropped data: a power loss, a wipe or a restore. ordeal does not know which bytes
 * held an operation, so the sentences say only what was dropped after it, and never that this was the cause.
 */
import { promisedName } from '../../harness/core/faults/conduct.ts'
import { losesData } from '../../harness/core/faults/mishaps.ts'
import { severityOf } from '../../harness/core/results/anomaly-kinds.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { serverCount } from '../../harness/core/roles.ts'
import { sharedLosses } from '../disk-sentences.ts'
import type { FaultView } from '../fault-view.ts'
import { listed } from '../format.ts'
import type { OperationView } from '../operation-view.ts'
import { faultSentence } from './fault-sentence.ts'
import { familyIn } from './fault-steps.ts'

/** The kernel writes data back by itself within about this time, so a later power loss cannot drop it. */
const WRITEBACK_NS = 35e9

function isLoss(anomaly: string): boolean {
  return severityOf(anomaly) <= severityOf('lost-element')
}

/** Returns the time by which the violation had happened, or Infinity if unknown, as when the only evidence is the lost write. */
export function endOf(anomaly: string, witness: readonly OperationView[]): number {
  if (witness.length === 0 || (isLoss(anomaly) && witness.length === 1)) return Number.POSITIVE_INFINITY
  return Math.max(...witness.map(({ startNs, endNs }) => endNs ?? startNs))
}

function lossesOf({ disks }: RunRecord, { summary }: FaultView) {
  // A flapping fault cuts the power several times without recording when, so its lost data cannot be tied to an operation.
  return summary.flapNs === undefined ? (disks?.powerLosses ?? []).filter(({ fault }) => fault === summary.fault) : []
}

/**
 * Returns the faults to blame for an anomaly: those `guessed` from timing alone, or a power loss if it fits better. The power loss must
 * have dropped data on a majority, soon after one of the anomaly's operations succeeded and before the anomaly was observed. For a loss,
 * a wipe or a restore in that time fits too.
 */
export function withDataLoss(
  record: RunRecord,
  all: readonly FaultView[],
  guessed: readonly FaultView[],
  anomaly: string,
  witness: readonly OperationView[],
): readonly FaultView[] {
  const lastNs = endOf(anomaly, witness)
  const fitting = all.filter((fault) => {
    const { state, startNs: atNs = -1 } = fault
    const dropping = lossesOf(record, fault).filter(({ files }) => files.length > 0)
    const isAfterSuccess = witness.some(
      ({ outcome, startNs, endNs = startNs }) => outcome === 'ok' && startNs <= atNs && atNs - endNs <= WRITEBACK_NS,
    )
    const tookData =
      2 * dropping.length > serverCount(record.scenario) ||
      (isLoss(anomaly) && losesData(fault.summary.type, record.ownFamilies))
    return state === 'in force' && tookData && isAfterSuccess && atNs <= lastNs
  })
  // Look for the first power loss since the anomaly's latest successful operation, since older writes may have survived.
  const sinceNs = Math.max(
    ...witness.map(({ outcome, startNs }) =>
      outcome === 'ok' && startNs <= (fitting.at(-1)?.startNs ?? -1) ? startNs : -1,
    ),
  )
  const best = (isLoss(anomaly) ? undefined : fitting.find(({ startNs = -1 }) => startNs >= sinceNs)) ?? fitting[0]
  if (best === undefined) return guessed
  const other = guessed.filter(({ summary }) => summary.type !== best.summary.type).slice(-1)
  return [...other, best].sort((a, b) => (a.startNs ?? 0) - (b.startNs ?? 0))
}

export function hasDropped(record: RunRecord, fault: FaultView): boolean {
  return lossesOf(record, fault).some(({ files }) => files.length > 0)
}

/** Describes the faults, each power loss with what it dropped. */
export function faultSentences(record: RunRecord, faults: readonly FaultView[]): readonly string[] {
  return faults.flatMap((fault) => [faultSentence(fault, record), ...droppedSentences(record, fault)])
}

/** Returns a sentence such as 'n1, n2 and n3 had not synced the last 41 kB of wal/0.wal.' */
function droppedSentences(record: RunRecord, fault: FaultView): readonly string[] {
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
  if (nodes.length === 0 || !isLoss(anomaly)) return []
  const [them, their] = nodes.length === 1 ? ['it', 'its disk still has'] : ['them', 'their disks still have']
  return [`${listed(nodes)} stayed down, so clients cannot get the data from ${them}, even if ${their} it.`]
}
