/** Chooses the faults of a run whose options name none. */
import type { ContainerSystem } from '../contracts/container-system.ts'
import { isLocal, type System } from '../contracts/system.ts'
import { DEFAULTS } from '../core/defaults.ts'
import { nodeNames } from '../core/node-names.ts'
import { type Roles, testedCount } from '../core/roles.ts'
import type { AttachedCluster, Scenario } from '../core/scenario.ts'
import { isSetTo, promisedFaults } from './all-families.ts'

/** A run shorter than this gets no restart of the whole cluster by default, because it needs all its time for failovers. */
const SHORTEST_WITH_RESTART_MS = 30_000
const KILL_ALL = 'kill:all'

type Run = Pick<Scenario, 'settings' | 'nodes' | 'timeMs' | 'election' | 'version' | 'workload'> & {
  readonly roles?: Roles | undefined
}
type Running = { readonly attached: AttachedCluster; readonly keepsData?: true | undefined }

/** Partitions need two containers, and a server that ordeal did not start can be killed only with `--kill`. */
export function defaultFaults(system: System, run: Run, running: Running | undefined): string {
  if (system.usual?.nemesis !== undefined) return system.usual.nemesis
  if (isLocal(system)) return 'kill'
  if (running?.attached.servers !== undefined) return running.attached.kill === undefined ? 'none' : 'kill'
  if (testedCount(run) === 1) return 'kill,pause'
  if (run.timeMs < SHORTEST_WITH_RESTART_MS) return DEFAULTS.nemesis
  return survivesRestart(system, run, running) ? `${DEFAULTS.nemesis},${KILL_ALL}` : DEFAULTS.nemesis
}

/** Returns a note on the default fault that this run lacks only because it is short. */
export function leftOutForTime(system: System, run: Run, running: Running | undefined): readonly string[] {
  if (run.timeMs >= SHORTEST_WITH_RESTART_MS) return []
  const ofLongerRun = defaultFaults(system, { ...run, timeMs: SHORTEST_WITH_RESTART_MS }, running)
  if (ofLongerRun === defaultFaults(system, run, running)) return []
  return [`${KILL_ALL}: it is a default fault only with a --time of at least ${SHORTEST_WITH_RESTART_MS / 1000}s`]
}

/** Returns true if the system should keep its data when all nodes are killed. Election tests store none. */
export function survivesRestart(system: System, run: Run, running?: Running): boolean {
  if (run.election !== undefined || disclaimsKills(system, run)) return false
  if (running !== undefined) return running.keepsData === true
  return system.runtime === 'sim' || declaresData(system, run)
}

/** Returns true if every node has a folder that outlives a kill. The nodes have no addresses yet, so they get placeholders. */
function declaresData(system: ContainerSystem, { nodes: count, roles, settings, version }: Run): boolean {
  const nodes = nodeNames(count).map((name, i) => ({ ...roles?.[i], name, address: `127.0.0.${i + 1}` }))
  const layout = { run: 'planned', nodes, settings, ...(version !== undefined && { version }) }
  try {
    return nodes.every((node) => system.container(layout, node).dataPaths.length > 0)
  } catch {
    // Ignore the error: if the system's definition also throws with real addresses, starting the cluster reports it.
    return false
  }
}

/** Returns true if `kill` is missing from the system's list of tolerated faults, or if one of its guarantees excludes kills. */
function disclaimsKills(system: System, run: Run): boolean {
  const tolerated = promisedFaults(system, run.settings)
  if (tolerated.length > 0 && !tolerated.includes('kill')) return true
  return system.promises.some(
    ({ promised, faults, settings, workload = run.workload }) =>
      promised === 'not promised' &&
      faults.includes('kill') &&
      workload === run.workload &&
      settings.every((assignment) => isSetTo(assignment, run.settings)),
  )
}
