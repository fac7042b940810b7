/**
 * Watches the healed majority (the core) of a simulated Raft cluster. It records what the liveness check needs: when a
 * leader was elected, when the logs became equal, and when each client was served.
 */
import type { LivenessRecord } from '../../../checkers/raft/monitor/liveness.ts'
import type { SimRaft } from '../../contracts/sim-system.ts'
import type { Case } from '../../core/case.ts'
import type { History } from '../../core/history/history.ts'
import type { RaftView } from '../../core/raft/view.ts'
import type { LeaderWatch } from './leader-watch.ts'

export class LivenessWatch {
  readonly #raft: SimRaft
  readonly #leaders: LeaderWatch
  readonly #core: readonly string[]
  #healedAtUs: number | undefined
  #logsEqualAtUs: number | undefined
  /** The time, on the simulator's clock, since which the last leader seen in this phase has led. */
  #leaderSinceUs: number | undefined
  #endedAtUs = 0
  /**
   * The nodes of the core that are voters in the leader's configuration. Liveness requires nothing of the other nodes.
   */
  #voters: readonly string[]

  constructor(raft: SimRaft, leaders: LeaderWatch, { core }: Case) {
    this.#raft = raft
    this.#leaders = leaders
    this.#core = core
    this.#voters = core
  }

  /** Records the time at which the core was healed and all other nodes were cut off. */
  healed(timeUs: number): void {
    this.#healedAtUs = timeUs
  }

  /**
   * Returns true if the logs of the core are equal and fully committed, and records the first time at which they were.
   */
  atRest(states: ReadonlyMap<string, unknown>, timeUs: number): boolean {
    this.#endedAtUs = timeUs
    if (this.#logsEqualAtUs !== undefined) return true
    const leader = this.#leaders.leaderOf(this.#core)
    this.#leaderSinceUs = leader?.sinceUs
    const leading = leader === undefined ? undefined : states.get(leader.node)
    if (leading === undefined) return false
    const view = this.#raft.view(leading)
    this.#voters = this.#core.filter((node) => view.voters.some((voters) => voters.includes(node)))
    const equal = this.#voters.every((node) => {
      const state = states.get(node)
      return state !== undefined && isEqual(this.#raft.view(state), view)
    })
    if (equal) this.#logsEqualAtUs = timeUs
    return equal
  }

  /**
   * Returns the record with times relative to the start of the run, or undefined if the core was never healed.
   * `startUs` is the start of the run on the simulator's clock. `fromIndex` is the first op of the liveness phase.
   */
  record(planned: Case, history: History, fromIndex: number, startUs: number): LivenessRecord | undefined {
    const healedAtUs = this.#healedAtUs
    if (healedAtUs === undefined) return undefined
    const sinceUs = this.#leaderSinceUs
    const served = servedAtUs(planned, history, fromIndex)
    return {
      healedAtUs,
      endedAtUs: this.#endedAtUs,
      core: this.#voters,
      ...(sinceUs === undefined ? {} : { leaderAtUs: Math.max(healedAtUs, sinceUs - startUs) }),
      clients: planned.clients.flatMap((node, worker) =>
        this.#voters.includes(node) ? [{ client: `client ${worker} at ${node}`, ...served.get(worker) }] : [],
      ),
      ...(this.#logsEqualAtUs === undefined ? {} : { logsEqualAtUs: this.#logsEqualAtUs }),
    }
  }
}

function isEqual({ log, commitIndex }: RaftView, other: RaftView): boolean {
  const { lastIndex } = log
  return (
    commitIndex === lastIndex &&
    lastIndex === other.log.lastIndex &&
    other.commitIndex === lastIndex &&
    log.termAt(lastIndex) === other.log.termAt(lastIndex)
  )
}

type Served = { writeOkAtUs?: number; readOkAtUs?: number }

/** Returns, for each client worker, when its write and then its read succeeded in the liveness test, which starts at op `fromIndex`. */
function servedAtUs({ clients }: Case, history: History, fromIndex: number): ReadonlyMap<number, Served> {
  const served = new Map<number, Served>()
  const { process, time } = history.columns
  for (const { invocation, completion, outcome } of history.operations()) {
    if (invocation < fromIndex || outcome !== 'ok' || completion === undefined) continue
    const worker = (process[invocation] as number) % clients.length
    const known = served.get(worker) ?? {}
    const atUs = (time[completion] as number) / 1000
    if (known.writeOkAtUs === undefined) known.writeOkAtUs = atUs
    else known.readOkAtUs ??= atUs
    served.set(worker, known)
  }
  return served
}
