/** The values of the workload `leadership`, and what a system declares about its election. See docs/reference/elections.md. */
import * as v from 'valibot'
import type { CheckResult } from './verdict.ts'

/** The answer to `leads`. The node answers from its own state and asks no other node. */
export type Claim = {
  /** The term, epoch, ballot or fencing token of its leadership; it stays the same while the node leads. Null: it does not lead. */
  readonly token: number | null
  /** Of a lease: for so long from now, no other node can become the leader. */
  readonly validMs?: number
  /** The election messages that this process has sent since it started. Heartbeats and renewals do not count. */
  readonly messages?: number
}

/** The argument of `commit`. Each value occurs once in a run. */
export type Proposal = { readonly token: number; readonly value: number }

/** The system committed the value for the leader with this token. `position` is its log index, slot or revision. */
export type Commit = {
  readonly token: number
  readonly position?: number
  /** The committed values directly before `position`, oldest first, as many as the node likes. Null is a no-op. */
  readonly preceding?: readonly (number | null)[]
}

export type ElectionFacts = {
  /** What the system calls its token, such as 'term'. */
  readonly token: string
  /**
   * True: each election gives a higher token, and a replaced node that has stepped down needs a new one.
   * False: two nodes may lead with one token, so fencing cannot tell them apart.
   */
  readonly hasUniqueTokens: boolean
  /** False: a leader may commit after its successor has committed, as with asynchronous replication. */
  readonly guardsCommits: boolean
  /** Under these fault families, two nodes never believe at once that they lead. Absent: that is not promised. */
  readonly exclusiveUnder?: readonly string[]
  /** After a fault of these families, a lease may end early. That always holds for `clock` and `clock-jump`. */
  readonly leaseMayEndUnder?: readonly string[]
  /** The final phase waits so long for exactly one leader. */
  readonly electsWithinMs: number
  /** To miss `electsWithinMs` is a violation. Absent: it makes the run unknown, since the machine may have been slow. */
  readonly isBoundExact?: true
  /** Each fault lasts so long, and faults come one at a time. For leases that outlast the usual 3 to 6 s of a fault. */
  readonly faultMs?: number
  /** The system is a lock service, and ordeal runs one lock holder for each node (contracts/lock-client.ts). */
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

/** For a system that declares nothing. */
export const USUAL_ELECTION: ElectionFacts = {
  token: 'token',
  hasUniqueTokens: true,
  guardsCommits: true,
  electsWithinMs: 30_000,
}

/** What the checker `leadership` measures. Times are exact to the interval between two answers of a node. */
export type LeadershipFigures = {
  /** From the first leader to the last answer. */
  readonly observedMs: number
  /** Leaders after the first. A node with a new token is a new leader. */
  readonly elections: number
  readonly overlapMs: number
  readonly leaderlessMs: number
  readonly longestLeaderlessMs: number
  /** The longest time without an accepted commit, from the first leader to the end of the main phase. Absent: none was accepted. */
  readonly longestCommitGapMs?: number
  /** The faults that were applied, and the sum of their lengths. */
  readonly faultCount?: number
  readonly faultTimeMs?: number
  /** Writes that arrived at the outside resource. */
  readonly effects: number
  /** Those of a deposed leader that the resource accepts after a write of its successor. */
  readonly staleEffectsUnfenced: number
  readonly staleEffectsFenced: number
  /** Election messages after the first leader. Absent: the nodes do not count them. */
  readonly messages?: number
}

/** Undefined if the checker did not run or measured nothing. */
export function figuresOf(results: readonly CheckResult[]): LeadershipFigures | undefined {
  const result = results.find(({ checker, stats }) => checker === 'leadership' && 'observedMs' in stats)
  return result?.stats as LeadershipFigures | undefined
}
