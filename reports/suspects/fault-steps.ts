/** Looks up what a stored fault did. A report never runs a user's family, so it rebuilds only the steps of built-in ones. */
import type { PortStep } from '../../harness/contracts/ports.ts'
import { promisedName } from '../../harness/core/faults/conduct.ts'
import { nodesOfScenario } from '../../harness/core/node-names.ts'
import type { DeclaredFamily } from '../../harness/core/results/declared.ts'
import type { FaultSummary, RunRecord } from '../../harness/core/results/record.ts'
import { BUILT_IN_FAMILIES, cut, knownFamily } from '../../nemesis/index.ts'

export type StoredFault = Pick<FaultSummary, 'type' | 'nodes' | 'chosen' | 'parameters'>
export type FaultOwner = Pick<RunRecord, 'ownFamilies'> & { readonly scenario: Parameters<typeof nodesOfScenario>[0] }

/** Looks up a kind of fault by name: first among the user-defined kinds stored with the run, then among those that ordeal knows. */
export function familyIn({ declared }: Pick<RunRecord, 'declared'>, type: string): DeclaredFamily | undefined {
  return declared?.families?.find((family) => family.type === type) ?? knownFamily(type)
}

/** Returns the steps that applied the fault, or none if its record does not have enough to rebuild them. */
export function stepsOf(fault: StoredFault, { scenario, ownFamilies }: FaultOwner): readonly PortStep[] {
  const { type, chosen: hit = fault.nodes, parameters = {} } = fault
  const nodes = nodesOfScenario(scenario)
  const family = [...BUILT_IN_FAMILIES, cut].find((each) => each.type === promisedName(type, ownFamilies))
  if (family === undefined || !hit.every((node) => nodes.includes(node))) return []
  try {
    const steps = family.apply({ id: 0, fault: { type, target: 'all', parameters }, hit, nodes })
    return steps.filter((step) => 'port' in step)
  } catch {
    // A family throws if its stored parameters were edited into invalid ones, but the report must still be written.
    return []
  }
}
