/**
 * Real files allow more disk faults than simulated disks do. A separate function generates the extra faults, which the
 * simulator cannot inject.
 */
import type { AppliedFault, FaultFamily } from '../../harness/contracts/nemesis.ts'
import { whySimulatorLacks } from '../../harness/core/faults/disk-faults.ts'
import type { Fault } from '../../harness/core/faults/fault.ts'
import { declaredParameters, readParameter } from '../../harness/core/plan/declaration.ts'
import { shortName } from '../../harness/core/plan/quantity.ts'
import type { Random } from '../../harness/core/random.ts'
import type { BuiltInFamily } from './built-in-family.ts'

type Family = FaultFamily & Partial<BuiltInFamily>

export const FILES = { files: { example: '*.wal', needsRealFiles: true, help: 'Only files that match are hit.' } }
export const SEED = {
  seed: { min: 0, max: 2 ** 31 - 1, needsRealFiles: true, help: 'The seed that chooses which data is damaged.' },
}

/** Returns the fault type for this runtime. In containers, `onRealFiles` overrides its random parameters and defaults. */
export function familyOn(runtime: 'sim' | 'containers', family: Family): FaultFamily {
  return runtime === 'sim' || family.onRealFiles === undefined ? family : { ...family, ...family.onRealFiles }
}

/** Returns the family's own reason why none of its faults can be simulated, such as 'simulated disks have no size'. */
export function whyNeverSimulated(family: Family): string | undefined {
  return family.whyNotSimulated
}

/** Returns why the simulator cannot inject this fault, or undefined if it can. */
export function whyNotSimulated(family: Family, applied: AppliedFault): string | undefined {
  const steps = family.apply(applied).filter((step) => 'port' in step && step.port === 'disk')
  const ignored = Object.keys(applied.fault.parameters).find((name) => declaredParameters(family)[name]?.needsRealFiles)
  if (ignored !== undefined) return `'${shortName(ignored)}' needs real files, which simulated nodes do not have`
  return steps.map(whySimulatorLacks).find((why) => why !== undefined)
}

export function drawSeed(random: Random): number {
  return random.integer(1, 999_999)
}

/** A fault without a seed, such as one of a schedule that a user wrote, uses its id as the seed. */
export function seedOf({ id, fault }: AppliedFault): number {
  return 'seed' in fault.parameters ? readParameter(fault, SEED, 'seed') : id
}

export function filesOf(fault: Fault): { readonly files?: string } {
  return 'files' in fault.parameters ? { files: readParameter(fault, FILES, 'files') } : {}
}
