/**
 * Measures how hard a run tried, and finds the runs that tested too little to be valid. The checker `stats` knows whether each fault
 * was in force. This file asks whether the faults did anything that could have shown a bug.
 */

import { cut } from '../../../nemesis/families/cut.ts'
import { silencesLeader } from '../../../nemesis/silences.ts'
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

export type Tried = Requested & {
  readonly history: History
  readonly families: readonly FaultFamily[]
  /** The leaders that were seen, or undefined if the system cannot name its leader. */
  readonly leaders: readonly LeaderSeen[] | undefined
  readonly isLeaderInferred?: true | undefined
  readonly failsOver: boolean
  readonly restarts: Restarts
}

/** The time span of a fault that was confirmed to have taken effect. */
type Span = Pick<FaultSummary, 'type' | 'target' | 'nodes' | 'parameters' | 'chosen'> & {
  /** When the injection began. A new leader may be elected before the engine confirms a kill. */
  readonly injectedNs: number
  readonly fromNs: number
  readonly toNs: number
  /** When operations stop counting as under this fault. For a kill it is the restart, as the heal may be recorded much later. */
  readonly countsUntilNs: number
  readonly takesNodesOut: boolean
}

/** Counts failovers, restarts and successful operations under faults, if any. Adds an unknown verdict if the run tested too little. */
export function effortOf(tried: Tried): { readonly effort?: Effort; readonly results: readonly CheckResult[] } {
  const { history, leaders, restarts } = tried
  const spans = spansOf(tried)
  const missing = missedFaults(tried, faultSummaries(history))
  if (spans.length === 0) return { results: unknownFor(missing) }
  const effort = {
    okUnderFaults: countWithin(successesOf(history), spans),
    ...(leaders && { failovers: failoversOf(leaders, servedAfter(history, spans)) }),
    restarts: restarts.count,
  }
  const doubts = [...missing, ...failoverDoubts(tried, spans), ...missedServers(tried, spans)]
  return { effort, results: unknownFor(doubts) }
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
  const { scenario, families, leaders = [], failsOver } = tried
  const drawn = drawnFaults(tried)
  const nodes = nodesOfScenario(scenario)
  const aimed = spans.flatMap((span) => {
    const { type, parameters = {} } = span
    const [leader] = span.chosen ?? span.nodes
    const family = families.find((each) => each.type === type)
    if (span.target !== 'leader' || !drawn.includes(`${type}:leader`) || !family || !leader) return []
    return silencesLeader(family, { type, target: 'leader', parameters }, leader, nodes) ? { ...span, leader } : []
  })
  const leavesMajority = ({ fromNs, toNs }: Span): boolean => {
    const beside = spans.filter((other) => other.takesNodesOut && other.fromNs <= toNs && other.toNs >= fromNs)
    const isOut = (node: string) => beside.some((other) => other.nodes.includes(node))
    return quorumGroups(nodes, scenario.roles).every(
      (group) => group.filter(isOut).length <= Math.max(1, largestMinority(group.length)),
    )
  }
  // An election at the start, before the first fault, tested nothing.
  const later = leaders.filter(({ timeNs }) => timeNs > (aimed[0]?.injectedNs ?? 0)).map((seen) => seen.leader)
  const [leader, ...others] = new Set([...aimed.map((span) => span.leader), ...later])
  if (!failsOver || others.length > 0 || !aimed.some(leavesMajority)) return []
  const longest = aimed.reduce((most, { fromNs, toNs }) => Math.max(most, toNs - fromNs), 0) / 1e9
  const seconds = Math.max(15, Math.ceil(longest / 5) * 10)
  const turns = Math.max(2, scenario.nemeses.length)
  const advice =
    scenario.nemeses.length === 0
      ? 'with a longer `for`. If the plan need not force a failover, delete its line `drawn`'
      : `for example with --fault-time ${seconds}s --time ${(turns + 1) * (seconds + 10)}s`
  if (tried.isLeaderInferred)
    return [
      because(
        'no-failover',
        `no failover was seen: ${leader}, the inferred leader, was taken out for up to ${longest.toFixed(1)} s, and the traffic showed no successor`,
        `Define the system with leaderSeenBy, or let faults outlast the election, ${advice}`,
      ),
    ]
  return [
    because(
      'no-failover',
      `no failover was tested: ${leader} was taken out for up to ${longest.toFixed(1)} s, and no other node was seen to take over`,
      `Let faults outlast the election, ${advice}` +
        (scenario.plugins === undefined
          ? ''
          : '. If no node ever takes over, put failsOver: false into the definition'),
    ),
  ]
}
