/**
 * Combines the monitors of all Raft properties. They are skipped when a node handles an event without changing its Raft
 * state, so that costs only one comparison.
 */

import type { RaftMessage } from '../../../harness/core/raft/message.ts'
import type { RaftView } from '../../../harness/core/raft/view.ts'
import type { KnownAnomaly } from '../../../harness/core/results/anomaly-kinds.ts'
import type { CheckResult } from '../../../harness/core/verdict.ts'
import { CommitMonotone } from './commit-monotone.ts'
import { Durability } from './durability.ts'
import { ElectionSafety } from './election-safety.ts'
import { commandText, type DescribeCommand } from './findings.ts'
import { LeaderCompleteness } from './leader-completeness.ts'
import { LogMatching } from './log-matching.ts'
import type { Ending, Finding, Property, RaftMonitor } from './monitor.ts'
import { NodeSeen } from './node-seen.ts'
import { StateMachineSafety } from './state-machine-safety.ts'

export type MonitorOptions = {
  /** Describes a command of the log in the system's own terms. The default is truncated JSON. */
  readonly describeCommand?: DescribeCommand
}

export function createRaftMonitor({ describeCommand = commandText }: MonitorOptions = {}): RaftMonitor {
  return new Composition([
    new ElectionSafety(),
    new LogMatching(describeCommand),
    new LeaderCompleteness(describeCommand),
    new StateMachineSafety(describeCommand),
    new Durability(),
    new CommitMonotone(describeCommand),
  ])
}

class Composition implements RaftMonitor {
  readonly #properties: readonly Property[]
  readonly #nodes = new Map<string, NodeSeen>()

  constructor(properties: readonly Property[]) {
    this.#properties = properties
  }

  stepped(node: string, view: RaftView, timeUs: number): void {
    const seen = this.#node(node)
    if (seen.equals(view)) return
    for (const property of this.#properties) property.stepped(seen, view, timeUs)
    const isCompacted = view.log.snapshot.index > seen.log.snapshot.index
    seen.remember(view)
    if (isCompacted) this.#forget()
  }

  sent(message: RaftMessage, timeUs: number): void {
    const sender = this.#node(message.from)
    for (const property of this.#properties) property.sent?.(message, sender, timeUs)
  }

  stopped(node: string, how: Ending, timeUs: number): void {
    const seen = this.#node(node)
    for (const property of this.#properties) property.stopped?.(seen, how, timeUs)
  }

  started(node: string): void {
    this.#node(node).isFresh = true
  }

  get findings(): readonly Finding[] {
    return this.#properties.flatMap(({ findings }) => findings.kept).sort((a, b) => a.timeUs - b.timeUs)
  }

  get foundCount(): number {
    return this.#properties.reduce((sum, { findings }) => sum + findings.count, 0)
  }

  rows(): readonly CheckResult[] {
    return this.#properties.map(rowOf)
  }

  /**
   * Tells the monitors to drop what they stored about log indexes that every node has compacted. One node that never
   * compacted, even a stopped one, prevents this.
   */
  #forget(): void {
    let lowest = Number.POSITIVE_INFINITY
    for (const { log } of this.#nodes.values()) lowest = Math.min(lowest, log.snapshot.index)
    for (const property of this.#properties) property.forgetBelow?.(lowest)
  }

  #node(node: string): NodeSeen {
    let seen = this.#nodes.get(node)
    if (seen === undefined) {
      seen = new NodeSeen(node)
      this.#nodes.set(node, seen)
    }
    return seen
  }
}

/**
 * Builds the check result of one property. It is invalid if violations were found, and not applicable if there was
 * nothing to check.
 */
function rowOf(property: Property): CheckResult {
  const { findings } = property
  const { checker, count } = findings
  const anomalies = findings.kept.map(anomalyOf)
  const stats = { ...property.stats(), found: count }
  const reason = property.whyNothing()
  if (count > 0) return { checker, verdict: 'invalid', anomalies, stats }
  if (reason !== undefined) return { checker, verdict: 'not-applicable', reason, anomalies, stats }
  return { checker, verdict: 'valid', anomalies, stats }
}

/** The anomaly rests only on the nodes' internal state, so it names no client operation. */
function anomalyOf({ anomaly: name, sentence }: Finding): KnownAnomaly {
  return { name, sentence, ops: [], whiteBox: true }
}
