/** Describes one fault in a sentence, which its family supplies. */
import type { Scenario } from '../../harness/core/scenario.ts'
import { familyOfRun } from '../../nemesis/index.ts'
import type { FaultView } from '../fault-view.ts'
import { listed, seconds } from '../format.ts'
import { clipped } from '../visible.ts'

/** Returns a sentence such as 'Power failed on n1 and n2 at 5.598 s.' A family that is unknown or has no sentence gets a generic one. */
export function faultSentence(
  { summary, startNs = 0, endNs = 0 }: FaultView,
  { nemeses }: Pick<Scenario, 'nemeses'>,
): string {
  const { type, nodes, target } = summary
  const family = familyOfRun(type, nemeses)
  const named = nodes.length === 0 ? target : listed(nodes.map((node) => clipped(node, 40)))
  const text =
    family?.sentence?.replaceAll('{was}', nodes.length > 1 ? 'were' : 'was').replaceAll('{nodes}', () => named) ??
    `The fault '${clipped(type, 40)}' hit ${target === 'leader' && nodes.length > 0 ? 'the leader ' : ''}${named}`
  if (family?.isInstant === true) return `${text} at ${seconds(summary.phases.applied ?? startNs)}.`
  return `${text} from ${seconds(startNs)} to ${seconds(endNs)}.`
}
