/**
 * Checks Leader Completeness: an entry committed in a term is in the logs of the leaders of all higher terms (Raft
 * paper, Figure 3; section 5.4.3).
 *
 * A commit first shows at the leader that makes it, in its own term. Only the highest committed entry of each term is
 * kept, since a log that has it has all before it (Log Matching), and compacted entries were committed. The kept
 * entries rise in both term and index. So a new leader is checked against one entry, the last of a lower term, and a
 * commit is checked only against the leaders that were already elected to a higher term.
 */
import type { EntryId } from '../../../harness/core/raft/message.ts'
import type { LogView, RaftView } from '../../../harness/core/raft/view.ts'
import { type DescribeCommand, entryText, FindingList, timeText } from './findings.ts'
import { holds } from './log-change.ts'
import type { Property } from './monitor.ts'
import { becameLeader, type NodeSeen } from './node-seen.ts'

/** A committed entry. `inTerm` is the term of the node at which the commit was seen. */
type Committed = EntryId & {
  readonly inTerm: number
  readonly node: string
  readonly timeUs: number
  readonly describe: () => string
}
type Elected = { readonly term: number; readonly node: string; readonly log: LogView; readonly timeUs: number }

/**
 * Only this many recent leaders are kept to check late commits against. A deposed leader may still commit in its old
 * term, but only shortly after its successor's election.
 */
const LEADERS_KEPT = 16

export class LeaderCompleteness implements Property {
  readonly findings: FindingList = new FindingList('leader-completeness')
  readonly #describeCommand: DescribeCommand
  /** The highest committed entry of each term, in order of rising term and index. */
  readonly #committed: Committed[] = []
  /** The recent leaders in order of term, each with its log at the time of its election. */
  readonly #elected: Elected[] = []
  #elections = 0

  constructor(describe: DescribeCommand) {
    this.#describeCommand = describe
  }

  stepped(before: NodeSeen, view: RaftView, timeUs: number): void {
    if (becameLeader(before, view)) this.#elect({ term: view.term, node: before.node, log: view.log, timeUs })
    const isNew = view.commitIndex > before.commitIndex || before.commitIndex > before.log.lastIndex
    if (isNew) this.#commit(before.node, view, timeUs)
  }

  stats(): { readonly elections: number; readonly committed: number } {
    return { elections: this.#elections, committed: this.#committed.at(-1)?.index ?? 0 }
  }

  whyNothing(): string | undefined {
    return this.#elections === 0 ? 'no node ever led' : undefined
  }

  #elect(leader: Elected): void {
    this.#elections++
    const at = this.#elected.findLastIndex(({ term }) => term <= leader.term) + 1
    this.#elected.splice(at, 0, leader)
    if (this.#elected.length > LEADERS_KEPT) this.#elected.shift()
    const committed = this.#committed.findLast(({ inTerm }) => inTerm < leader.term)
    if (committed !== undefined && !holds(leader.log, committed)) this.#lacks(leader, committed, leader.timeUs)
  }

  #commit(node: string, { log, commitIndex: index, term: inTerm }: RaftView, timeUs: number): void {
    const at = this.#committed.findLastIndex((known) => known.inTerm <= inTerm)
    const known = this.#committed[at]
    const term = log.termAt(index)
    if (term === undefined || index === 0 || (known !== undefined && known.index >= index)) return
    const describe = () => (index > log.snapshot.index ? this.#describeCommand(log.commandAt(index)) : '')
    const committed: Committed = { term, index, inTerm, node, timeUs, describe }
    // Insert the new commit, and remove the stored ones that it makes redundant: the previous one of its term, and
    // those of higher terms whose index is not higher.
    if (known?.inTerm === inTerm && at === this.#committed.length - 1) this.#committed[at] = committed
    else this.#insert(committed, known?.inTerm === inTerm ? at : at + 1)
    for (let i = this.#elected.length - 1; i >= 0; i--) {
      const leader = this.#elected[i] as Elected
      if (leader.term <= inTerm) return
      if (!holds(leader.log, committed)) this.#lacks(leader, committed, timeUs)
    }
  }

  #insert(committed: Committed, from: number): void {
    const next = this.#committed.findIndex((other, i) => i >= from && other.index > committed.index)
    this.#committed.splice(from, (next === -1 ? this.#committed.length : next) - from, committed)
  }

  #lacks({ node, term, log, timeUs }: Elected, committed: Committed, showedUs: number): void {
    const { index } = committed
    const places = [
      { node: committed.node, timeUs: committed.timeUs, term: committed.inTerm, index },
      { node, timeUs, term, index },
    ]
    this.findings.note('leader-lacks-committed-entry', showedUs === timeUs ? places : places.reverse(), () => {
      const instead = log.termAt(index)
      const has = instead === undefined ? `ends at index ${log.lastIndex}` : `has one of term ${instead} there`
      return (
        `${node} led term ${term} (since ${timeText(timeUs)}) without the entry ${entryText(committed, committed.describe())}, ` +
        `which ${committed.node} had committed in term ${committed.inTerm} (at ${timeText(committed.timeUs)}): its log ${has}`
      )
    })
  }
}
