/** Some settings matter only if a node is away for long enough. The system says whether this run's faults were too short for them. */
import type { ReadBack } from '../../core/configuration.ts'
import type { FaultSummary } from '../../core/results/record.ts'
import type { Subject } from '../subject.ts'

export function untestedSettings(
  { system, scenario }: Subject,
  readBack: ReadBack | undefined,
  faults: readonly FaultSummary[],
): readonly string[] {
  const lengthsNs = faults.map(({ phases: { applied, healed = Infinity } }) =>
    applied === undefined ? 0 : healed - applied,
  )
  const longestMs = lengthsNs.reduce((a, b) => Math.max(a, b), 0) / 1e6
  const [reported] = Object.values(readBack?.nodes ?? {})
  return system?.configuration?.untested?.({ ...scenario.settings, ...reported }, longestMs) ?? []
}
