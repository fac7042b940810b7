/** A node that joins late refuses requests at first. This finds the most nodes that have served one kind of request at the same time. */

/** Nodes serve side by side if each serves, and fails nothing, in so many blocks of successes in a row. A change of the leader spans only two. */
const BLOCKS = { inRow: 3, successes: 10 }

export class SideBySide {
  most: readonly string[] = []
  /** For each node, the number of finished blocks in a row in which it has served. */
  #rows = new Map<string, number>()
  readonly #served = new Set<string>()
  readonly #failed = new Set<string>()
  #successes = 0

  /** After a fault, two nodes may be a deposed leader and its successor, so only more than two count. */
  note(node: string, isServed: boolean, isAfterFault: boolean): void {
    if (isServed) this.#served.add(node)
    else this.#failed.add(node)
    if (!isServed || ++this.#successes < BLOCKS.successes) return
    const serving = [...this.#served.difference(this.#failed)]
    this.#rows = new Map(serving.map((each) => [each, (this.#rows.get(each) ?? 0) + 1]))
    const steady = serving.filter((each) => (this.#rows.get(each) ?? 0) >= BLOCKS.inRow)
    if (steady.length > Math.max(this.most.length, isAfterFault ? 2 : 0)) this.most = steady
    this.#served.clear()
    this.#failed.clear()
    this.#successes = 0
  }
}
