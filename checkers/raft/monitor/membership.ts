/**
 * Checks the conditions under which Raft may change its voters (dissertation 4.1 and its erratum of 2015). A node's
 * voters are those of the latest configuration in its log. A leader changes them only once the previous change is
 * committed, and begins a change only once it has committed an entry of its own term. Otherwise two quorums need not
 * overlap, although it takes several more faults until two of them decide differently.
 */
import type { RaftDetails, VoterSets } from '../../../harness/contracts/raft-details.ts'
import type { RaftView } from '../../../harness/core/raft/view.ts'
import type { ClusterSeen } from './cluster-seen.ts'
import { FindingList, timeText } from './findings.ts'
import type { Property } from './monitor.ts'
import type { NodeSeen } from './node-seen.ts'

export class MembershipMonitor implements Property {
  readonly findings: FindingList = new FindingList('membership')
  readonly #cluster: ClusterSeen
  readonly #details: Pick<RaftDetails, 'votersIn'> | undefined
  /** For each node, the last two sets of voters that were compared: the one in its log, and the one that it really uses. */
  readonly #compared = new Map<string, { readonly logged: VoterSets; readonly used: VoterSets }>()
  #changes = 0

  constructor(cluster: ClusterSeen, details: Pick<RaftDetails, 'votersIn'> | undefined) {
    this.#cluster = cluster
    this.#details = details
  }

  stepped(before: NodeSeen, view: RaftView, timeUs: number): void {
    if (view.log === before.log && !before.isFresh) return
    const { node } = before
    const known = this.#compared.get(node)
    const logged = this.#cluster.votersOf(node, view.log)
    const used = view.voters
    if (known?.logged === logged && isSame(known.used, used)) return
    this.#compared.set(node, { logged, used })
    if (!isSame(logged, used))
      this.findings.note('voters-differ-from-log', [{ node, timeUs, term: view.term }], () => {
        return `${node} counted the voters ${text(used)} at ${timeText(timeUs)}, but its log has ${text(logged)}`
      })
    if (known !== undefined && view.role === 'leader' && !before.isFresh)
      this.#appended(before, known.logged, view, timeUs)
  }

  stats(): { readonly changes: number } {
    return { changes: this.#changes }
  }

  whyNothing(): string | undefined {
    return this.#changes === 0 ? 'the voters never changed' : undefined
  }

  /** Checks the configurations that a leader has appended in one step. `first` holds the voters before them. */
  #appended({ node, log: old }: NodeSeen, first: VoterSets, view: RaftView, timeUs: number): void {
    const { log, term, commitIndex } = view
    const committed = this.#cluster.votersAt(commitIndex)
    let previous = first
    for (let index = Math.max(old.lastIndex, commitIndex) + 1; index <= log.lastIndex; index++) {
      const voters = this.#details?.votersIn(log.commandAt(index))
      // A configuration that only adds or removes learners changes no quorum.
      if (voters === undefined || isSame(voters, previous)) continue
      this.#changes++
      const place = [{ node, timeUs, term, index }]
      const changed = `${node} changed the voters to ${text(voters)} at ${timeText(timeUs)}`
      if (!isSame(previous, committed))
        this.findings.note('changes-overlap', place, () => `${changed}, before it had committed ${text(previous)}`)
      // Any leader may complete a joint change that is committed, because every leader would arrive at the same voters.
      else if (previous.length === 1 && log.termAt(commitIndex) !== term)
        this.findings.note('change-before-own-commit', place, () => {
          return `${changed}, before it had committed an entry of its term ${term}`
        })
      previous = voters
    }
  }
}

function isSame(a: VoterSets, b: VoterSets): boolean {
  return a.length === b.length && a.every((voters, i) => hasSameNodes(voters, b[i] ?? []))
}

function hasSameNodes(a: readonly string[], b: readonly string[]): boolean {
  return a === b || (a.length === b.length && a.every((node) => b.includes(node)))
}

/** Returns a text such as 'n1, n2 jointly with n1, n2, n3'. */
function text(sets: VoterSets): string {
  return sets.map((voters) => voters.join(', ')).join(' jointly with ')
}
