/**
 * Defines the phases of a run. Clients and nemesis work side by side, then all faults are healed and the system
 * recovers (../closing/), and then the clients make their final reads. All randomness comes from the scenario's seed.
 */

import { adaptiveGenerator, ticks } from '../../../nemesis/schedule/adaptive-generator.ts'
import { nemesisGenerator } from '../../../nemesis/schedule/nemesis-generator.ts'
import type { Nemesis } from '../../../nemesis/tasks/nemesis-script.ts'
import type { Program } from '../../conductor/protocol.ts'
import { DONE, type Generator } from '../../contracts/generator.ts'
import type { WorkloadContext } from '../../contracts/workload.ts'
import { isPlainRead, type Steering } from '../../core/outages/steering.ts'
import { SETTLE_NS } from '../../core/plan/step.ts'
import { Random } from '../../core/random.ts'
import type { Schedule } from '../../core/results/record.ts'
import type { Scenario } from '../../core/scenario.ts'
import { any } from '../../generator/any.ts'
import { restAfterFail } from '../../generator/rest-after-fail.ts'
import { clients, nemesis } from '../../generator/route.ts'
import { sequence } from '../../generator/sequence.ts'
import { spareClient } from '../../generator/spare-client.ts'
import { rate } from '../../generator/stagger.ts'
import { earliest, pending } from '../../generator/steps.ts'
import { timeLimit } from '../../generator/time-limit.ts'
import type { ClosingPhase } from '../closing/closing.ts'
import { endingOf, epilogueOf } from '../closing/last-phases.ts'
import { ResumedLoad } from '../closing/resumed-load.ts'
import { single } from '../closing/stages.ts'
import { electionOf } from '../judge/election-of.ts'
import { factsOfRun } from '../judge/run-facts.ts'
import type { Subject } from '../subject.ts'
import type { LeaderLog } from './leader-log.ts'
import type { Overtime } from './overtime.ts'

/** A client pauses this long after a failed operation. Ten requests a second are enough to see a node come back. */
const REST_AFTER_FAIL_NS = 100_000_000

/** The parts of a running test whose current state the generator of operations reads. */
export type LiveParts = {
  readonly plans: { readonly endNs: number } | undefined
  readonly overtime?: Overtime | undefined
  readonly nemesis: Pick<Nemesis, 'nodesHit' | 'isOut'>
  readonly leaders: Pick<LeaderLog, 'leaderSince'>
  /** If true, scheduled faults wait for the system to fail over or recover. Otherwise they keep their planned times. */
  readonly waits: boolean
  /** Returns how often a fault has begun or ended. */
  readonly faultChanges?: () => number
  readonly lastFaultNs?: () => number
  /** Returns true while the next fault must wait for the system to recover. */
  readonly holdsBack: (nowNs: number) => boolean
  readonly closing: ClosingPhase
}

export function runProgram(subject: Subject, schedule: Schedule, nodes: readonly string[], live?: LiveParts): Program {
  const { scenario, workload, system } = subject
  const { concurrency, inFlight, seed } = scenario
  const nodeOf = (worker: number): string => nodes[worker % nodes.length] as string
  const context = (name: string) => contextOf(subject, nodes, name, live)
  const asked = restAfterFail(REST_AFTER_FAIL_NS, workload.generator(context('workload')))
  const paced = workload.pacesItself ? asked : rate(Random.stream(seed, 'rate'), scenario.rate, asked)
  const steering = { functions: workload.schema }
  // A transaction can be a read too, as the empty one is.
  const hasReads = Object.keys(workload.schema).some((f) => isPlainRead({ f, value: [] }, steering))
  const hasSpare = scenario.pace === 'adaptive' && live !== undefined && hasReads
  const followsLeader = system?.followsLeader === true
  const load =
    hasSpare && !followsLeader
      ? spareClient({ steering, nodeOf, isOut: (node) => live.nemesis.isOut(node) }, paced)
      : paced
  const resumed = new ResumedLoad(load)
  // The nemesis comes first, so that a fault does not wait for the clients when both are due.
  const both = any(...faultGenerators(scenario, schedule, steering, live), clients(live ? resumed.main : load))
  const end = live?.overtime ?? live?.plans
  const main = end === undefined ? timeLimit(scenario.timeMs * 1e6, both) : lastingUntil(end, both)
  // Skip waiting for recovery if the system promises an election within a fixed time of the heal, because the clients
  // must observe that election.
  const recover = electionOf(subject)?.isBoundExact === true ? [] : [nemesisOp('recover')]
  const heal = sequence(nemesisOp('heal-all'), ...recover)
  const finalReads = (more?: Partial<WorkloadContext>) =>
    clients(workload.finalGenerator({ ...context('final'), ...more }))
  function lastPhases(): Program['phases'] {
    // The background load of a directed scenario has no closing phase, because the scenario has its own ending.
    if (live === undefined)
      return [
        { phase: 'recovery', generator: heal },
        { phase: 'final', generator: finalReads() },
      ]
    const { closing } = live
    const context = { patienceNs: closing.recoveryNs, isolation: factsOfRun(subject).isolation }
    // The start of a client program takes time, so only one new client of each node repeats the reads.
    const repeatedReads =
      workload.closing?.repeatsReads && finalReads({ ...context, readers: nodes.length, hasNewClients: true })
    const reads = { plainReads: finalReads, finalReads: finalReads(context), repeatedReads }
    const ending = endingOf({ workload, closing, load: resumed, heal, ...reads })
    return [...ending, ...epilogueOf(closing, finalReads(context))]
  }
  return {
    phases: [{ phase: 'main', generator: main }, ...lastPhases()],
    onCompletion: live?.closing.onCompletion,
    schema: workload.schema,
    concurrency,
    inFlight,
    nodes,
    ...(followsLeader && { followsLeader }),
  }
}

function contextOf(subject: Subject, nodes: readonly string[], stream: string, live?: LiveParts): WorkloadContext {
  const { scenario, system } = subject
  const { concurrency, inFlight, seed, settings } = scenario
  const election = electionOf(subject)
  return {
    random: Random.stream(seed, stream),
    concurrency,
    inFlight,
    settings,
    onlyReads: (worker) => system?.onlyReads?.(nodes[worker % nodes.length] as string) === true,
    nodes: nodes.length,
    mayRefuse: system?.runtime === 'containers' && system.plainValues === true, // `plainValues` marks user-defined systems.
    ...(election && { election }),
    ...(system?.objectKinds && { objectKinds: system.objectKinds }),
    ...(live?.faultChanges && { faultChanges: live.faultChanges }),
    ...(live?.lastFaultNs && { lastFaultNs: live.lastFaultNs }),
  }
}

function faultGenerators(
  { pace, timeMs, faultTime, quietTime, election }: Scenario,
  schedule: Schedule,
  steering: Steering,
  live: LiveParts | undefined,
): readonly Generator[] {
  const clock = pace === 'adaptive' && schedule.length > 0 ? [ticks] : []
  if (live?.waits !== true) return [nemesis(nemesisGenerator(schedule)), ...clock]
  const adaptive = adaptiveGenerator(schedule, {
    timeNs: timeMs * 1e6,
    overtime: live.overtime,
    keepsTimes: (faultTime ?? quietTime ?? election?.faultMs) !== undefined,
    steering,
    leaderSince: (timeNs) => live.leaders.leaderSince(timeNs),
    nodesHit: (fault) => live.nemesis.nodesHit(fault),
    holdsBack: live.holdsBack,
  })
  return [nemesis(adaptive), ...clock]
}

/** Keeps the main phase going until the end of the plans or the overtime, which may be known only late, even if the clients have no work. */
function lastingUntil(end: { readonly endNs: number }, inner: Generator | undefined): Generator {
  return {
    next(context) {
      const { endNs } = end
      if (context.timeNs >= endNs) return DONE
      const step = inner?.next(context) ?? DONE
      const next = lastingUntil(end, step.type === 'done' ? undefined : step.next)
      if (step.type === 'op') return { ...step, next }
      // While the end time is unknown, wake every SETTLE_NS. The run lasts that long past its last fault plan, so no end is missed.
      const limitNs = Number.isFinite(endNs) ? endNs : context.timeNs + SETTLE_NS
      return pending(next, earliest(step.type === 'done' ? undefined : step.wakeAtNs, limitNs))
    },
    update: (event) => lastingUntil(end, inner?.update(event)),
  }
}

/** Gives the nemesis one op as soon as it is free. For `apply`, `value` is the id of the planned fault. */
export function nemesisOp(f: 'heal-all' | 'recover' | 'apply', value: number | null = null): Generator {
  return single({ worker: 'nemesis', f, value })
}
