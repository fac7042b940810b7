/**
 * Runs the conformance tests for fault families on three and on five simulated nodes, for every family whose faults the
 * simulator can inject.
 */

import { faultFamilyLaws } from '../../harness/conformance/fault-family-laws.ts'
import { simulatedRig } from '../../harness/conformance/simulated-rig.ts'
import { FAULT_FAMILIES } from '../../nemesis/index.ts'

const SIMULATED = FAULT_FAMILIES.filter(({ whyNotSimulated }) => whyNotSimulated === undefined)

for (const count of [3, 5]) {
  const { names } = simulatedRig(count).ports
  faultFamilyLaws(`${count} simulated nodes`, SIMULATED, { ports: names, nodes: count }, () => simulatedRig(count))
}
