import { promisedName } from '../../harness/core/faults/conduct.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { linkSentence } from '../fault-links.ts'
import { type FaultView, quotedLine } from '../fault-view.ts'
import { listed, seconds } from '../format.ts'
import { clipped } from '../visible.ts'
import { familyIn } from './fault-steps.ts'
import { partitionOf, partitionText } from './partition.ts'

type Run = Pick<RunRecord, 'scenario' | 'declared' | 'ownFamilies' | 'isLeaderInferred'>

/** Returns a sentence such as 'Power failed on n1 and n2 at 5.598 s.' A family that is unknown or has no sentence gets a generic one. */
export function faultSentence(fault: FaultView, run: Run): string {
  const { summary, startNs = 0, endNs = 0 } = fault
  const { held } = summary
  if (held === undefined) return plainSentence(fault, run)
  const line = `the log line ${quotedLine(held)}`
  if (summary.type === 'hold')
    return `A thread of ${held.node} was held at ${line} from ${seconds(startNs)} to ${seconds(endNs)}.`
  return `${plainSentence(fault, run)} ${held.node} had just reached ${line}.`
}

function plainSentence({ summary, startNs = 0, endNs = 0 }: FaultView, run: Run): string {
  const { scenario } = run
  const { type, nodes, target, chosen, beganNs, flapNs } = summary
  const family = familyIn(run, type)
  // A copy of a built-in family is described like its original, unless its author wrote another sentence.
  const original = familyIn(run, promisedName(type, run.ownFamilies))
  const isReworded = family?.sentence !== undefined && family.sentence !== original?.sentence
  const partition = isReworded ? undefined : partitionOf(summary, run)
  if (partition !== undefined)
    return `From ${seconds(startNs)} to ${seconds(endNs)}, ${flapNs === undefined ? '' : 'on and off, '}${partitionText(partition)}.`
  const named = nodes.length === 0 ? target : listed(nodes.map((node) => clipped(node, 40)))
  const isLeader = target === 'leader' && nodes.length > 0 && chosen === undefined
  const text =
    (type === 'partition' && nodes.length === scenario.nodes
      ? 'A partition cut off every node from all others'
      : undefined) ??
    linkSentence(summary, isReworded ? undefined : run.ownFamilies) ??
    family?.sentence?.replaceAll('{was}', nodes.length > 1 ? 'were' : 'was').replaceAll('{nodes}', () => named) ??
    `The fault '${clipped(type, 40)}' hit ${isLeader ? `the ${run.isLeaderInferred ? 'inferred ' : ''}leader ` : ''}${named}`
  if (family?.isInstant === true && (beganNs ?? flapNs) === undefined)
    return `${text} at ${seconds(summary.phases.applied ?? startNs)}.`
  return `${text}${flapNs === undefined ? '' : ', on and off,'} from ${seconds(startNs)} to ${seconds(endNs)}.`
}
