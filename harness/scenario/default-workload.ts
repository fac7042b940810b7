/** Chooses the workload of a run whose options name none. */
import type { System } from '../contracts/system.ts'
import { unsupported, type Workload } from '../contracts/workload.ts'
import { DEFAULTS } from '../core/defaults.ts'
import { showsOutages } from '../core/outages/requests.ts'
import { WORKLOADS, workloadOn } from '../workloads/index.ts'

/** In these workloads, no later write hides the loss of an earlier one. */
const CUMULATIVE = ['list', 'set']

/**
 * Returns the system's own choice, or else `register`, or else the first workload that its client supports. A sweep of log lines waits
 * for writes after each trial, so it needs a workload that shows outages. It gives a user's store one that overwrites nothing, if it can.
 */
export function defaultWorkload(system: System, isSweep: boolean = false): Workload {
  const own = system.usual?.workload === undefined ? undefined : workloadOn(system, system.usual.workload)
  if (own !== undefined && (!isSweep || showsOutages(Object.keys(own.schema)))) return own
  // A client that declares no functions is assumed to do anything, but may know only registers.
  const mayChoose = isSweep && system.plainValues === true && system.doesWhatIsAsked !== true
  const preferred = mayChoose ? CUMULATIVE.map((name) => workloadOn(system, name)) : []
  const usual = workloadOn(system, DEFAULTS.workload)
  const others = WORKLOADS.map(({ name }) => workloadOn(system, name))
  return [...preferred, usual, ...others].find((workload) => unsupported(workload, system) === undefined) ?? usual
}
