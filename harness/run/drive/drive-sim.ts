/**
 * Executes a run in the simulator, synchronously and deterministically. The conductor decides which operation or fault
 * comes next, and this driver carries it out and advances the simulation. It yields from time to time only so that the
 * caller can show progress and be interrupted.
 */

import { SimHost } from '../../../nemesis/tasks/sim-host.ts'
import type { Command, ConductorEvent } from '../../conductor/protocol.ts'
import type { SimCluster } from '../../contracts/cluster.ts'
import { InternalError } from '../../core/errors.ts'
import type { Drive } from './actors.ts'
import { LeaderLog, SAMPLE_INTERVAL_NS } from './leader-log.ts'

/** The driver yields after this many events, which take a few milliseconds. */
const EVENTS_PER_YIELD = 5_000

export type SimDrive = Drive & { readonly cluster: SimCluster }

/**
 * Drives the whole run, and returns the observed leaders. A cluster that never became ready gets no operations. Throws
 * InternalError SIM_STUCK if the simulation runs out of events before the run ends.
 */
export function* driveSim(drive: SimDrive): Generator<void, LeaderLog> {
  const { conductor, cluster } = drive
  if (cluster.failures?.().some(({ name }) => name === 'never-ready') === true) return new LeaderLog()
  const { advance } = cluster
  const driver = new SimDriver(drive)
  driver.dispatch({ type: 'tick', timeNs: cluster.nowNs() })
  drive.begin?.(driver.host)
  for (let events = 1; !conductor.finished; events++) {
    if (!advance()) throw new InternalError('SIM_STUCK', 'the simulated world stopped before the run was over')
    if (events % EVENTS_PER_YIELD === 0) yield
  }
  return driver.leaders
}

class SimDriver {
  readonly leaders: LeaderLog
  readonly host: SimHost
  readonly #drive: SimDrive
  #wakeAtNs = -1

  constructor(drive: SimDrive) {
    this.#drive = drive
    this.leaders = drive.leaders ?? new LeaderLog()
    const { cluster } = drive
    this.host = new SimHost(
      cluster,
      (family, value) => this.dispatch({ type: 'fault', timeNs: cluster.nowNs(), family, value }),
      (...action) => {
        drive.servers?.note(...action)
        drive.conditions?.note(...action)
      },
    )
    drive.servers?.noteEarlier(cluster.exitsAtStart)
    drive.servers?.begin(this.host)
    if (cluster.leader !== undefined) this.#sampleLeader()
  }

  dispatch(event: ConductorEvent): void {
    const { ops, commands } = this.#drive.conductor.handle(event)
    this.#drive.record(ops)
    for (const command of commands) this.#carryOut(command)
  }

  #carryOut(command: Command): void {
    const { cluster, deadlineMs } = this.#drive
    if (command.type === 'invoke') {
      const { worker, process, node, request } = command
      cluster.invoke(node, request, command.deadlineMs ?? deadlineMs, (completion) =>
        this.dispatch({ type: 'completed', timeNs: cluster.nowNs(), worker, process, completion }),
      )
    } else if (command.type === 'nemesis') {
      // Report `nemesis-done` in a separate simulator event, because the code that started the nemesis action may still be running.
      this.host.spawn(this.#drive.nemesis.run(command.action), () =>
        cluster.wakeAt(cluster.nowNs(), () => this.dispatch({ type: 'nemesis-done', timeNs: cluster.nowNs() })),
      )
    } else if (command.type === 'wake-at') {
      const { timeNs } = command
      this.#wakeAtNs = timeNs
      cluster.wakeAt(timeNs, () => {
        if (this.#wakeAtNs === timeNs) this.dispatch({ type: 'tick', timeNs: cluster.nowNs() })
      })
    }
  }

  #sampleLeader(): void {
    const { cluster, conductor } = this.#drive
    this.leaders.note(cluster.nowNs(), cluster.leader?.())
    if (!conductor.finished) cluster.wakeAt(cluster.nowNs() + SAMPLE_INTERVAL_NS, () => this.#sampleLeader())
  }
}
