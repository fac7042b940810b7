/** Chooses the workload of a run whose options name none. */
import type { System } from '../contracts/system.ts'
import { unsupported, type Workload } from '../contracts/workload.ts'
import { DEFAULTS } from '../core/defaults.ts'
import { WORKLOADS, workloadOn } from '../workloads/index.ts'

/** Returns the system's own choice, or else `register`, or else the first workload that its client supports. */
export function defaultWorkload(system: System): Workload {
  if (system.usual?.workload !== undefined) return workloadOn(system, system.usual.workload)
  const usual = workloadOn(system, DEFAULTS.workload)
  const others = WORKLOADS.map(({ name }) => workloadOn(system, name))
  return [usual, ...others].find((workload) => unsupported(workload, system) === undefined) ?? usual
}
