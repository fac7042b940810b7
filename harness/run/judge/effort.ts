/**
 * Measures how hard a run tried, and finds the runs that tested too little to be valid. The checker `stats` knows whether each fault
 * was in force. This file asks whether the faults did anything that could have shown a bug.
 */

import { cut } from '../../../nemesis/families/cut.ts'
import { PLAN_TARGET } from '../../../nemesis/interpreter/node-choice.ts'
import { silencedBy, silencesLeader } from '../../../nemesis/silences.ts'
import { largestMinority } from '../../../nemesis/targets.ts'
import type { FaultFamily } from '../../contracts/nemesis.ts'
import { takesOut } from '../../contracts/takes-out.ts'
import { because, type Doubt } from '../../core/doubts/doubt.ts'
import { injectionBeganNs } from '../../core/faults/applied-detail.ts'
import { isRole } from '../../core/faults/fault.ts'
import { type History, nemesisOps } from '../../core/history/history.ts'
import { isPhaseOp } from '../../core/history/op.ts'
import { nodesOfScenario } from '../../core/node-names.ts'
import { isProbe } from '../../core/probes.ts'
import { type Effort, type FaultSummary, type LeaderSeen, NEMESIS_CHECKER } from '../../core/results/record.ts'
import { mayBeUnrelated, quorumGroups } from '../../core/roles.ts'
import { type CheckResult, undecided } from '../../core/verdict.ts'
import type { Restarts } from '../servers/restarts.ts'
import { drawnFaults, missedFaults, type Requested } from './missed-faults.ts'
import { faultSummaries } from './summary.ts'

/** A system may elect only after the heal. A new leader still counts as a failover if it is seen within this time after clients are served again. */
const LATE_FAILOVER_NS = 5_000_000_000
/** A plan that takes the leader out for this long means to test a failover. A shorter fault may be meant to end before an election. */
const PLANNED_FAILOVER_MS = 5_000

export type Tried = Requested & {
  readonly history: History
  readonly families: readonly FaultFamily[]
  /** The leaders that were seen, or undefined if the system cannot name its leader. */
  readonly leaders: readonly LeaderSeen[] | undefined
  readonly isLeaderInferred?: true | undefined
  readonly failsOver: boolean
  /** The length that a fault needs on this system, if it declares one. */
  readonly faultMs?: number | undefined
  readonly restarts: Restarts
}

/** The time span of a fault that was confirmed to have taken effect. */
type Span = Pick<FaultSummary, 'type' | 'target' | 'nodes' | 'parameters' | 'chosen' | 'flapNs'> & {
  /** When the injection began. A new leader may be elected before the engine confirms a kill. */
  readonly injectedNs: number
  readonly fromNs: number
  readonly toNs: number
  /** When operations stop counting as under this fault. For a kill it is the restart, as the heal may be recorded much later. */
  readonly countsUntilNs: number
  readonly takesNodesOut: boolean
}

/** A fault that took out the leader. */
type OnLeader = Span & { readonly leader: string }

type Conclusion = {
  readonly effort?: Effort
  readonly results: readonly CheckResult[]
  readonly notChecked?: readonly string[]
}

/** Counts failovers, restarts and successful operations under faults, if any. Adds an unknown verdict if the run tested too little. */
export function effortOf(tried: Tried): Conclusion {
  const { history, leaders, restarts } = tried
  const spans = spansOf(tried)
  const missing = missedFaults(tried, faultSummaries(history))
  if (spans.length === 0) return { results: unknownFor(missing) }
  const effort = {
    okUnderFaults: countWithin(successesOf(history), spans),
    ...(leaders && { failovers: failoversOf(leaders, servedAfter(history, spans)) }),
    restarts: restarts.count,
  }
  const drawn = failoverDoubts(tried, spans)
  const { doubts = drawn, notChecked = [] } = drawn.length === 0 ? plannedFailovers(tried, spans) : {}
  return { effort, results: unknownFor([...missing, ...doubts, ...missedServers(tried, spans)]), notChecked }
}

function unknownFor(doubts: readonly Doubt[]): readonly CheckResult[] {
  return doubts.length === 0 ? [] : [undecided(NEMESIS_CHECKER, ...doubts)]
}

function spansOf({ history, families, restarts }: Tried): readonly Span[] {
  return faultSummaries(history)
    .flatMap(({ phases: { applied, verified, healed }, ...fault }) => {
      if (applied === undefined || verified === undefined) return []
      const family = [...families, cut].find(({ type }) => type === fault.type)
      const takesNodesOut = family !== undefined && takesOut(family)
      const toNs = healed ?? applied
      const restartNs = family?.needs.includes('process') ? restarts.allStartedNs(fault.nodes, applied) : toNs
      const fromNs = fault.beganNs ?? applied
      const injectedNs = injectionBeganNs(fault, applied)
      return { ...fault, injectedNs, fromNs, toNs, countsUntilNs: Math.min(toNs, restartNs), takesNodesOut }
    })
    .sort((a, b) => a.fromNs - b.fromNs)
}

/** The times at which a successful operation began and ended. */
type Success = readonly [beganNs: number, endedNs: number]

/** Yields the start and end times of the successful operations that began before the final reads, in order of invocation. */
function* successesOf(history: History): Generator<Success> {
  const { process, time } = history.columns
  const final = nemesisOps(history).find((op) => isPhaseOp(op) && op.value.phase === 'final')?.index ?? Infinity
  for (const { invocation, completion, outcome } of history.operations()) {
    if (outcome === 'ok' && !isProbe(process[invocation] as number) && invocation < final)
      yield [time[invocation] as number, time[completion as number] as number]
  }
}

/** Counts the operations that began and ended while one fault was in force. */
function countWithin(successes: Iterable<Success>, spans: readonly Span[]): number {
  let [count, next, untilNs] = [0, 0, -1]
  for (const [beganNs, endedNs] of successes) {
    for (let span = spans[next]; span !== undefined && span.fromNs <= beganNs; span = spans[++next])
      untilNs = Math.max(untilNs, span.countsUntilNs)
    if (endedNs <= untilNs) count += 1
  }
  return count
}

/** Extends each fault until the first operation that began after its heal has succeeded, if any has. */
function servedAfter(history: History, spans: readonly Span[]): readonly Span[] {
  const waiting = spans.toSorted((a, b) => b.toNs - a.toNs)
  const served: Span[] = []
  for (const [beganNs, endedNs] of successesOf(history)) {
    while ((waiting.at(-1)?.toNs ?? Infinity) <= beganNs) served.push({ ...(waiting.pop() as Span), toNs: endedNs })
    if (waiting.length === 0) break
  }
  return [...served, ...waiting]
}

/** Counts the changes of leader that followed a fault on the old leader. A transfer or a rebalancing is no failover. */
function failoversOf(leaders: readonly LeaderSeen[], faults: readonly Span[]): number {
  const spans = faults.toSorted((a, b) => a.injectedNs - b.injectedNs)
  const outUntilNs = new Map<string, number>()
  let next = 0
  return leaders.slice(1).filter(({ timeNs }, i) => {
    for (let span = spans[next]; span !== undefined && span.injectedNs <= timeNs; span = spans[++next]) {
      for (const node of span.takesNodesOut ? span.nodes : [])
        outUntilNs.set(node, Math.max(outUntilNs.get(node) ?? 0, span.toNs + LATE_FAILOVER_NS))
    }
    return timeNs <= (outUntilNs.get((leaders[i] as LeaderSeen).leader) ?? -1)
  }).length
}

/** In a user's cluster, a random kill or pause may hit a service such as a mail server, which says nothing about the store. */
function missedServers({ scenario, families }: Tried, spans: readonly Span[]): Doubt[] {
  return families.flatMap(({ type, needs }) => {
    const isAtRandom = scenario.nemeses.some(
      ({ family, target = 'one', role }) => family === type && !isRole(target) && role === undefined,
    )
    const hit = [...new Set(spans.flatMap((span) => (span.type === type ? span.nodes : [])))]
    if (!isAtRandom || !needs.includes('process') || hit.length === 0) return []
    return mayBeUnrelated(hit, nodesOfScenario(scenario), scenario)
      ? because(
          'fault-harmless',
          `the fault '${type}' hit only ${hit.join(', ')}, which no client calls and no server is known to need`,
          `Give a longer --time, or choose a service with ${type}:NAME`,
        )
      : []
  })
}

/** The user who aims at the leader means to test a failover, so a run without one has missed its purpose. */
function failoverDoubts(tried: Tried, spans: readonly Span[]): Doubt[] {
  const { scenario, families } = tried
  const drawn = drawnFaults(tried)
  const nodes = nodesOfScenario(scenario)
  const aimed = spans.flatMap((span) => {
    const { type, parameters = {} } = span
    const [leader] = span.chosen ?? span.nodes
    const family = families.find((each) => each.type === type)
    if (span.target !== 'leader' || !drawn.includes(`${type}:leader`) || !family || !leader) return []
    return silencesLeader(family, { type, target: 'leader', parameters }, leader, nodes) ? { ...span, leader } : []
  })
  if (!missesFailover(tried, spans, aimed)) return []
  const seconds = Math.max(15, Math.ceil(longestOf(aimed) / 5) * 10)
  const turns = Math.max(2, scenario.nemeses.length)
  const advice =
    scenario.nemeses.length === 0
      ? 'with a longer `for`. If the plan need not force a failover, delete its line `drawn`'
      : `for example with --fault-time ${seconds}s --time ${(turns + 1) * (seconds + 10)}s`
  return [noFailover(tried, aimed, advice)]
}

/** Checks that a plan's faults on the leader caused a failover. A plan may name the leader in many ways, so this looks at who led at each fault. */
function plannedFailovers(tried: Tried, spans: readonly Span[]): { doubts?: Doubt[]; notChecked?: string[] } {
  const { leaders = [], faultMs = PLANNED_FAILOVER_MS } = tried
  const plans = tried.plans?.plans ?? []
  const isGenerated = plans.some((plan) => plan.isAimed ?? plan.crashPoints ?? plan.sweep ?? plan.serviceSteps)
  if (plans.length === 0 || isGenerated) return {}
  const found = spans.map((span) => ({ span, silenced: silencedByPlan(tried, span) }))
  const aimed = found.flatMap(({ span, silenced }) => {
    // A fault at the very start may come before the first sample.
    const seen = leaders.findLast(({ timeNs }) => timeNs <= span.injectedNs) ?? leaders[0]
    return seen && seen.timeNs <= span.toNs && silenced.includes(seen.leader) ? { ...span, leader: seen.leader } : []
  })
  // A cut lists the nodes of both sides, but the larger side can still elect. So only the silenced nodes count as taken out.
  const outs = found.map(({ span, silenced }) => (silenced.length > 0 ? { ...span, nodes: silenced } : span))
  if (!missesFailover(tried, outs, aimed)) return {}
  const doubt = noFailover(tried, aimed, 'with a longer `for`, and begin them once the replicas are ready')
  const long = aimed.filter((span) => Math.round((span.countsUntilNs - span.injectedNs) / 1e9) * 1e3 >= faultMs)
  return missesFailover(tried, outs, long) ? { doubts: [doubt] } : { notChecked: [`In this plan, ${doubt.sentence}.`] }
}

function silencedByPlan({ scenario, families }: Tried, span: Span): readonly string[] {
  const { type, target, flapNs, parameters = {}, nodes: hit, chosen = hit } = span
  const family = [...families, cut].find((each) => each.type === type)
  if (target !== PLAN_TARGET || flapNs !== undefined || family === undefined) return []
  const nodes = nodesOfScenario(scenario)
  return silencedBy(family.apply({ id: 0, fault: { type, target: 'one', parameters }, hit: chosen, nodes }), nodes)
}

/** Returns true if no other node was seen to lead since the first of the `aimed` faults, although one of them left a majority. */
function missesFailover(tried: Tried, spans: readonly Span[], aimed: readonly OnLeader[]): boolean {
  const { scenario, leaders = [], failsOver } = tried
  const leavesMajority = ({ fromNs, toNs }: Span): boolean => {
    const beside = spans.filter((other) => other.takesNodesOut && other.fromNs <= toNs && other.toNs >= fromNs)
    const isOut = (node: string) => beside.some((other) => other.nodes.includes(node))
    return quorumGroups(nodesOfScenario(scenario), scenario.roles).every(
      (group) => group.filter(isOut).length <= Math.max(1, largestMinority(group.length)),
    )
  }
  // An election at the start, before the first fault, tested nothing.
  const later = leaders.filter(({ timeNs }) => timeNs > (aimed[0]?.injectedNs ?? 0))
  const seen = new Set([...aimed, ...later].map(({ leader }) => leader))
  return failsOver && seen.size === 1 && aimed.some(leavesMajority)
}

/** Returns the length of the longest fault in seconds. */
function longestOf(spans: readonly Span[]): number {
  return spans.reduce((most, { fromNs, toNs }) => Math.max(most, toNs - fromNs), 0) / 1e9
}

function noFailover({ scenario, isLeaderInferred }: Tried, aimed: readonly OnLeader[], advice: string): Doubt {
  const leader = aimed[0]?.leader
  const out = `was taken out for up to ${longestOf(aimed).toFixed(1)} s`
  if (isLeaderInferred)
    return because(
      'no-failover',
      `no failover was seen: ${leader}, the inferred leader, ${out}, and the traffic showed no successor`,
      `Define the system with leaderSeenBy, or let faults outlast the election, ${advice}`,
    )
  const orElse =
    scenario.plugins === undefined ? '' : '. If no node ever takes over, put failsOver: false into the definition'
  return because(
    'no-failover',
    `no failover was tested: ${leader} ${out}, and no other node was seen to take over`,
    `Let faults outlast the election, ${advice}${orElse}`,
  )
}
