/**
 * Checks that a new leader has the votes of a majority of each set of voters, cast in its own term (Raft paper,
 * sections 5.2 and 6). A vote counts if it was delivered to the candidate or is its own, and it must have been synced
 * to the voter's disk (Figure 2).
 */
import type { RaftMessage } from '../../../harness/core/raft/message.ts'
import type { RaftView } from '../../../harness/core/raft/view.ts'
import { type ClusterSeen, shortfallOf, shortfallText } from './cluster-seen.ts'
import { FindingList, timeText } from './findings.ts'
import { Grants } from './grants.ts'
import type { Property } from './monitor.ts'
import { becameLeader, type NodeSeen } from './node-seen.ts'

export class ElectionQuorum implements Property {
  readonly findings: FindingList = new FindingList('election-quorum')
  readonly #cluster: ClusterSeen
  readonly #votes = new Grants()
  #elections = 0

  constructor(cluster: ClusterSeen) {
    this.#cluster = cluster
  }

  /** Takes note of a delivered answer to a request for a vote. */
  answered(message: RaftMessage): void {
    this.#votes.add(message)
  }

  stepped(before: NodeSeen, view: RaftView, timeUs: number): void {
    if (becameLeader(before, view)) this.#elected(before, view, timeUs)
  }

  stats(): { readonly elections: number } {
    return { elections: this.#elections }
  }

  whyNothing(): string | undefined {
    return this.#elections === 0 ? 'no node ever led' : undefined
  }

  #elected({ node, isFresh, log }: NodeSeen, view: RaftView, timeUs: number): void {
    this.#elections++
    const { term } = view
    // Take the voters from the log as it was before the election, since the new leader may already have appended to it.
    const sets = this.#cluster.votersOf(node, isFresh ? view.log : log)
    const hasVoted = (voter: string) => (voter === node ? view.vote === node : this.#votes.has(voter, node, term))
    const few = shortfallOf(sets, hasVoted)
    const shortfall =
      few ?? shortfallOf(sets, (voter) => hasVoted(voter) && this.#cluster.diskOf(voter).hasVote(term, node))
    if (shortfall === undefined) return
    const anomaly = few === undefined ? 'elected-before-synced' : 'elected-without-quorum'
    const what = few === undefined ? 'had synced and given it' : 'had given it'
    this.findings.note(anomaly, [{ node, timeUs, term }], () => {
      return `${node} became leader of term ${term} at ${timeText(timeUs)}, but ${shortfallText(shortfall)} ${what} a vote of that term`
    })
  }
}
