/**
 * Finds the largest set of nodes that have served one kind of request at the same time. The start of a run does not show how many nodes should serve,
 * because a node that joins late refuses requests at first.
 */

/**
 * Successes are counted in blocks. Nodes serve side by side if each of them has successes and no failure in `inRow` consecutive blocks. A change of
 * the leader cannot look like that, because the old and the new leader share at most two blocks.
 */
const BLOCKS = { inRow: 3, successes: 10 }

export class SideBySide {
  most: readonly string[] = []
  /** For each node, the number of finished blocks in a row in which it has served. */
  #rows = new Map<string, number>()
  readonly #served = new Set<string>()
  readonly #failed = new Set<string>()
  #successes = 0

  /** After a fault, two serving nodes may be a deposed leader and its successor. So from then on, only a set of at least three nodes counts. */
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
