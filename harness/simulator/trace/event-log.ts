/**
 * Records the important changes in the nodes' states: elections, violations of Raft's rules, and what happens to the
 * log entries that the violation under study concerns. It does not depend on the monitors, so it also explains
 * anomalies that only clients noticed. Section numbers refer to the extended Raft paper.
 */
import { type EntryId, idText, type RaftMessage } from '../../core/raft/message.ts'
import { type Committed, CommittedEntries, holds, whoCommitted } from './committed-entries.ts'
import { commandAt, firstDifference, type NodeNow } from './node-now.ts'
import type { Note } from './note.ts'

type Draft = Omit<Note, 'timeNs' | 'kind' | 'entries'> & {
  readonly kind?: Note['kind']
  readonly entries?: readonly EntryId[]
}

/** Selects the log entries to follow: those whose command has one of these descriptions, and those at these indexes. */
export type FollowedEntries = {
  readonly descriptions: ReadonlySet<string>
  readonly indexes: ReadonlySet<number>
  /** The log commands, as text, that only one client call sent. If two log entries hold such a command, it was duplicated. */
  readonly ofOneCall: ReadonlySet<string>
}

export class EventLog {
  readonly committed: CommittedEntries = new CommittedEntries()
  readonly #describe: (command: unknown) => string
  readonly #watched: FollowedEntries
  /** The log entries selected by `#watched` that have appeared in any node's log, in order of appearance. */
  readonly #seen = new Map<string, EntryId & { readonly description: string }>()
  readonly #noted = new Set<string>()
  readonly #leaders = new Map<number, string>()
  /** The terms and votes that each node has sent to a peer. A node may forget unsent ones, since nobody relies on them. */
  readonly #announced = new Set<string>()
  /** The last term in which each node acknowledged entries, or committed them as leader, with the highest such index. */
  readonly #acknowledged = new Map<string, EntryId>()
  readonly #note: (note: Note) => void

  constructor(watched: FollowedEntries, describe: (command: unknown) => string, note: (note: Note) => void) {
    this.#watched = watched
    this.#describe = describe
    this.#note = note
  }

  /**
   * Compares a node's state before and after it handled a simulator event, and records changes of its log, its election
   * as leader, and newly committed or applied entries. `others` holds the current states of all nodes.
   */
  stepped(timeNs: number, before: NodeNow, now: NodeNow, others: readonly NodeNow[]): void {
    if (now.log !== before.log) this.#logChanged(timeNs, before, now)
    if (now.role === 'leader' && (before.role !== 'leader' || before.term !== now.term))
      this.#elected(timeNs, now, others)
    if (now.commit > before.commit || now.applied > before.applied) this.#advanced(timeNs, before, now)
  }

  sent({ from, to, type, term, index, reject }: RaftMessage): void {
    // A pre-vote is about a term that nobody has entered yet.
    if (type === 'pre-vote' || type === 'pre-vote-reply') return
    this.#announced.add(`${from} ${term}`)
    if (reject) return
    if (type === 'vote' || type === 'vote-reply') this.#announced.add(`${from} ${term} ${type === 'vote' ? from : to}`)
    const known = this.#acknowledged.get(from)
    if (type === 'append-reply' && (known?.term !== term || known.index < index))
      this.#acknowledged.set(from, { term, index })
  }

  /**
   * Compares a restarted node's state with its state before the crash, and records any log entry, term or vote that it
   * failed to recover from its disk.
   */
  cameBack(timeNs: number, before: NodeNow, now: NodeNow): void {
    const { node } = now
    const lost = this.#ids(before, firstDifference(before.log, now.log), before.log.lastIndex)
    const picked = this.#mostRelevant(before, lost)
    if (picked !== undefined) {
      const known = picked.taken === undefined ? 'it had appended' : whoCommitted(picked.taken, node)
      // A node may legally lose an entry in a crash if it has not acknowledged it, even if others have committed it.
      const { term = 0, index = 0 } = this.#acknowledged.get(node) ?? {}
      this.#noteOnce(`lost ${node} ${idText(picked.id)}`, timeNs, {
        nodes: [node],
        weight: picked.id.term <= term && picked.id.index <= index ? 'wrong' : 'relevant',
        moment: `${node} restarted without ${idText(picked.id)}`,
        entries: [picked.id],
        sentence: `${node} restarted without ${this.#entry(before, picked.id)}, which ${known}.`,
      })
    }
    const hasLostTerm = now.term < before.term && this.#announced.has(`${node} ${before.term}`)
    const hasLostVote =
      now.term === before.term &&
      now.vote !== before.vote &&
      this.#announced.has(`${node} ${before.term} ${before.vote}`)
    if (hasLostTerm || hasLostVote) {
      const what = hasLostTerm ? `term ${before.term}` : `its vote for ${before.vote} in term ${before.term}`
      this.#noteOnce(`forgot ${node} ${before.term}`, timeNs, {
        nodes: [node],
        weight: 'wrong',
        sentence: `${node} restarted without ${what}, which it must never forget (Figure 2, persistent state).`,
      })
    }
  }

  watchedEntries(): Iterable<EntryId & { readonly description: string }> {
    return this.#seen.values()
  }

  /** Returns the ids of all entries seen so far whose command has this description. */
  idsOf(description: string): readonly EntryId[] {
    return [...this.#seen.values()].filter((each) => each.description === description)
  }

  #elected(timeNs: number, now: NodeNow, others: readonly NodeNow[]): void {
    const { node, term } = now
    const voters = others.filter((each) => each.term === term && each.vote === node).map((each) => each.node)
    const rival = this.#leaders.get(term)
    this.#leaders.set(term, node)
    const base = `${node} became leader of term ${term}`
    const missing = this.#missing(now)
    const hasRival = rival !== undefined && rival !== node
    const wrong = hasRival
      ? `, though ${rival} had been elected in this term (5.2: at most one leader a term)`
      : missing === undefined
        ? ''
        : missing.onlyApplied
          ? `; its log lacks ${this.#entry(missing.by, missing.id)}, which ${whoCommitted(missing, node)}`
          : `, although its log lacks ${this.#entry(missing.by, missing.id)}, which ${whoCommitted(missing, node)} (5.4: leader completeness)`
    this.#noteOnce(`elected ${node} ${term}`, timeNs, {
      kind: 'election',
      nodes: [node],
      weight: wrong === '' ? 'context' : missing?.onlyApplied === true ? 'relevant' : 'wrong',
      moment: base,
      ...(missing && !hasRival && { lacksEntry: true }),
      entries: missing === undefined ? [] : [missing.id],
      sentence: `${base}${voters.length === 0 ? '' : `, with the votes of ${voters.join(', ')}`}${wrong}.`,
    })
  }

  /**
   * Returns a committed entry that the node's log lacks. It prefers one of the entries that are tracked for the
   * violation's report.
   */
  #missing(node: NodeNow): Committed | undefined {
    const { index = 0 } = node.log.snapshot
    const lacking = [...this.#seen.values()].flatMap((id) => {
      const taken = this.committed.at(id.index)
      return id.index > index && taken?.id.term === id.term && !holds(node, taken) ? [taken] : []
    })
    return lacking[0] ?? this.committed.missingIn(node)
  }

  #logChanged(timeNs: number, before: NodeNow, now: NodeNow): void {
    const from = firstDifference(before.log, now.log)
    if (from <= before.log.lastIndex && from > now.log.snapshot.index) this.#overwritten(timeNs, before, now, from)
    if (this.#watched.descriptions.size + this.#watched.indexes.size === 0) return
    for (let index = from; index <= now.log.lastIndex; index++) {
      const description = this.#descriptionAt(now, index)
      if (!this.#watched.indexes.has(index) && !this.#watched.descriptions.has(description)) continue
      const id = { term: now.log.termAt(index) ?? 0, index }
      const key = `${idText(id)} ${description}`
      if (this.#seen.has(key)) continue
      this.#seen.set(key, { ...id, description })
      this.#noteOnce(`appended ${key}`, timeNs, {
        nodes: [now.node],
        weight: 'relevant',
        entries: [id],
        sentence: `${now.node} appended ${this.#entry(now, id)}.`,
      })
    }
  }

  #overwritten(timeNs: number, before: NodeNow, now: NodeNow, from: number): void {
    const { node } = now
    const gone = this.#ids(before, from, before.log.lastIndex)
    const picked = this.#mostRelevant(before, gone)
    const isBare = now.log.termAt(from) === undefined && now.log.snapshot.index === before.log.snapshot.index
    const rule = isBare ? ', and nothing took its place (5.3: only on a conflict)' : ''
    if (picked !== undefined) {
      const { index } = picked.id
      const newTerm = now.log.termAt(index)
      const by = newTerm === undefined ? 'dropped' : 'overwrote'
      const what = newTerm === undefined ? '' : ` with ${this.#entry(now, { term: newTerm, index })}`
      const committed = picked.taken === undefined ? '' : `, which ${whoCommitted(picked.taken, node)}${what && ','}`
      this.#noteOnce(`overwrote ${idText(picked.id)}`, timeNs, {
        nodes: [node],
        weight: picked.taken === undefined && !isBare ? 'relevant' : 'wrong',
        moment: `${node} ${by} ${idText(picked.id)}`,
        entries: [picked.id],
        sentence: `${node} ${by} ${this.#entry(before, picked.id)}${committed}${what}${rule}.`,
      })
    } else if (isBare) {
      this.#noteOnce(`shortened ${node}`, timeNs, {
        nodes: [node],
        weight: 'wrong',
        moment: `${node} shortened its log`,
        entries: gone.slice(0, 1),
        sentence:
          `${node} shortened its log from ${before.log.lastIndex} to ${now.log.lastIndex} entries, ` +
          'though nothing took their place (5.3: only on a conflict).',
      })
    }
  }

  #advanced(timeNs: number, before: NodeNow, now: NodeNow): void {
    const { commit, applied, log } = now
    const from = Math.min(before.commit, before.applied) + 1
    if (now.role === 'leader') this.#acknowledged.set(now.node, { term: now.term, index: commit })
    const contradicted = this.committed.take(now, from, Math.max(commit, applied))
    if (contradicted !== undefined) this.#contradicted(timeNs, now, contradicted)
    for (const id of this.#seen.values()) {
      if (log.termAt(id.index) !== id.term) continue
      const isApplied = id.index > before.applied && id.index <= applied
      if (isApplied && id.index > commit) this.#appliedEarly(timeNs, now, id)
      if (id.index > before.commit && id.index <= commit) this.#committedSeen(timeNs, now, id)
    }
  }

  /**
   * Records that a node committed or applied a different entry than an earlier commit or apply at the same index. Only
   * the first such event of a run is recorded, because the indexes after a wrong one are usually wrong too.
   */
  #contradicted(timeNs: number, now: NodeNow, { id, by, onlyApplied }: Committed): void {
    const { node, commit, log } = now
    const own = { term: log.termAt(id.index) ?? 0, index: id.index }
    const took = commit >= id.index ? `committed ${this.#entry(now, own)}` : `applied ${this.#entry(now, own)}`
    const other = `${by.node === node ? 'it' : by.node} had ${onlyApplied ? 'applied' : 'committed'} ${this.#entry(by, id)}`
    this.#noteOnce('contradicts', timeNs, {
      nodes: [...new Set([node, by.node])],
      weight: 'wrong',
      moment: `${node} committed another entry at ${id.index}`,
      entries: [id, own],
      sentence: `${node} ${took}, though ${other} there (5.4.3: state machine safety).`,
    })
  }

  #appliedEarly(timeNs: number, now: NodeNow, id: EntryId): void {
    this.#noteOnce(`applied ${idText(id)}`, timeNs, {
      nodes: [now.node],
      weight: 'wrong',
      moment: `${now.node} applied ${idText(id)} uncommitted`,
      entries: [id],
      sentence: `${now.node} applied ${this.#entry(now, id)}, though it knew only ${now.commit} to be committed (5.3: applied once committed).`,
    })
  }

  #committedSeen(timeNs: number, now: NodeNow, id: EntryId & { readonly description: string }): void {
    const copies = this.#watched.ofOneCall.has(id.description) ? this.idsOf(id.description) : []
    const duplicate = copies.find((other) => this.#noted.has(`committed ${idText(other)}`))
    const again = duplicate === undefined ? '' : `, as ${idText(duplicate)} before: the command is in the log twice`
    this.#noteOnce(`committed ${idText(id)}`, timeNs, {
      nodes: [now.node],
      weight: duplicate === undefined ? 'relevant' : 'odd',
      moment: `${now.node} committed ${idText(id)}`,
      entries: [id],
      sentence: `${now.node} committed ${this.#entry(now, id)}${again}.`,
    })
  }

  /** Records an event for the report, unless one was already recorded under the key `what`. */
  #noteOnce(what: string, timeNs: number, draft: Draft): void {
    if (this.#noted.has(what)) return
    this.#noted.add(what)
    this.#note({ timeNs, kind: 'log', entries: [], ...draft })
  }

  /**
   * Picks which of the lost or overwritten log entries to report: one that is tracked for the violation's report, or
   * else one that some node had committed or applied. Returns undefined if there is neither.
   */
  #mostRelevant(
    node: NodeNow,
    ids: readonly EntryId[],
  ): { readonly id: EntryId; readonly taken?: Committed } | undefined {
    const takenOf = ({ term, index }: EntryId) => {
      const taken = this.committed.at(index)
      return taken?.id.term === term ? taken : undefined
    }
    const watched = ids.filter((id) => this.#seen.has(`${idText(id)} ${this.#descriptionAt(node, id.index)}`))
    const id = watched.find(takenOf) ?? watched[0] ?? ids.find(takenOf)
    if (id === undefined) return undefined
    const taken = takenOf(id)
    return taken === undefined ? { id } : { id, taken }
  }

  #ids({ log }: NodeNow, from: number, to: number): readonly EntryId[] {
    const ids: EntryId[] = []
    for (let index = Math.max(1, from); index <= to; index++) ids.push({ term: log.termAt(index) ?? 0, index })
    return ids
  }

  #descriptionAt({ log }: NodeNow, index: number): string {
    const command = commandAt(log, index)
    return command === undefined ? '' : this.#describe(command)
  }

  /** Describes an entry by its term, index and command, for example '(2, 14) r3=17'. */
  #entry(node: NodeNow, id: EntryId): string {
    const description = this.#descriptionAt(node, id.index)
    return description === '' ? idText(id) : `${idText(id)} ${description}`
  }
}
