/**
 * Finds the cuts that dropped nothing but ordeal's own probes. The counters are read only after a heal, so no injection is delayed.
 * Cuts of the same link share its counter, which can hide an idle cut, but never makes a busy one look idle.
 */
import type { Grudge } from '../../../core/faults/fault.ts'

/** How many packets a node has dropped from each source, apart from probes. */
type Dropped = ReadonlyMap<string, number>

export class IdleCuts {
  readonly #read: (node: string) => Promise<Dropped | undefined>
  readonly #lastRead = new Map<string, Dropped>()
  readonly #cuts = new Map<
    number,
    { readonly links: Map<string, Set<string>>; before: ReadonlyMap<string, Dropped> | undefined }
  >()

  constructor(read: (node: string) => Promise<Dropped | undefined>) {
    this.#read = read
  }

  /** A fault may cut several times, as when it flaps. */
  noteCut(fault: number, grudge: Grudge): void {
    const cut = this.#cuts.get(fault) ?? { links: new Map<string, Set<string>>(), before: new Map(this.#lastRead) }
    for (const [node, sources] of Object.entries(grudge))
      if (sources.length > 0) cut.links.set(node, new Set([...(cut.links.get(node) ?? []), ...sources]))
    this.#cuts.set(fault, cut)
  }

  /** New rules count from zero, so what the cuts in force have dropped is no longer known. */
  noteNewRules(node: string): void {
    this.#lastRead.delete(node)
    for (const cut of this.#cuts.values()) cut.before = undefined
  }

  async droppedNothing(fault: number): Promise<boolean> {
    const cut = this.#cuts.get(fault)
    if (cut === undefined) return false
    const isIdleAt = async ([node, sources]: [string, Set<string>]) => {
      const now = await this.#read(node)
      if (now !== undefined) this.#lastRead.set(node, now)
      return [...sources].every((source) => now?.get(source) === (cut.before?.get(node)?.get(source) ?? 0))
    }
    const found = await Promise.all([...cut.links].map(isIdleAt))
    this.#cuts.delete(fault)
    return cut.before !== undefined && found.every(Boolean)
  }
}
