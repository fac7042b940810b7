/**
 * Combines the monitors of all Raft properties. They are skipped when a node handles an event without changing its Raft
 * state, so that costs only one comparison.
 */

import type { Settings } from '../../../harness/contracts/options.ts'
import type { RaftDetails } from '../../../harness/contracts/raft-details.ts'
import type { SimRaft } from '../../../harness/contracts/sim-system.ts'
import type { ProcessEnd } from '../../../harness/core/process-end.ts'
import type { RaftMessage } from '../../../harness/core/raft/message.ts'
import type { RaftView } from '../../../harness/core/raft/view.ts'
import type { KnownAnomaly } from '../../../harness/core/results/anomaly-kinds.ts'
import type { CheckResult } from '../../../harness/core/verdict.ts'
import { ByNode } from './by-node.ts'
import { ClusterSeen } from './cluster-seen.ts'
import { CommitMonotone } from './commit-monotone.ts'
import { CommitQuorum } from './commit-quorum.ts'
import { Confirmations } from './confirmations.ts'
import { Durability } from './durability.ts'
import { ElectionQuorum } from './election-quorum.ts'
import { ElectionSafety } from './election-safety.ts'
import { commandText, type DescribeCommand } from './findings.ts'
import { LeaderCompleteness } from './leader-completeness.ts'
import { LeaseSafety } from './lease-safety.ts'
import { LogMatching } from './log-matching.ts'
import { MembershipMonitor } from './membership.ts'
import type { Property, RaftFinding, RaftMonitor } from './monitor.ts'
import { NodeSeen } from './node-seen.ts'
import { PreVoteMonitor } from './pre-vote.ts'
import { ReadIndexMonitor } from './read-index.ts'
import { StateMachineSafety } from './state-machine-safety.ts'

export type MonitorOptions = {
  /** Describes a command of the log in the system's own terms. The default is truncated JSON. */
  readonly describeCommand?: DescribeCommand
  /** Decodes the system's Raft internals. Without it, quorums, reads, leases, pre-votes and membership are not checked. */
  readonly details?: RaftDetails | undefined
}

export function createRaftMonitor({ describeCommand = commandText, details }: MonitorOptions = {}): RaftMonitor {
  return new Composition(describeCommand, details)
}

/** Creates the monitors for a simulated system with these settings. `raft` is undefined if it does not use Raft. */
export function monitorOf(raft: Pick<SimRaft, 'words' | 'details'> | undefined, settings: Settings): RaftMonitor {
  return createRaftMonitor(raft === undefined ? {} : { describeCommand: raft.words, details: raft.details?.(settings) })
}

const NO_DETAILS = 'the system does not show its disk records, configurations and reads'

class Composition implements RaftMonitor {
  readonly details: RaftDetails | undefined
  readonly #cluster: ClusterSeen
  readonly #confirmations: Confirmations
  readonly #electionSafety = new ElectionSafety()
  readonly #logMatching: LogMatching
  readonly #completeness: LeaderCompleteness
  readonly #machines: StateMachineSafety
  readonly #durability = new Durability()
  readonly #monotone: CommitMonotone
  readonly #commits: CommitQuorum
  readonly #elections: ElectionQuorum
  readonly #reads: ReadIndexMonitor
  readonly #leases: LeaseSafety
  readonly #preVotes: PreVoteMonitor
  readonly #membership: MembershipMonitor
  /** All monitors, and those of them that need the system's decoders (RaftDetails). */
  readonly #properties: readonly Property[]
  readonly #detailed: readonly Property[]
  readonly #nodes = new ByNode<NodeSeen>()

  constructor(describe: DescribeCommand, details: RaftDetails | undefined) {
    this.details = details
    const cluster = new ClusterSeen(details)
    this.#cluster = cluster
    this.#confirmations = new Confirmations(cluster)
    this.#logMatching = new LogMatching(describe)
    this.#completeness = new LeaderCompleteness(describe)
    this.#machines = new StateMachineSafety(describe)
    this.#monotone = new CommitMonotone(describe)
    this.#commits = new CommitQuorum(cluster, describe)
    this.#elections = new ElectionQuorum(cluster)
    this.#leases = new LeaseSafety(details?.lease, this.#confirmations)
    this.#reads = new ReadIndexMonitor(cluster, this.#confirmations, this.#leases)
    this.#preVotes = new PreVoteMonitor(cluster)
    this.#membership = new MembershipMonitor(cluster, details)
    this.#detailed = [this.#commits, this.#elections, this.#reads, this.#leases, this.#preVotes, this.#membership]
    this.#properties = [
      ...[this.#electionSafety, this.#logMatching, this.#completeness],
      ...[this.#machines, this.#durability, this.#monotone],
      ...this.#detailed,
    ]
  }

  stepped(node: string, view: RaftView, timeUs: number): void {
    const seen = this.#node(node)
    if (!seen.equals(view)) this.#changed(seen, view, timeUs)
    seen.steps++
  }

  /** The monitors are called by name, because the compiler cannot inline the calls of a loop over so many classes. */
  #changed(seen: NodeSeen, view: RaftView, timeUs: number): void {
    this.#electionSafety.stepped(seen, view, timeUs)
    this.#logMatching.stepped(seen, view, timeUs)
    this.#completeness.stepped(seen, view, timeUs)
    this.#machines.stepped(seen, view, timeUs)
    this.#durability.stepped(seen, view, timeUs)
    this.#monotone.stepped(seen, view, timeUs)
    if (this.details !== undefined) {
      this.#cluster.stepped(seen, view)
      this.#confirmations.stepped(seen, view)
      this.#commits.stepped(seen, view, timeUs)
      this.#elections.stepped(seen, view, timeUs)
      this.#leases.stepped(seen, view, timeUs)
      this.#preVotes.stepped(seen, view, timeUs)
      this.#membership.stepped(seen, view, timeUs)
    }
    const isCompacted = view.log.snapshot.index > seen.log.snapshot.index
    seen.remember(view)
    if (isCompacted) this.#forget()
  }

  sent(message: RaftMessage, timeUs: number): void {
    const sender = this.#node(message.from)
    this.#electionSafety.sent(message, sender, timeUs)
    this.#durability.sent(message, sender, timeUs)
    if (this.details === undefined) return
    this.#leases.sent(message, sender, timeUs)
    this.#preVotes.sent(message, sender, timeUs)
  }

  delivered(message: RaftMessage, timeUs: number, sentUs: number): void {
    const { type } = message
    if (type === 'heartbeat-reply' || type === 'append-reply') this.#confirmations.replied(message, sentUs)
    else if (type === 'vote-reply') this.#elections.answered(message)
    else if (type === 'heartbeat') this.#leases.heartbeat(message, this.#node(message.to), timeUs)
    else if (type === 'pre-vote' || type === 'pre-vote-reply') this.#preVotes.delivered(message, this.#node(message.to))
  }

  synced(node: string, records: readonly unknown[]): void {
    const disk = this.#cluster.diskOf(node)
    for (const record of records) this.details?.readRecord(record, disk)
  }

  clockSet(node: string, ratePpm: number, jumpUs: number): void {
    this.#leases.clockSet(node, ratePpm, jumpUs)
  }

  readBegan(node: string, request: number, timeUs: number): void {
    this.#reads.began(this.#node(node), request, timeUs)
  }

  readIndexSent(node: string, request: number, index: number, timeUs: number): void {
    this.#reads.indexSent(this.#node(node), request, index, timeUs)
  }

  readIndexDelivered(request: number): void {
    this.#reads.indexDelivered(request)
  }

  answered(node: string, request: number, isOk: boolean, timeUs: number): void {
    this.#reads.answered(this.#node(node), request, isOk, timeUs)
  }

  stopped(node: string, how: ProcessEnd, timeUs: number): void {
    const seen = this.#node(node)
    for (const property of this.#properties) property.stopped?.(seen, how, timeUs)
  }

  started(node: string): void {
    this.#node(node).isFresh = true
  }

  get findings(): readonly RaftFinding[] {
    return this.#properties.flatMap(({ findings }) => findings.kept).sort((a, b) => a.timeUs - b.timeUs)
  }

  get foundCount(): number {
    return this.#properties.reduce((sum, { findings }) => sum + findings.count, 0)
  }

  rows(): readonly CheckResult[] {
    const blind = this.details === undefined ? this.#detailed : []
    return this.#properties.map((property) =>
      rowOf(property, blind.includes(property) ? NO_DETAILS : property.whyNothing()),
    )
  }

  /**
   * Tells the monitors to drop what they stored about log indexes that every node has compacted. One node that never
   * compacted, even a stopped one, prevents this.
   */
  #forget(): void {
    let lowest = Number.POSITIVE_INFINITY
    for (const { log } of this.#nodes.values) lowest = Math.min(lowest, log.snapshot.index)
    for (const property of this.#properties) property.forgetBelow?.(lowest)
    this.#cluster.forgetBelow(lowest)
  }

  #node(node: string): NodeSeen {
    return this.#nodes.get(node) ?? this.#nodes.add(node, new NodeSeen(node))
  }
}

/**
 * Builds the check result of one property. It is invalid if violations were found, and not applicable if there was
 * nothing to check.
 */
function rowOf(property: Property, reason: string | undefined): CheckResult {
  const { findings } = property
  const { checker, count } = findings
  const anomalies = findings.kept.map(anomalyOf)
  const stats = { ...property.stats(), found: count }
  if (count > 0) return { checker, verdict: 'invalid', anomalies, stats }
  if (reason !== undefined) return { checker, verdict: 'not-applicable', reason, anomalies, stats }
  return { checker, verdict: 'valid', anomalies, stats }
}

/** The anomaly rests only on the nodes' internal state, so it names no client operation. */
function anomalyOf({ anomaly: name, sentence }: RaftFinding): KnownAnomaly {
  return { name, sentence, ops: [], whiteBox: true }
}
