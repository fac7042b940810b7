/**
 * Gives reports what the parts of a run declared. The record holds that. Only for the record of an earlier release, or one
 * that a program made with `judge`, are the system and the workload looked up by name.
 */
import { declaredBy, defaultsOf } from '../harness/contracts/declared-by.ts'
import type { Declared } from '../harness/core/results/declared.ts'
import type { Scenario } from '../harness/core/scenario.ts'
import { WORKLOADS } from '../harness/workloads/index.ts'
import { knownSystem } from '../systems/index.ts'

export { isShipped } from '../systems/index.ts'

export type Tested = Pick<Scenario, 'system' | 'settings'> & { readonly workload?: string }

export function declaredFor(tested: Tested, stored: Declared | undefined): Declared {
  return stored ?? declaredBy(partsNamed(tested), tested)
}

/** Lists the settings that differ from their defaults, such as 'reads=serializable'. They are often the first explanation of a verdict. */
export function chosenSettings(tested: Tested, stored: Pick<Declared, 'defaults'> | undefined): readonly string[] {
  const defaults = stored?.defaults ?? defaultsOf(partsNamed(tested))
  return Object.entries(tested.settings).flatMap(([name, value]) =>
    defaults[name] === value ? [] : `${name}=${value}`,
  )
}

function partsNamed({ system, workload }: Tested) {
  return { system: knownSystem(system), workload: WORKLOADS.find(({ name }) => name === workload) }
}
