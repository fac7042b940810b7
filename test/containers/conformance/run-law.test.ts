/**
 * Checks that a short run of each real system under kills and partitions is valid. Systems without built-in versions
 * need an image from the user, and are left out.
 */
import { it } from 'vitest'
import { SYSTEMS } from '../../../systems/index.ts'
import { expectValidRun } from '../../conformance/run-law.ts'
import { describeWithEngine } from '../engine-gate.ts'

const REAL = SYSTEMS.filter((system) => system.runtime === 'containers' && system.versions.length > 0)

describeWithEngine('a short run of a real system’s own workload under kills and partitions', () => {
  it.each(REAL)('is valid for $name', (system) => expectValidRun(system, {}), 600_000)
})
