/** Tracks which nodes have the log entries that the operations of the witness wrote. */

import type { EntryId } from '../core/raft/message.ts'
import type { CopyChange, TrackedEntry } from '../core/results/inside-record.ts'
import { commandAt, type NodeNow } from './node-now.ts'

type Entry = EntryId & { readonly description: string }

export class CopyTracker {
  readonly #changes = new Map<Entry, CopyChange[]>()
  readonly #describe: (command: unknown) => string

  constructor(describe: (command: unknown) => string) {
    this.#describe = describe
  }

  /** Records a change of a node's log. `hasRestarted` is true if the node has just loaded the log from its disk. */
  note(timeNs: number, { node, log }: NodeNow, hasRestarted: boolean, entries: Iterable<Entry>): void {
    for (const entry of entries) {
      const { term, index, description } = entry
      // Skip an entry that the snapshot covers, because a snapshot does not show which entries it holds.
      if (index <= log.snapshot.index) continue
      const changes = this.#changes.get(entry) ?? []
      this.#changes.set(entry, changes)
      const had = changes.findLast((change) => change.node === node)?.how === 'appended'
      const has = log.termAt(index) === term && this.#describe(commandAt(log, index)) === description
      if (has !== had) changes.push({ timeNs, node, how: has ? 'appended' : hasRestarted ? 'restarted' : 'overwrote' })
    }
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
