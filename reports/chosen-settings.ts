/**
 * Lists the settings of a run that differ from their defaults, such as 'reads=serializable'. They are often the first
 * explanation of a verdict.
 */
import { optionsOfRun } from '../harness/contracts/workload.ts'
import type { Scenario } from '../harness/core/scenario.ts'
import { WORKLOADS } from '../harness/workloads/index.ts'
import { SYSTEMS } from '../systems/index.ts'

type Tested = Pick<Scenario, 'system' | 'settings'> & { readonly workload?: string }

export function chosenSettings({ system, workload, settings }: Tested): readonly string[] {
  const options = optionsOfRun(
    SYSTEMS.find(({ name }) => name === system) ?? { options: {} },
    WORKLOADS.find(({ name }) => name === workload) ?? {},
  )
  return Object.entries(settings).flatMap(([name, value]) =>
    options[name]?.default === value ? [] : [`${name}=${value}`],
  )
}
