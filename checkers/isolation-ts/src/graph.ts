/**
 * A directed graph in typed arrays, built for millions of edges. Each long loop has its own function, because V8
 * compiles a function during its first long loop, and discards that code at the next statement that has not run yet
 * (`node --trace-deopt`).
 */
import { Arena } from './arena.ts'
import type { Meter } from './budget.ts'

/**
 * Lists packed into one array. Group `g` runs from `items[starts[g]]` up to, but not including, `items[starts[g + 1]]`.
 */
export type Groups = { readonly starts: Int32Array; readonly items: Int32Array }

/** Paths of the graph that share no node. Each node reaches the later nodes of its path. */
export type Paths = readonly (readonly number[])[]

/**
 * The incoming edges of each node as a linked list: start at `latest[node]`, then follow `earlier[edge]` until NO_EDGE.
 */
export type Links = { readonly latest: Int32Array; readonly earlier: Int32Array; readonly from: Int32Array }

export const NO_EDGE = -1

/**
 * The memory that one edge takes: its entry in the edge list, and its entries among the successors and the
 * predecessors.
 */
const EDGE_BYTES = 20

export class Graph {
  nodes: number
  edges = 0
  #from: Int32Array
  #to: Int32Array
  #earlier: Int32Array
  #latest: Int32Array
  readonly #meter: Meter
  readonly #arena: Arena

  constructor(nodes: number, meter: Meter, expectedEdges = 16, arena = new Arena()) {
    const room = Math.max(1, Math.min(expectedEdges, Math.floor(meter.bytes / EDGE_BYTES)))
    this.nodes = nodes
    this.#from = arena.ints(room)
    this.#to = arena.ints(room)
    this.#earlier = arena.ints(room)
    this.#arena = arena
    this.#latest = arena.ints(nodes).fill(NO_EDGE)
    this.#meter = meter
  }

  addNode(): number {
    if (this.nodes === this.#latest.length) this.#latest = doubled(this.#latest).fill(NO_EDGE, this.nodes)
    return this.nodes++
  }

  add(from: number, to: number): void {
    const edge = this.edges++
    if (edge === this.#from.length) this.#grow()
    this.#from[edge] = from
    this.#to[edge] = to
    this.#earlier[edge] = this.#latest[to] as number
    this.#latest[to] = edge
  }

  /** Adds an edge from each `from[i]` to `to[i]`, skipping the pairs whose `from[i]` is negative. */
  addAll(from: Int32Array, to: Int32Array): void {
    for (let at = 0; at < from.length; at++)
      if ((from[at] as number) >= 0) this.add(from[at] as number, to[at] as number)
  }

  #grow(): void {
    this.#meter.hold(2 * this.edges * EDGE_BYTES)
    this.#from = doubled(this.#from)
    this.#to = doubled(this.#to)
    this.#earlier = doubled(this.#earlier)
  }

  /** Returns a snapshot of the edges. Edges that are added later do not change it. */
  links(): Links {
    return { latest: this.#latest.slice(0, this.nodes), earlier: this.#earlier, from: this.#from }
  }

  /**
   * Returns a topological order, or a cycle. The order follows `preferred`, but puts the unplaced ancestors of a node
   * just before that node.
   */
  sorted(preferred: readonly number[] = []): Int32Array | { cycle: number[] } {
    this.#meter.spend(this.nodes + this.edges)
    const order = this.#arena.ints(this.nodes)
    const inCycle = sortInto(order, this.links(), preferred)
    return inCycle === undefined ? order : { cycle: shortestCycle(this.predecessors(), inCycle) }
  }

  successors(): Groups {
    return this.#grouped(this.#from, this.#to)
  }

  predecessors(): Groups {
    return this.#grouped(this.#to, this.#from)
  }

  /**
   * Splits the nodes of an acyclic graph into disjoint paths, and returns them longest first. It prefers the edges that
   * were added first, so that each session stays in one path. Only nodes with a 1 in `covered` are included, and the
   * ancestors of such a node must have a 1 too.
   */
  paths(covered: Uint8Array = new Uint8Array(this.nodes).fill(1)): Paths {
    const next = new Int32Array(this.nodes).fill(-1)
    const isFirst = covered.slice()
    this.#link(next, isFirst)
    const paths: number[][] = []
    for (let first = isFirst.indexOf(1); first !== -1; first = isFirst.indexOf(1, first + 1))
      paths.push(pathFrom(first, next))
    return paths.sort((a, b) => b.length - a.length)
  }

  /**
   * Links nodes into disjoint paths greedily. Every node starts as its own path, and an edge from the end of one path
   * to the start of another joins the two.
   */
  #link(next: Int32Array, isFirst: Uint8Array): void {
    for (let edge = 0; edge < this.edges; edge++) {
      const from = this.#from[edge] as number
      const to = this.#to[edge] as number
      if (next[from] !== -1 || isFirst[to] === 0) continue
      next[from] = to
      isFirst[to] = 0
    }
  }

  #grouped(groups: Int32Array, values: Int32Array): Groups {
    this.#meter.spend(this.nodes + this.edges)
    return grouped(this.nodes, groups.subarray(0, this.edges), values)
  }
}

function pathFrom(first: number, next: Int32Array): number[] {
  const path: number[] = []
  for (let node = first; node !== -1; node = next[node] as number) path.push(node)
  return path
}

/** Groups values by counting sort: `values[i]` goes into group `groups[i]`, which must be below `count`. */
export function grouped(count: number, groups: Int32Array, values: Int32Array): Groups {
  const starts = runningSums(sizesOf(groups, count + 1))
  const items = new Int32Array(groups.length)
  const result = { starts, items }
  for (let at = groups.length - 1; at >= 0; at--)
    items[--(starts[groups[at] as number] as number)] = values[at] as number
  return result
}

function sizesOf(groups: Int32Array, count: number): Int32Array {
  const sizes = new Int32Array(count)
  for (let at = 0; at < groups.length; at++) (sizes[groups[at] as number] as number)++
  return sizes
}

/** Replaces the numbers by their running sums, in place. */
export function runningSums(numbers: Int32Array): Int32Array {
  for (let at = 1; at < numbers.length; at++) (numbers[at] as number) += numbers[at - 1] as number
  return numbers
}

/**
 * Inverts a list of lists: from "group g holds item i" it builds "item i is in group g", with each item's groups in
 * ascending order. All items must be below `count`.
 */
export function inverted({ starts, items }: Groups, count: number): Groups {
  const owners = new Int32Array(starts.at(-1) as number)
  for (let owner = 0; owner < starts.length - 1; owner++) owners.fill(owner, starts[owner], starts[owner + 1])
  return grouped(count, items.subarray(0, owners.length), owners)
}

export function doubled(array: Int32Array): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(2 * array.length)
  larger.set(array)
  return larger
}

export function group({ starts, items }: Groups, of: number): Int32Array {
  return items.subarray(starts[of], starts[of + 1])
}

/** Returns an array of length `count` with a 1 for each of the given nodes and a 0 for the others. */
export function marked(nodes: ArrayLike<number>, count: number): Uint8Array {
  const marks = new Uint8Array(count)
  for (let at = 0; at < nodes.length; at++) marks[nodes[at] as number] = 1
  return marks
}

/** Returns the position of each node in the order. */
export function placesIn(order: Int32Array): Int32Array {
  const places = new Int32Array(order.length)
  for (let place = 0; place < order.length; place++) places[order[place] as number] = place
  return places
}

const OPEN = 1
const DONE = 2

/**
 * Sorts the nodes topologically by depth-first search, and destroys `latest` in doing so. If it meets a cycle, it
 * returns one of its nodes.
 */
function sortInto(
  order: Int32Array,
  { latest, earlier, from }: Links,
  preferred: readonly number[],
): number | undefined {
  const state = new Uint8Array(order.length)
  // The array `order` also holds the stack of the depth-first search: sorted nodes fill it from the front, and the
  // stack from the back. They never collide, because no node is in both.
  for (let placed = 0, top = order.length, root = 0; placed < order.length; ) {
    let next: number
    if (top === order.length) {
      next = root < preferred.length ? (preferred[root] as number) : root - preferred.length
      root++
    } else {
      const node = order[top] as number
      const edge = latest[node] as number
      if (edge === NO_EDGE) {
        state[node] = DONE
        order[placed++] = node
        top++
        continue
      }
      latest[node] = earlier[edge] as number
      next = from[edge] as number
    }
    if (state[next] === OPEN) return next
    if (state[next] === DONE) continue
    state[next] = OPEN
    order[--top] = next
  }
  return undefined
}

function shortestCycle(neighbours: Groups, start: number): number[] {
  const reachedFrom = new Map<number, number>()
  const queue = [start]
  for (let head = 0; !reachedFrom.has(start); head++) {
    for (const next of group(neighbours, queue[head] as number)) {
      if (reachedFrom.has(next)) continue
      reachedFrom.set(next, queue[head] as number)
      queue.push(next)
    }
  }
  const cycle = [start]
  for (let node = reachedFrom.get(start) as number; node !== start; node = reachedFrom.get(node) as number)
    cycle.push(node)
  return cycle
}
