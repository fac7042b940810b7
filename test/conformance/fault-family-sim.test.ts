/** Checks the laws of fault families for every family that the simulator's ports support. */

import { faultFamilyLaws } from '../../harness/conformance/fault-family-laws.ts'
import { simulatedRig } from '../../harness/conformance/simulated-rig.ts'
import { FAULT_FAMILIES } from '../../nemesis/index.ts'

for (const count of [3, 5]) {
  const { names } = simulatedRig(count).ports
  faultFamilyLaws(`${count} simulated nodes`, FAULT_FAMILIES, { ports: names, nodes: count }, () => simulatedRig(count))
}
