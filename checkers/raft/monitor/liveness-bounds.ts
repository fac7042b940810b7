/**
 * Bounds how long the healed core of a Raft cluster may take to serve again, so that a false alarm has a probability
 * below 1e-10.
 *
 * From the healing on, m nodes that include a quorum are running and can reach one another. The others are down or cut
 * off. A message takes at most d, and a sync at most s. Each election timeout is drawn uniformly from [T, 2T).
 *
 * A campaign takes at most x = 5d + 3s from the timeout to the arrival of the first heartbeat. The messages are the
 * round trips of pre-vote and vote, and the heartbeat. The syncs are one that a pre-vote's answer waits for, one for
 * the candidate's own vote, and one for the other votes.
 *
 * Split votes: some of the m nodes have the most up-to-date log. One of them is elected if no other node times out
 * within x before or after it, since all grant it their vote (5.4.1), and its heartbeat arrives before any rival's
 * request. (Its timer is reset earlier only for a candidate whose log is as good, and then that campaign counts
 * instead.) Each other node's timeout is spread over T microseconds and lasts at least T, so it falls within x of a
 * given moment with probability at most 2x/T:
 *
 *     p(split vote) <= 1 - (1 - 2x/T)^(m-1)
 *
 * This holds for any logs and timers, with or without pre-vote. With pre-vote, nodes with worse logs disturb nobody. It
 * is then enough that the second timeout does not follow the first within x, which fails less often, with probability
 * at most 1 - (1 - x/T)^m. Proof: let timer i be uniform from its own start on, with density f_i, and let S_i(t) be the
 * probability that it fires after t. Then S_i(t + x) >= S_i(t) - x/T. So with sums and products over the m timers,
 * while no factor is 0:
 *
 *   p(gap > x) = sum_i integral f_i(t) prod_{j != i} S_j(t + x) dt
 *             >= - integral (prod_i (S_i(t) - x/T))' dt = (1 - x/T)^m
 *
 * The number of rounds k is chosen so that p^k < 1e-10. For five nodes with d = 3 ms and s = 2 ms, that gives x = 21
 * ms, p <= 0.158 and 13 rounds.
 *
 * A round lasts 2T plus the campaign. Before the first round, the timers from before the healing must run out: the
 * election timeouts (2T), and the protection of a leader that is gone (T; dissertation, section 4.2.3).
 *
 * Once there is a leader, the rest does not depend on chance. CATCH_UP_HEARTBEATS allows the leader to step back one
 * term of a follower's log in each exchange, to send a snapshot, and to resend lost messages at the next heartbeat.
 * Then each entry that the follower lacks may need its own exchange. A client may first have to give up an operation
 * that was lost, and then do a new one. The logs are equal once the last of these operations has been replicated.
 *
 * The bound is tested by simulating elections alone (test/checkers/raft/monitor/support/election-model.ts).
 */
import { UsageError } from '../../../harness/core/errors.ts'

/** The timing of a cluster, in microseconds of true time. The values must already allow for clocks that run slow. */
export type LivenessTiming = {
  /** The number of healed nodes, all of which may vote. It is m in the formulas at the top of this file. */
  readonly coreNodes: number
  /** The shortest election timeout. It is T in the formulas at the top of this file. */
  readonly electionTimeoutUs: number
  readonly heartbeatUs: number
  /** The longest latency of a message between nodes. It is d in the formulas at the top of this file. */
  readonly messageUs: number
  /**
   * The longest time that an fsync takes, including its wait for the disk. It is s in the formulas at the top of this
   * file.
   */
  readonly syncUs: number
  /** The greatest number of entries by which a healed node's log may lag behind. */
  readonly entriesBehindMax: number
  /** The time after which a client or its node gives up an operation, whichever is longer. */
  readonly deadlineUs: number
}

/** The deadlines for a leader, for served clients and for equal logs, in microseconds after the healing. */
export type LivenessBounds = {
  readonly leaderUs: number
  readonly servedUs: number
  readonly equalLogsUs: number
  /**
   * `splitVote` is an upper bound on the probability that one election ends in a split vote. `rounds` is the number of
   * elections that the deadline for a leader allows for, so a correct cluster misses it only if all of them fail.
   */
  readonly splitVote: number
  readonly rounds: number
}

const FALSE_ALARM = 1e-10
const SPLIT_VOTE_MAX = 0.95
const CATCH_UP_HEARTBEATS = 50

/**
 * Computes the bounds. Throws UsageError LIVENESS_TIMING if messages or disks are so slow, compared with the election
 * timeout, that no bound follows. Section 5.6 of the Raft paper requires broadcast time << election timeout.
 */
export function livenessBounds(timing: LivenessTiming, falseAlarm: number = FALSE_ALARM): LivenessBounds {
  const { coreNodes, electionTimeoutUs, heartbeatUs, messageUs, syncUs, entriesBehindMax, deadlineUs } = timing
  const campaignUs = 5 * messageUs + 3 * syncUs
  const splitVote = splitVoteAmong(coreNodes, campaignUs / electionTimeoutUs)
  if (!(splitVote < SPLIT_VOTE_MAX))
    throw new UsageError('LIVENESS_TIMING', 'messages and disks are too slow for a bound on elections', {
      hint: 'Broadcast time must be far below the election timeout (Raft paper, section 5.6).',
      facts: { splitVote, campaignUs, electionTimeoutUs },
    })
  const rounds = roundsFor(splitVote, falseAlarm)
  const leaderUs = 3 * electionTimeoutUs + rounds * (2 * electionTimeoutUs + campaignUs)
  const exchangeUs = 2 * messageUs + syncUs
  const catchUpUs = CATCH_UP_HEARTBEATS * (heartbeatUs + exchangeUs) + entriesBehindMax * exchangeUs
  const servedUs = leaderUs + catchUpUs + 2 * deadlineUs
  return { leaderUs, servedUs, equalLogsUs: servedUs + catchUpUs, splitVote, rounds }
}

/**
 * Returns an upper bound on the probability of a split vote. It multiplies in a loop, because powers and logarithms
 * differ in their last digit between JavaScript engines.
 */
function splitVoteAmong(nodes: number, campaign: number): number {
  let undisturbed = 1
  for (let other = 1; other < nodes; other++) undisturbed *= Math.max(0, 1 - 2 * campaign)
  return 1 - undisturbed
}

/** Returns the least k >= 1 for which `splitVote` to the power of k is below `falseAlarm`. */
function roundsFor(splitVote: number, falseAlarm: number): number {
  let rounds = 1
  for (let chance = splitVote; chance >= falseAlarm; chance *= splitVote) rounds++
  return rounds
}
