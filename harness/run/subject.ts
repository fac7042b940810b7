import type { System } from '../contracts/system.ts'
import type { Workload } from '../contracts/workload.ts'
import type { Scenario } from '../core/scenario.ts'

/** A scenario with the system and the workload that it names. They travel as values, because two systems may have one name. */
export type Subject = {
  readonly scenario: Scenario
  readonly workload: Workload
  /** It is absent if it is unknown, as for a program's own cluster. `runScenario` then looks for a registered one of that name. */
  readonly system?: System | undefined
}
