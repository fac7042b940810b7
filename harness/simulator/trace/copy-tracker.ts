/** Tracks which nodes have the log entries that the operations of the witness wrote. */

import type { EntryId } from '../../core/raft/message.ts'
import type { CopyChange, TrackedEntry } from '../../core/results/inside-record.ts'
import { commandAt, type NodeNow } from './node-now.ts'

type Entry = EntryId & { readonly description: string }

export class CopyTracker {
  readonly #changes = new Map<Entry, CopyChange[]>()
  /** For each entry, the first node that committed an entry of a later term at its index. */
  readonly #replacements = new Map<Entry, { readonly node: string; readonly term: number }>()
  readonly #describe: (command: unknown) => string

  constructor(describe: (command: unknown) => string) {
    this.#describe = describe
  }

  /** Records a change of a node's log. `hasRestarted` is true if the node has just loaded the log from its disk. */
  note(timeNs: number, { node, log }: NodeNow, hasRestarted: boolean, entries: Iterable<Entry>): void {
    for (const entry of entries) {
      const { term, index, description } = entry
      const held = log.termAt(index)
      // Skip an entry that the snapshot covers, because a snapshot does not show which entries it holds.
      if (index <= log.snapshot.index) continue
      const changes = this.#changes.get(entry) ?? []
      this.#changes.set(entry, changes)
      const had = changes.findLast((change) => change.node === node)?.how === 'appended'
      const has = held === term && this.#describe(commandAt(log, index)) === description
      if (has === had) continue
      const how = has ? 'appended' : hasRestarted ? 'restarted' : 'overwrote'
      changes.push({ timeNs, node, how, ...(how === 'overwrote' && held === undefined && { isDropped: true }) })
    }
  }

  /** Records which of these log entries the node has replaced by a committed entry of a later term. */
  noteReplacements({ node, log, commit }: NodeNow, entries: Iterable<Entry>): void {
    for (const entry of entries) {
      const term = log.termAt(entry.index) ?? 0
      if (term > entry.term && commit >= entry.index && !this.#replacements.has(entry))
        this.#replacements.set(entry, { node, term })
    }
  }

  /** Returns a phrase that explains how the Raft logs lost every entry with this command, or undefined if they have not. */
  proofOfLoss(description: string): string | undefined {
    const proofs = [...this.#changes]
      .filter(([entry]) => entry.description === description)
      .map(([entry, changes]) => {
        const name = `log entry ${entry.index} of term ${entry.term} (${description})`
        const by = this.#replacements.get(entry)
        if (by !== undefined) return `${by.node} committed an entry of term ${by.term} in place of ${name}`
        const gains = changes.filter(({ how }) => how === 'appended').length
        // Say when the entry was gone, because a node that had not synced its removal may have it again after a crash.
        const time = `${((changes.at(-1)?.timeNs ?? 0) / 1e9).toFixed(3)} s`
        return gains > 0 && 2 * gains === changes.length ? `at ${time} no node had ${name} any more` : undefined
      })
    return proofs.includes(undefined) ? undefined : proofs.at(-1)
  }

  finish(): readonly TrackedEntry[] {
    return [...this.#changes].map(([{ term, index, description }, changes]) => ({
      term,
      index,
      what: description,
      changes,
    }))
  }
}
