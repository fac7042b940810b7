/**
 * Executes a schedule at the pace of the system. The first fault waits until the workload has succeeded, a fault on the leader lasts
 * until another node leads, and the next fault waits until the system works again. Each wait postpones all that follows.
 *
 *     planned    ...[kill leader]...[partition]...[kill]...
 *     executed   ...[kill leader      ]......[partition]...[ki
 *                                  ^ new leader  ^ all nodes serve again
 *
 * A family that never had a turn would make the run unknown. So waits end early, and later faults come faster, if that is the only way
 * to give every family its first turn. The wait for a system that stands still is never cut short, because the next fault could cure it.
 */
import type { Context, Generator, GeneratorEvent, GeneratorStep } from '../../harness/contracts/generator.ts'
import { dependsOnLeader, type PlannedFault } from '../../harness/core/faults/fault.ts'
import { hasSucceeded, outageKindOf } from '../../harness/core/outages/requests.ts'
import type { Steering } from '../../harness/core/outages/steering.ts'
import type { Schedule } from '../../harness/core/results/record.ts'
import { type DueAction, momentsOf } from './nemesis-generator.ts'

/**
 * Faults begin and end only at multiples of this interval, at which the run's scheduler always wakes up (`ticks`). Its timers are
 * thus independent of what a fault waited for, so replaying just the recorded fault times repeats a simulated run exactly.
 */
const TICK_NS = 10_000_000
/** A fault on the leader lasts this long after a new leader is seen, so that the two leaders' logs can diverge. */
const AFTER_FAILOVER_NS = 2_000_000_000
/** A system that has recovered gets this long without faults. */
const AFTER_RECOVERY_NS = 1_000_000_000
/** A fault that targets the leader or a follower waits this long for a working system to report its leader. */
const LEADER_WAIT_NS = 5_000_000_000
/** To give every family one fault before the run ends, the schedule may be compressed to this share of its planned times. */
const FASTEST = 0.5

export type AdaptiveRun = {
  readonly timeNs: number
  /** True if the user or the system fixed the durations of faults or quiet periods. The schedule is then never compressed. */
  readonly keepsTimes: boolean
  readonly steering: Steering
  /** Returns the leader if one was seen after this time. */
  leaderSince(timeNs: number): string | undefined
  /** Returns the nodes that this fault of the schedule has hit, or undefined if it is not in force. */
  nodesHit(fault: number): readonly string[] | undefined
  /** Returns true while the next fault must wait, because the system has not recovered and its recovery time is not over. */
  holdsBack(nowNs: number): boolean
  /** A run may outlast `timeNs`. It then chooses which faults still come, and must learn when none is left. */
  readonly overtime?:
    | {
        wants(planned: PlannedFault, timeNs: number): boolean
        postpone(atNs: number): void
        finish(atNs: number): void
      }
    | undefined
}

type Plan = AdaptiveRun & {
  readonly moments: readonly DueAction[]
  /** The planned time by which every family has finished one fault. */
  readonly firstTurnsNs: number
}

type State = {
  readonly position: number
  /** The actual time of the previous injection or heal. */
  readonly lastNs: number
  /** The time of the next injection or heal. It is absent while that action still waits for the system. */
  readonly dueNs?: number | undefined
  /** When the nemesis last finished an action. `writes` and `recoveredNs` cover only the time since then. */
  readonly sinceNs: number
  /** A read may come from a node that is cut off, so it shows that the system works only in a workload that writes nothing. */
  readonly writes: 'none' | 'tried' | 'succeeded'
  readonly recoveredNs?: number | undefined
  /** The last time at which a fault was held back. */
  readonly heldNs: number
}

/** The generator must be combined with `ticks`, which wakes it periodically. */
export function adaptiveGenerator(schedule: Schedule, run: AdaptiveRun): Generator {
  const firstTurns = [...Map.groupBy(schedule, ({ fault }) => fault.type).values()].flatMap((all) => all.slice(0, 1))
  const firstTurnsNs = Math.max(0, ...firstTurns.map(({ atNs, durationNs }) => Math.min(atNs + durationNs, run.timeNs)))
  const plan = { ...run, moments: momentsOf(schedule), firstTurnsNs }
  return new Adaptive(plan, { position: 0, lastNs: 0, sinceNs: 0, heldNs: 0, writes: 'none' })
}

export const ticks: Generator = {
  next: ({ timeNs }) => ({ type: 'pending', wakeAtNs: nextTick(timeNs), next: ticks }),
  update: () => ticks,
}

export function nextTick(timeNs: number): number {
  return (Math.floor(timeNs / TICK_NS) + 1) * TICK_NS
}

class Adaptive implements Generator {
  readonly #plan: Plan
  readonly #state: State

  constructor(plan: Plan, state: State) {
    this.#plan = plan
    this.#state = state
  }

  next({ timeNs, free }: Context): GeneratorStep {
    const { position, dueNs } = this.#state
    const moment = this.#plan.moments[position]
    if (moment === undefined) {
      this.#plan.overtime?.finish(timeNs)
      return { type: 'done' }
    }
    if (!free.includes('nemesis')) return { type: 'pending', next: this }
    const wanted = this.#nextWanted(timeNs)
    if (wanted > position) return { type: 'pending', next: this.#with({ position: wanted, dueNs: undefined }) }
    if (timeNs < (dueNs ?? 0)) return { type: 'pending', next: this }
    if (this.#awaitsRecovery() && this.#plan.holdsBack(timeNs)) {
      this.#plan.overtime?.postpone(timeNs)
      return { type: 'pending', next: this.#with({ heldNs: timeNs, dueNs: undefined }) }
    }
    if (dueNs === undefined) {
      const readyNs = this.#readyNs(moment, timeNs)
      if (readyNs === undefined) return { type: 'pending', next: this }
      const tickNs = Math.max(Math.round(readyNs / TICK_NS) * TICK_NS, nextTick(timeNs))
      return { type: 'pending', next: this.#with({ dueNs: tickNs }) }
    }
    const next = this.#with({ position: position + 1, lastNs: dueNs, dueNs: undefined })
    return { type: 'op', op: { worker: 'nemesis', f: moment.f, value: moment.planned.id }, next }
  }

  update(event: GeneratorEvent): Generator {
    const { type, worker, timeNs } = event
    if (worker === 'nemesis') return this.#with({ sinceNs: timeNs, writes: 'none', recoveredNs: undefined })
    const { writes, recoveredNs, dueNs } = this.#state
    if (writes === 'succeeded') return this
    if (outageKindOf(event, this.#plan.steering) !== 'write')
      return type === 'ok' && writes === 'none' && recoveredNs === undefined
        ? this.#with({ recoveredNs: timeNs })
        : this
    if (hasSucceeded(event)) return this.#with({ writes: 'succeeded', recoveredNs: timeNs })
    if (writes === 'tried') return this
    // A successful read counts as recovery only until a write is tried. Revoke such a recovery, so the next fault does not come too early.
    const isRevoked = recoveredNs !== undefined && this.#awaitsRecovery()
    return this.#with({ writes: 'tried', recoveredNs: undefined, dueNs: isRevoked ? undefined : dueNs })
  }

  /** Returns the position of the next injection or heal that the run still needs. */
  #nextWanted(timeNs: number): number {
    const { moments, overtime } = this.#plan
    let { position } = this.#state
    for (; overtime !== undefined && position < moments.length; position++) {
      const { planned } = moments[position] as DueAction
      if (overtime.wants(planned, timeNs) || this.#plan.nodesHit(planned.id) !== undefined) break
    }
    return position
  }

  #awaitsRecovery(): boolean {
    const { position } = this.#state
    const moment = this.#plan.moments[position]
    return position === 0 || (moment?.f === 'apply' && moment.planned.awaitsRecoveryNs !== undefined)
  }

  #with(change: Partial<State>): Generator {
    return new Adaptive(this.#plan, { ...this.#state, ...change })
  }

  /** Returns the time at which an injection or heal is due, or undefined if it still has to wait for the system. */
  #readyNs({ f, atNs, planned }: DueAction, nowNs: number): number | undefined {
    const { moments, timeNs, firstTurnsNs, keepsTimes, overtime } = this.#plan
    const { position, lastNs, recoveredNs, heldNs } = this.#state
    const beforeNs = moments[position - 1]?.atNs ?? 0
    const isHurried = !keepsTimes && beforeNs < firstTurnsNs
    const gapNs = (atNs - beforeNs) * (isHurried ? Math.min(1, (timeNs - lastNs) / (firstTurnsNs - beforeNs)) : 1)
    const plannedNs = lastNs + gapNs
    if (position === 0 && recoveredNs === undefined) return undefined
    const waitNs = position === 0 ? timeNs : f === 'apply' ? planned.awaitsRecoveryNs : planned.awaitsFailoverNs
    if (waitNs === undefined) return plannedNs
    const neededNs = (firstTurnsNs - atNs) * (keepsTimes ? 1 : FASTEST)
    const lastChanceNs = neededNs > 0 ? timeNs - neededNs : Number.POSITIVE_INFINITY
    // If a slow recovery has left too little time for the remaining faults, wait for the overtime, in which they get their full length.
    if (overtime !== undefined && neededNs > 0 && heldNs > timeNs - neededNs * FASTEST && nowNs < timeNs)
      return undefined
    // After a late recovery, the wait counts from that recovery, so that the system still gets a quiet period and time to report a leader.
    const latestNs = Math.min(Math.max(plannedNs, recoveredNs === undefined ? 0 : heldNs) + waitNs, lastChanceNs)
    const wantedNs = f === 'apply' ? this.#afterRecovery(planned, gapNs, nowNs) : this.#afterFailover(planned, nowNs)
    if (wantedNs === undefined && nowNs < Math.max(plannedNs, latestNs)) return undefined
    return Math.max(plannedNs, Math.min(wantedNs ?? nowNs, latestNs))
  }

  #afterRecovery({ fault }: PlannedFault, gapNs: number, nowNs: number): number | undefined {
    const { sinceNs, recoveredNs, heldNs } = this.#state
    if (recoveredNs === undefined) return undefined
    const lacksLeader = dependsOnLeader(fault) && this.#plan.leaderSince(sinceNs) === undefined
    if (lacksLeader && nowNs < recoveredNs + LEADER_WAIT_NS) return undefined
    return Math.max(recoveredNs, heldNs) + Math.min(AFTER_RECOVERY_NS, gapNs / 2)
  }

  #afterFailover({ id, durationNs }: PlannedFault, nowNs: number): number | undefined {
    const hit = this.#plan.nodesHit(id)
    if (hit === undefined) return nowNs
    const leader = this.#plan.leaderSince(this.#state.sinceNs)
    if (leader === undefined || hit.includes(leader)) return undefined
    return nowNs + Math.min(AFTER_FAILOVER_NS, durationNs / 2)
  }
}
