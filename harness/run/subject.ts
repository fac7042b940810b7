import type { System } from '../contracts/system.ts'
import type { Workload } from '../contracts/workload.ts'
import type { Scenario } from '../core/scenario.ts'

/** A scenario with the system and the workload that it names. They travel as values, because two systems may have one name. */
export type Subject = {
  readonly scenario: Scenario
  readonly workload: Workload
  /** It is undefined if a program brings a cluster of its own, or if the plugin of a stored run is not loaded. */
  readonly system: System | undefined
}
