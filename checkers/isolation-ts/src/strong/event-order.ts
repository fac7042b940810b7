/**
 * Maintains a topological order while the search adds and removes edges. For an edge that points backwards, either the
 * descendants of its end move behind its start, or the ancestors of its start move before its end. The two sets are
 * searched alternately, and the smaller one moves.
 */
import type { Meter } from '../budget.ts'
import { type Graph, type Groups, placesIn } from '../graph.ts'

/** The label of the graph's original edges. Edges that the search adds are labelled with their SAT literal instead. */
const FIXED = -1

type Link = { readonly to: number; readonly label: number; readonly next: Link | undefined }

export class EventOrder {
  readonly events: Int32Array
  readonly places: Int32Array
  /** This callback runs just before the topological order changes, and receives the first position that may change. */
  beforeMove: (place: number) => void = () => {}
  readonly #forward: Walk
  readonly #backward: Walk
  readonly #meter: Meter

  constructor(graph: Graph, events: Int32Array, meter: Meter) {
    this.events = events
    this.places = placesIn(events)
    this.#forward = new Walk(graph.successors(), this.places)
    this.#backward = new Walk(graph.predecessors(), this.places)
    this.#meter = meter
  }

  /**
   * Adds an edge, unless it would close a cycle. In that case it returns the labels of the added edges on that cycle.
   */
  add(from: number, to: number, label: number): number[] | undefined {
    const low = this.places[to] as number
    const high = this.places[from] as number
    if (low < high) {
      const forward = this.#forward.start(to, low, high)
      const backward = this.#backward.start(from, low, high)
      while (!forward.isDone && !backward.isDone) {
        this.#meter.spend(forward.step() + backward.step())
        if (forward.has(from)) return [label, ...forward.labelsTo(from)]
        if (backward.has(to)) return [label, ...backward.labelsTo(to)]
      }
      this.#move(low, high, forward.isDone ? (event) => forward.has(event) : (event) => !backward.has(event))
    }
    this.#forward.link(from, to, label)
    this.#backward.link(to, from, label)
    return undefined
  }

  /** Removes the edge that was added last. The order stays as it is. */
  remove(from: number, to: number): void {
    this.#forward.unlink(from)
    this.#backward.unlink(to)
  }

  #move(low: number, high: number, isLate: (event: number) => boolean): void {
    this.#meter.spend(high - low)
    this.beforeMove(low)
    const { events, places } = this
    const late: number[] = []
    let next = low
    for (let place = low; place <= high; place++) {
      const event = events[place] as number
      if (isLate(event)) late.push(event)
      else events[next++] = event
    }
    events.set(late, next)
    for (let place = low; place <= high; place++) places[events[place] as number] = place
  }
}

/**
 * A breadth-first search, forwards or backwards, that stays within a range of positions of the topological order. It
 * follows the graph's original edges before those that the SAT search added, so that a cycle involves few added edges.
 */
class Walk {
  readonly #fixed: Groups
  readonly #added: (Link | undefined)[]
  readonly #places: Int32Array
  /**
   * For each event, the number of the last graph search that reached it, the event that it was reached from, and the
   * label of that edge.
   */
  readonly #roundOf: Int32Array
  readonly #parent: Int32Array
  readonly #label: Int32Array
  readonly #queue: Int32Array
  #reached = 0
  #fixedDone = 0
  #addedDone = 0
  #round = 0
  #low = 0
  #high = 0

  constructor(fixed: Groups, places: Int32Array) {
    this.#fixed = fixed
    this.#places = places
    this.#added = new Array(places.length).fill(undefined)
    this.#roundOf = new Int32Array(places.length)
    this.#parent = new Int32Array(places.length)
    this.#label = new Int32Array(places.length)
    this.#queue = new Int32Array(places.length)
  }

  link(from: number, to: number, label: number): void {
    this.#added[from] = { to, label, next: this.#added[from] }
  }

  unlink(from: number): void {
    this.#added[from] = this.#added[from]?.next
  }

  start(event: number, low: number, high: number): this {
    this.#round++
    this.#low = low
    this.#high = high
    this.#reached = 0
    this.#fixedDone = 0
    this.#addedDone = 0
    this.#reach(event, -1, FIXED)
    return this
  }

  get isDone(): boolean {
    return this.#addedDone === this.#reached
  }

  has(event: number): boolean {
    return this.#roundOf[event] === this.#round
  }

  /**
   * Takes one node from the queue of the breadth-first search, and visits its neighbours along either the original or
   * the added edges. Returns the cost in budget steps.
   */
  step(): number {
    let cost = 1
    if (this.#fixedDone < this.#reached) {
      const { starts, items } = this.#fixed
      const event = this.#queue[this.#fixedDone++] as number
      for (let at = starts[event] as number; at < (starts[event + 1] as number); at++, cost++)
        this.#reach(items[at] as number, event, FIXED)
    } else {
      const event = this.#queue[this.#addedDone++] as number
      for (let link = this.#added[event]; link !== undefined; link = link.next, cost++)
        this.#reach(link.to, event, link.label)
    }
    return cost
  }

  labelsTo(end: number): number[] {
    const labels: number[] = []
    for (let event = end; event !== -1; event = this.#parent[event] as number)
      if (this.#label[event] !== FIXED) labels.push(this.#label[event] as number)
    return labels
  }

  #reach(event: number, parent: number, label: number): void {
    const place = this.#places[event] as number
    if (place < this.#low || place > this.#high || this.has(event)) return
    this.#roundOf[event] = this.#round
    this.#parent[event] = parent
    this.#label[event] = label
    this.#queue[this.#reached++] = event
  }
}
