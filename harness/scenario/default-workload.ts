/** Chooses the workload of a run whose options name none. */
import type { System } from '../contracts/system.ts'
import { unsupported, type Workload } from '../contracts/workload.ts'
import { DEFAULTS } from '../core/defaults.ts'
import { WORKLOADS, workloadOn } from '../workloads/index.ts'

/** In these workloads, no later write hides the loss of an earlier one. */
const CUMULATIVE = ['list', 'set']

/**
 * Returns the system's own choice, or else `register`, or else the first workload that its client supports. With `isLossRare`, a
 * user's store gets a workload that overwrites nothing, if its client supports one.
 */
export function defaultWorkload(system: System, isLossRare: boolean = false): Workload {
  if (system.usual?.workload !== undefined) return workloadOn(system, system.usual.workload)
  // A client that declares no functions is assumed to do anything, but may know only registers.
  const mayChoose = isLossRare && system.plainValues === true && system.doesWhatIsAsked !== true
  const preferred = mayChoose ? CUMULATIVE.map((name) => workloadOn(system, name)) : []
  const usual = workloadOn(system, DEFAULTS.workload)
  const others = WORKLOADS.map(({ name }) => workloadOn(system, name))
  return [...preferred, usual, ...others].find((workload) => unsupported(workload, system) === undefined) ?? usual
}
