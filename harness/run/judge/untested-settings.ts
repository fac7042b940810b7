/** Some settings matter only if a node is away for long enough. The system says whether this run's faults were too short for them. */
import type { ReadBack } from '../../core/configuration.ts'
import { longestFaultMs } from '../../core/results/longest-fault.ts'
import type { FaultSummary } from '../../core/results/record.ts'
import type { Subject } from '../subject.ts'

export function untestedSettings(
  { system, scenario }: Subject,
  readBack: ReadBack | undefined,
  faults: readonly FaultSummary[],
): readonly string[] {
  const [reported] = Object.values(readBack?.nodes ?? {})
  const inForce = { ...scenario.settings, ...reported }
  return system?.configuration?.untested?.(inForce, (families) => longestFaultMs(faults, families)) ?? []
}
