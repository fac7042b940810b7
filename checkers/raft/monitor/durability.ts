/**
 * Checks that a node never forgets its term, its vote in that term, or the entries that it acknowledged (Raft paper,
 * Figure 2: "persistent state, updated on stable storage before responding to RPCs").
 *
 * A node is bound only by the messages that it sends, since one that loses power may forget what it never sent. A node
 * that asks for votes has voted for itself, and one that grants a vote has voted. A node that accepts an AppendEntries
 * must hold the log up to there, until the leader of a higher term replaces an entry (section 5.3). Pre-votes bind
 * nobody (dissertation, section 9.6).
 *
 * A node's acknowledgements are kept in order of rising term and falling index. A later one that reaches as far
 * replaces an earlier one, and a shorter one leaves it standing, so nearly always there is only one. The cost is O(1)
 * for each message and step.
 */
import type { ProcessEnd } from '../../../harness/core/process-end.ts'
import type { EntryId, RaftMessage } from '../../../harness/core/raft/message.ts'
import type { LogView, RaftView } from '../../../harness/core/raft/view.ts'
import { ByNode } from './by-node.ts'
import { entryText, FindingList, timeText } from './findings.ts'
import { commonIndex, holds } from './log-change.ts'
import type { FindingPlace, Property } from './monitor.ts'
import type { NodeSeen } from './node-seen.ts'

/** A node's acknowledgement to the leader of `inTerm` that its log holds this entry and all before it. */
type Acknowledged = { readonly entry: EntryId; readonly inTerm: number; readonly timeUs: number }

type Promised = {
  term: number
  termUs: number
  /**
   * The vote with the highest term that the node has made known in a message, by granting it or by asking for votes
   * itself.
   */
  vote: { readonly term: number; readonly candidate: string; readonly timeUs: number } | undefined
  acknowledged: Acknowledged[]
  ended: { readonly how: ProcessEnd; readonly timeUs: number } | undefined
}

const HOW: Readonly<Record<ProcessEnd, string>> = { kill: 'been killed', power: 'lost power', exit: 'ended itself' }

/** Keeps an earlier crash out of the violation's message when a node loses state while running, since the crash is not the cause. */
const RUNNING = { ended: undefined }

export class Durability implements Property {
  readonly findings: FindingList = new FindingList('durability')
  readonly #promised = new ByNode<Promised>()
  #promises = 0
  #restarts = 0

  stepped(before: NodeSeen, view: RaftView, timeUs: number): void {
    const promised = this.#of(before.node)
    const place = { node: before.node, timeUs, term: view.term }
    if (before.isFresh) {
      if (promised.ended !== undefined) this.#restarts++
      this.#remembers(promised, view, place)
    } else this.#goesOn(before, view, place)
    if (promised.acknowledged.length > 0 && (before.isFresh || view.log !== before.log))
      this.#keeps(promised, before, view, place)
  }

  sent({ type, from, to, term, index, reject }: RaftMessage, sender: NodeSeen, timeUs: number): void {
    if (type !== 'vote' && type !== 'vote-reply' && type !== 'append-reply') return
    const promised = this.#of(from)
    this.#promises++
    if (term > promised.term) {
      promised.term = term
      promised.termUs = timeUs
    }
    if (type === 'vote') this.#votes(promised, { term, candidate: from, timeUs }, from)
    else if (reject) return
    else if (type === 'vote-reply') this.#votes(promised, { term, candidate: to, timeUs }, from)
    // A reply of an earlier term is ignored. It waited for the disk until the node had moved on, so the log may now
    // hold another leader's entries.
    else if (term === sender.term) this.#acknowledges(promised, sender, index, timeUs)
  }

  stopped({ node }: NodeSeen, how: ProcessEnd, timeUs: number): void {
    this.#of(node).ended = { how, timeUs }
  }

  stats(): { readonly promises: number; readonly restarts: number } {
    return { promises: this.#promises, restarts: this.#restarts }
  }

  whyNothing(): string | undefined {
    return this.#promises === 0 ? 'no node promised anything' : undefined
  }

  #goesOn(before: NodeSeen, { term, vote }: RaftView, place: FindingPlace): void {
    const { node } = before
    const when = () => timeText(place.timeUs)
    if (term < before.term)
      this.findings.note('term-went-back', [place], () => {
        return `${node} went back from term ${before.term} to ${term} at ${when()}`
      })
    if (term !== before.term || before.vote === undefined || vote === before.vote) return
    if (vote === undefined)
      this.findings.note('vote-forgotten', [place], () => {
        return `${node} took back its vote for ${before.vote} in term ${term} at ${when()}`
      })
    else
      this.findings.note('voted-twice', [place], () => {
        return `${node} voted for ${before.vote} in term ${term}, and at ${when()} for ${vote}`
      })
  }

  /** Checks at the first step after a restart that the node still has its term and its vote. */
  #remembers(promised: Promised, { term, vote }: RaftView, place: FindingPlace): void {
    const { node } = place
    if (term < promised.term)
      this.findings.note('term-went-back', [{ node, timeUs: promised.termUs, term: promised.term }, place], () => {
        return `${node} spoke in term ${promised.term} at ${timeText(promised.termUs)} and came back in term ${term}${after(promised, place)}`
      })
    const given = promised.vote
    if (given !== undefined && given.term === term && given.candidate !== vote)
      this.findings.note('vote-forgotten', [{ node, timeUs: given.timeUs, term }, place], () => {
        const now = vote === undefined ? 'without that vote' : `with one for ${vote}`
        return `${node} voted for ${given.candidate} in term ${term} at ${timeText(given.timeUs)} and came back ${now}${after(promised, place)}`
      })
  }

  #votes(
    promised: Promised,
    vote: { readonly term: number; readonly candidate: string; readonly timeUs: number },
    node: string,
  ): void {
    const before = promised.vote
    if (before !== undefined && before.term === vote.term && before.candidate !== vote.candidate)
      this.findings.note(
        'voted-twice',
        [before, vote].map(({ term, timeUs }) => ({ node, term, timeUs })),
        () =>
          `${node} voted in term ${vote.term} for ${before.candidate} at ${timeText(before.timeUs)} and for ${vote.candidate} at ${timeText(vote.timeUs)}`,
      )
    if (before === undefined || vote.term > before.term) promised.vote = vote
  }

  #acknowledges(promised: Promised, { node, term: inTerm, log }: NodeSeen, index: number, timeUs: number): void {
    if (index <= log.snapshot.index) return
    const term = log.termAt(index)
    if (term === undefined) {
      this.findings.note('acknowledged-entry-lost', [{ node, timeUs, term: inTerm, index }], () => {
        return `${node} acknowledged index ${index} in term ${inTerm} at ${timeText(timeUs)}, but its log ends at ${log.lastIndex}`
      })
      return
    }
    const { acknowledged } = promised
    while (acknowledged.length > 0 && (acknowledged.at(-1) as Acknowledged).entry.index <= index) acknowledged.pop()
    acknowledged.push({ entry: { term, index }, inTerm, timeUs })
  }

  /** Checks that acknowledged entries are still in the log. Only the leader of a higher term may replace one. */
  #keeps(promised: Promised, before: NodeSeen, { log, term }: RaftView, place: FindingPlace): void {
    const [furthest] = promised.acknowledged
    if (furthest === undefined || holds(log, furthest.entry)) return
    const lost = promised.acknowledged.filter(({ entry }) => !holds(log, entry))
    const kept = promised.acknowledged.slice(lost.length)
    const common = before.isFresh ? undefined : overwrittenAfter(before.log, log)
    const broken = lost.findLast(({ inTerm }) => common === undefined || term <= inTerm)
    if (broken !== undefined) this.#lost(before.isFresh ? promised : RUNNING, broken, log, place)
    const last = lost.at(-1)
    const isLeft = last !== undefined && common !== undefined && (kept[0]?.entry.index ?? 0) < common
    promised.acknowledged = isLeft
      ? [{ ...last, entry: { term: log.termAt(common) ?? 0, index: common } }, ...kept]
      : kept
  }

  #lost(
    promised: Pick<Promised, 'ended'>,
    { entry, inTerm, timeUs }: Acknowledged,
    log: LogView,
    place: FindingPlace,
  ): void {
    const { node } = place
    const { index } = entry
    this.findings.note(
      'acknowledged-entry-lost',
      [
        { node, timeUs, term: inTerm, index },
        { ...place, index },
      ],
      () => {
        const term = log.termAt(index)
        const instead = term === undefined ? `ends at ${log.lastIndex}` : `has ${entryText({ term, index })}`
        return (
          `${node} acknowledged the entry ${entryText(entry)} in term ${inTerm} at ${timeText(timeUs)}; ` +
          `in term ${place.term} its log ${instead}${after(promised, place)}`
        )
      },
    )
  }

  #of(node: string): Promised {
    return (
      this.#promised.get(node) ??
      this.#promised.add(node, { term: 0, termUs: 0, vote: undefined, acknowledged: [], ended: undefined })
    )
  }
}

/**
 * Returns the index after which old entries were replaced by new ones, or undefined if old entries vanished without
 * replacement.
 */
function overwrittenAfter(before: LogView, after: LogView): number | undefined {
  const common = commonIndex(before, after)
  return after.lastIndex > common || after.termAt(common) !== before.termAt(common) ? common : undefined
}

function after({ ended }: Pick<Promised, 'ended'>, { timeUs }: FindingPlace): string {
  const when = ` at ${timeText(timeUs)}`
  return ended === undefined ? when : `${when}, having ${HOW[ended.how]} at ${timeText(ended.timeUs)}`
}
