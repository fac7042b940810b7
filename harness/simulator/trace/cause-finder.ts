/**
 * Finds the step at which a node departed from Raft's algorithm. The event log records the damage, such as a leader that
 * lacks a committed entry, but several mistakes lead to the same damage. Section numbers refer to the extended Raft paper.
 */
import { type EntryId, idText } from '../../core/raft/message.ts'
import type { InstalledSnapshot } from '../../core/results/inside-record.ts'
import type { InsideFocus } from './focus.ts'
import { firstDifference, type NodeNow } from './node-now.ts'

type Cause = { readonly sentence: string; readonly concerns: (entry: EntryId) => boolean }

/** Only this many of the latest breaches of Raft's rules are kept, and as many installed snapshots. */
const KEPT_MAX = 100

export class CauseFinder {
  readonly #focus: InsideFocus
  readonly #causes: Cause[] = []
  readonly #snapshots: InstalledSnapshot[] = []
  /** Votes wrongly granted to a candidate with an outdated log, by candidate and term. They are blamed only if that candidate wins. */
  readonly #votes = new Map<string, Cause>()
  readonly #keptConflicts: Cause[] = []
  /** By request, the replies that a new leader sent before its first commit. Only those during the anomaly's last read are kept. */
  readonly #earlyAnswers = new Map<number, string | undefined>()
  #earlyRead: string | undefined

  constructor(focus: InsideFocus) {
    this.#focus = focus
  }

  stepped(timeNs: number, before: NodeNow, now: NodeNow, all: readonly NodeNow[]): void {
    const { violationNs, operations } = this.#focus
    if (timeNs > violationNs) return
    const open = operations.filter(
      ({ node, startNs, endNs = startNs }) => node === now.node && startNs <= timeNs && timeNs <= endNs,
    )
    const vote = outdatedVote(before, now, all)
    if (vote !== undefined) this.#votes.set(`${now.vote} ${now.term}`, vote)
    if (now.role === 'leader') {
      const isElected = before.role !== 'leader' || before.term !== now.term
      if (isElected) keep(this.#causes, this.#votes.get(`${now.node} ${now.term}`))
      keep(this.#causes, ownEntriesRemoved(before, now))
      keep(this.#causes, olderTermCommitted(before, now))
    } else keep(this.#keptConflicts, keptConflict(before, now, all))
    // A snapshot whose last entry the node did not have must have come from the leader.
    const { index, term } = now.log.snapshot
    if (open.length > 0 && index > before.log.snapshot.index && before.log.termAt(index) !== term)
      keep(this.#snapshots, { timeNs, node: now.node, from: before.applied + 1, to: index })
  }

  /**
   * Notes whether a new leader answered a read before committing an entry of its term. A correct leader delays the read
   * until then, so its state at the reply is checked. `highest` is the highest index that any node has committed.
   */
  answered(timeNs: number, request: number, now: NodeNow, highest: number): void {
    const { isRead, node, startNs = 0, endNs = 0 } = this.#focus.operations.at(-1) ?? {}
    if (isRead === true && node === now.node && startNs <= timeNs && timeNs <= endNs)
      this.#earlyAnswers.set(request, unreadyLeader(now, highest))
  }

  /** Identifies the anomaly's last read among the requests by its completion time, as history operations carry no request numbers. */
  completed(timeNs: number, request: number): void {
    const { outcome, endNs } = this.#focus.operations.at(-1) ?? {}
    if (outcome === 'ok' && timeNs === endNs) this.#earlyRead ??= this.#earlyAnswers.get(request)
  }

  /**
   * Returns the last violation of Raft's rules that concerns one of `entries`, preferring those listed first. Only if nothing
   * else explains the anomaly does it blame a new leader that served a read before committing an entry of its term.
   */
  cause(entries: readonly EntryId[], isExplained: boolean): string | undefined {
    const [found] = [this.#causes, this.#keptConflicts].flatMap((causes) =>
      entries.flatMap((entry) => causes.findLast(({ concerns }) => concerns(entry)) ?? []),
    )
    return found?.sentence ?? (isExplained ? undefined : this.#earlyRead)
  }

  snapshots(): readonly InstalledSnapshot[] {
    return this.#snapshots
  }
}

function keep<Item>(items: Item[], item: Item | undefined): void {
  if (item !== undefined && items.push(item) > KEPT_MAX) items.shift()
}

function idAt({ log }: NodeNow, index: number): EntryId {
  return { term: log.termAt(index) ?? 0, index }
}

function has({ log }: NodeNow, { term, index }: EntryId): boolean {
  return log.termAt(index) === term
}

function outdatedVote(before: NodeNow, now: NodeNow, all: readonly NodeNow[]): Cause | undefined {
  if (now.vote === before.vote && now.term === before.term) return undefined
  const candidate = all.find(({ node, role, term }) => node === now.vote && role === 'candidate' && term === now.term)
  if (candidate === undefined) return undefined
  const [own, other] = [idAt(now, now.log.lastIndex), idAt(candidate, candidate.log.lastIndex)]
  if ((own.term - other.term || own.index - other.index) <= 0) return undefined
  return {
    sentence:
      `${now.node} voted for ${candidate.node} in term ${now.term}, although its own log was more up to date: ` +
      `it ended with ${idText(own)}, and the candidate's with ${idText(other)} (section 5.4.1 of the Raft paper).`,
    concerns: (entry) => has(now, entry) && !has(candidate, entry),
  }
}

function ownEntriesRemoved(before: NodeNow, now: NodeNow): Cause | undefined {
  if (now.log === before.log) return undefined
  const from = firstDifference(before.log, now.log)
  if (from > before.log.lastIndex || from <= now.log.snapshot.index) return undefined
  return {
    sentence:
      `As leader of term ${now.term}, ${now.node} removed the entries from index ${from} on from its own log; ` +
      `it knew those up to ${before.commit} to be committed (Figure 3: a leader only appends).`,
    concerns: (entry) => entry.index >= from && has(before, entry),
  }
}

function olderTermCommitted(before: NodeNow, now: NodeNow): Cause | undefined {
  const last = idAt(now, now.commit)
  if (now.commit <= before.commit || last.term === now.term) return undefined
  return {
    sentence:
      `As leader of term ${now.term}, ${now.node} committed ${idText(last)}, which is of an earlier term, ` +
      'without an entry of its own term (section 5.4.2 of the Raft paper).',
    concerns: (entry) => before.commit < entry.index && entry.index <= now.commit && has(now, entry),
  }
}

function keptConflict(before: NodeNow, now: NodeNow, all: readonly NodeNow[]): Cause | undefined {
  const leader = all.find(({ role, term }) => role === 'leader' && term === now.term)
  if (leader === undefined) return undefined
  const conflicts = (index: number) => {
    const [own, other] = [now.log.termAt(index), leader.log.termAt(index)]
    return own !== undefined && other !== undefined && own !== other
  }
  for (let index = Math.max(before.commit, now.log.snapshot.index) + 1; index <= now.commit; index++)
    if (conflicts(index))
      return {
        sentence:
          `${now.node} kept ${idText(idAt(now, index))}, although its leader ${leader.node} had ${idText(idAt(leader, index))} there ` +
          '(5.3: a follower deletes conflicting entries).',
        concerns: (entry) => index <= entry.index && entry.index <= now.commit && conflicts(entry.index),
      }
  return undefined
}

function unreadyLeader({ node, role, term, commit, log }: NodeNow, highest: number): string | undefined {
  if (role !== 'leader' || commit >= highest || log.termAt(commit) === term) return undefined
  return (
    `During that read, ${node} was the new leader of term ${term} and had not yet committed an entry of its own term: ` +
    `its commit index was ${commit}, although ${highest} entries were committed (section 8).`
  )
}
