/**
 * Checks that an entry is synced at a majority of each set of voters when it is first committed (Raft paper, sections
 * 5.3 and 6, and dissertation 10.2.1). It counts the records that the simulated disks have synced, and not the
 * acknowledgements, so it needs no power loss to see a commit that came too early.
 */
import type { RaftView } from '../../../harness/core/raft/view.ts'
import { type ClusterSeen, logWith, shortfallOf, shortfallText } from './cluster-seen.ts'
import { type DescribeCommand, entryText, FindingList, timeText } from './findings.ts'
import type { Property } from './monitor.ts'
import type { NodeSeen } from './node-seen.ts'

export class CommitQuorum implements Property {
  readonly findings: FindingList = new FindingList('commit-quorum')
  readonly #cluster: ClusterSeen
  readonly #describe: DescribeCommand
  #checkedTo = 0
  #commits = 0

  constructor(cluster: ClusterSeen, describe: DescribeCommand) {
    this.#cluster = cluster
    this.#describe = describe
  }

  stepped(before: NodeSeen, view: RaftView, timeUs: number): void {
    const { committed } = this.#cluster
    // Report only the first unsynced entry of a commit, since the other entries of its batch would fail in the same way.
    for (let index = this.#checkedTo + 1; index <= committed; index++)
      if (!this.#isSynced(index, before, view, timeUs)) break
    this.#checkedTo = committed
  }

  stats(): { readonly commits: number } {
    return { commits: this.#commits }
  }

  whyNothing(): string | undefined {
    return this.#commits === 0 ? 'nothing was ever committed' : undefined
  }

  #isSynced(index: number, before: NodeSeen, view: RaftView, timeUs: number): boolean {
    const log = logWith(index, before, view)
    const term = log?.termAt(index)
    if (log === undefined || term === undefined) return true
    this.#commits++
    const cluster = this.#cluster
    const { node } = before
    const hasSynced = (voter: string) => cluster.diskOf(voter).hasEntry(index, term)
    const shortfall = shortfallOf(cluster.votersOf(node, view.log), hasSynced)
    // A leader may commit and then append a membership change while handling one event, so a quorum of the old voters counts too.
    if (shortfall === undefined || shortfallOf(cluster.votersOf(node, before.log), hasSynced) === undefined) return true
    this.findings.note('committed-before-synced', [{ node, timeUs, term: view.term, index }], () => {
      const entry = entryText({ term, index }, this.#describe(log.commandAt(index)))
      return `${node} committed the entry ${entry} at ${timeText(timeUs)}, but ${shortfallText(shortfall)} had synced it`
    })
    return false
  }
}
