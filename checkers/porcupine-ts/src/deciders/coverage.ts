/**
 * Divides time into numbered cells, and counts how many intervals cover each cell while intervals are removed one by
 * one. A cell whose count drops to 0 is reported once. It is a segment tree with lazy sums and minimum counts.
 */

/**
 * This value is above any real count of intervals, and marks a cell (span of time) that has already been reported as
 * covered by none.
 */
const TOLD = 1 << 29

export class Coverage {
  readonly #leaves: number
  /**
   * For each node of the segment tree, the least number of intervals that cover any time cell below it. That includes
   * the lazy addition stored at the node, but not those of its ancestors.
   */
  readonly #least: Int32Array
  readonly #added: Int32Array

  /**
   * Builds the segment tree in O(cells). `counts` gives the number of intervals that cover each cell (span of time).
   */
  constructor(counts: Int32Array) {
    this.#leaves = 2 ** Math.ceil(Math.log2(Math.max(1, counts.length)))
    this.#least = new Int32Array(2 * this.#leaves).fill(TOLD)
    this.#added = new Int32Array(this.#leaves)
    this.#least.set(counts, this.#leaves)
    for (let node = this.#leaves - 1; node > 0; node--)
      this.#least[node] = Math.min(this.#least[2 * node] as number, this.#least[2 * node + 1] as number)
  }

  /**
   * Removes one interval, by subtracting 1 from the count of every cell (span of time) from `from` to `to`, inclusive.
   * The cost is O(log cells).
   */
  remove(from: number, to: number): void {
    this.#add(1, 0, this.#leaves - 1, from, to, -1)
  }

  /**
   * Appends to `cells` the spans of time that no interval covers any more and that were not reported before, in
   * ascending order. Each costs O(log cells).
   */
  tellFree(cells: number[]): void {
    if (this.#least[1] === 0) this.#tell(1, 0, cells)
  }

  #add(node: number, low: number, high: number, from: number, to: number, by: number): void {
    if (from <= low && high <= to) {
      this.#least[node] = (this.#least[node] as number) + by
      if (node < this.#leaves) this.#added[node] = (this.#added[node] as number) + by
      return
    }
    const middle = (low + high) >>> 1
    if (from <= middle) this.#add(2 * node, low, middle, from, to, by)
    if (to > middle) this.#add(2 * node + 1, middle + 1, high, from, to, by)
    this.#refresh(node)
  }

  /**
   * Appends to `cells` the time cells below this node of the segment tree that no interval covers, and marks them as
   * reported. `above` is the sum of the lazy additions stored at the node's ancestors.
   */
  #tell(node: number, above: number, cells: number[]): void {
    if ((this.#least[node] as number) + above !== 0) return
    if (node >= this.#leaves) {
      cells.push(node - this.#leaves)
      this.#least[node] = TOLD
      return
    }
    const inside = above + (this.#added[node] as number)
    this.#tell(2 * node, inside, cells)
    this.#tell(2 * node + 1, inside, cells)
    this.#refresh(node)
  }

  #refresh(node: number): void {
    const least = Math.min(this.#least[2 * node] as number, this.#least[2 * node + 1] as number)
    this.#least[node] = least + (this.#added[node] as number)
  }
}
