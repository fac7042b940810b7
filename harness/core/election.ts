/**
 * Defines the operation values of the `leadership` workload and what a system declares about its leader election. See
 * docs/reference/elections.md.
 */
import * as v from 'valibot'
import type { CheckResult } from './verdict.ts'

/** A node's answer to the operation `leads`. The node answers from its own state and asks no other node. */
export type Claim = {
  /**
   * The term, epoch, ballot or fencing token under which the node leads. It stays the same during one leadership, and
   * is null if the node does not lead.
   */
  readonly token: number | null
  /** The remaining time of the node's lease, during which no other node can become the leader. */
  readonly validMs?: number
  /** The number of election messages that this process has sent since it started, without heartbeats and renewals. */
  readonly messages?: number
}

/** The argument of the operation `commit`. Each value occurs once in a run. */
export type Proposal = { readonly token: number; readonly value: number }

/**
 * The result of a `commit` that the system accepted from the leader with this token. `position` is the value's log
 * index, slot or revision.
 */
export type Commit = {
  readonly token: number
  readonly position?: number
  /**
   * The values that were committed at the log positions just before `position`, oldest first. The system may return as
   * many as it likes. Null stands for a no-op entry.
   */
  readonly preceding?: readonly (number | null)[]
}

export type ElectionFacts = {
  /** The system's own name for its fencing token, such as 'term'. */
  readonly token: string
  /**
   * True if each election gives a higher fencing token, so that a replaced leader that has stepped down never leads
   * with its old token again. False if two nodes may lead with the same token, so that fencing cannot distinguish them.
   */
  readonly hasUniqueTokens: boolean
  /** False if a leader may still commit after its successor has committed, as with asynchronous replication. */
  readonly guardsCommits: boolean
  /**
   * The fault families under which two nodes never believe at the same time that they lead. It is absent if the system
   * does not guarantee that.
   */
  readonly exclusiveUnder?: readonly string[]
  /**
   * The fault families that excuse a leader's lease ending before its time, once such a fault has begun. `clock` and
   * `clock-jump` always do.
   */
  readonly leaseMayEndUnder?: readonly string[]
  /** The time for which the final phase waits until there is exactly one leader. */
  readonly electsWithinMs: number
  /**
   * If set, it is a violation if the cluster does not have exactly one leader within `electsWithinMs`. Otherwise that
   * only makes the verdict unknown, since the machine may have been slow.
   */
  readonly isBoundExact?: true
  /**
   * If set, each fault lasts this long and faults do not overlap. Use it for leases that outlast the usual fault of 3
   * to 6 s.
   */
  readonly faultMs?: number
  /** Marks the system as a lock service, for which ordeal runs one lock holder per node (contracts/lock-client.ts). */
  readonly hasHolders?: true
}

export const electionSchema = v.strictObject({
  token: v.pipe(v.string(), v.minLength(1)),
  hasUniqueTokens: v.boolean(),
  guardsCommits: v.boolean(),
  exclusiveUnder: v.exactOptional(v.pipe(v.array(v.string()), v.readonly())),
  leaseMayEndUnder: v.exactOptional(v.pipe(v.array(v.string()), v.readonly())),
  electsWithinMs: v.pipe(v.number(), v.integer(), v.minValue(1)),
  isBoundExact: v.exactOptional(v.literal(true)),
  faultMs: v.exactOptional(v.pipe(v.number(), v.integer(), v.minValue(100))),
  hasHolders: v.exactOptional(v.literal(true)),
})

/** The defaults for a system that declares nothing about its election. */
export const USUAL_ELECTION: ElectionFacts = {
  token: 'token',
  hasUniqueTokens: true,
  guardsCommits: true,
  electsWithinMs: 30_000,
}

/**
 * The measurements of the `leadership` checker. Times are only as exact as the interval between two answers of a node.
 */
export type LeadershipFigures = {
  /** The length of the measured period, from when a node first claimed to lead until the last answer of any node. */
  readonly observedMs: number
  /** The number of leaders after the first. A node with a new token counts as a new leader. */
  readonly elections: number
  readonly overlapMs: number
  readonly leaderlessMs: number
  readonly longestLeaderlessMs: number
  /**
   * The longest time without an accepted commit, from the first leader to the end of the main phase. It is absent if no
   * commit was accepted.
   */
  readonly longestCommitGapMs?: number
  /** The number of faults that were applied. `faultTimeMs` is their total duration. */
  readonly faultCount?: number
  readonly faultTimeMs?: number
  /** The number of writes that arrived at the external resource which the leadership protects. */
  readonly effects: number
  /**
   * The number of writes by a deposed leader that the external resource would accept after a write by the successor, if
   * it ignored fencing tokens.
   */
  readonly staleEffectsUnfenced: number
  readonly staleEffectsFenced: number
  /** The number of election messages after the first leader. It is absent if the nodes do not count them. */
  readonly messages?: number
}

/** Returns the measurements of the `leadership` checker, or undefined if it did not run or measured nothing. */
export function figuresOf(results: readonly CheckResult[]): LeadershipFigures | undefined {
  const result = results.find(({ checker, stats }) => checker === 'leadership' && 'observedMs' in stats)
  return result?.stats as LeadershipFigures | undefined
}
