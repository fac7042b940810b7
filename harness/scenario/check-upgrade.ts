/**
 * Checks that `--upgrade-to` is given with the nemesis `upgrade` or a `restart` step, and that ordeal can upgrade this
 * cluster to that version.
 */
import type { FaultFamily } from '../contracts/nemesis.ts'
import { requireVersion } from '../contracts/require-version.ts'
import type { System } from '../contracts/system.ts'
import { UsageError } from '../core/errors.ts'
import type { MishapStep } from '../core/faults/mishaps.ts'
import type { Scenario } from '../core/scenario.ts'

/** `families` are the fault families that the scenario requests. Throws UsageError UPGRADE or UNKNOWN_VERSION. */
export function checkUpgrade(
  { version, upgradeTo, attached }: Scenario,
  system: System,
  families: readonly FaultFamily[],
  steps: readonly MishapStep[] = [],
): void {
  const isAsked = families.some(({ needs }) => needs.includes('version'))
  if (!isAsked && upgradeTo === undefined) return
  if (system.runtime === 'sim' || system.versioning === undefined)
    throw refusal(`ordeal cannot upgrade ${system.name}`, 'Leave out --upgrade-to and the nemesis upgrade.')
  if (version === undefined || attached !== undefined)
    throw refusal(
      'ordeal upgrades only clusters that it starts in a named version',
      'Name the first version with --version.',
    )
  if (upgradeTo === undefined || upgradeTo === version)
    throw refusal(
      `an upgrade needs a second version beside ${version}`,
      `Name it with --upgrade-to: ${system.versions.filter((each) => each !== version).join(', ')}`,
    )
  requireVersion(system, upgradeTo)
  if (!isAsked && !steps.some((step) => step.do === 'configure' && step.change.version === upgradeTo))
    throw refusal(
      '--upgrade-to has no effect without the nemesis upgrade or a restart on that version',
      'Add it: --nemesis upgrade,kill',
    )
}

function refusal(message: string, hint: string): UsageError {
  return new UsageError('UPGRADE', message, { hint })
}
