/**
 * A depth-first search over configurations (layer, mask, state), see timeline.ts and visited.ts. A configuration stands
 * just before the return that ends its layer, with that operation not yet linearized. The search is complete, because
 * every legal order can be rearranged to obey these pruning rules:
 *
 * - Just in time (Lowe 2017): once the returning operation is linearized, the search moves on to the next return. An
 *   operation that is not needed for a return can be postponed past it, as long as it has not returned itself.
 * - Read-only closure: a read-only operation that is legal now and leaves the state unchanged is linearized at once and
 *   for good. If a legal order exists from here, moving that operation to its front gives another.
 * - Forced: if only the operation that returns next is left, it is linearized, and the configuration is not stored.
 * - Crashed operations are tried last and are never forced. One that changes nothing is skipped. Among those of the
 *   same kind the first unused one stands for all, since they are indistinguishable from its layer on.
 * - Twins: among live completed operations of the same kind, the one that returns first stands for all. An order that
 *   takes another one now and this one later stays legal if the two swap places, as the other is still live then.
 * - Enabling: if the operation that returns next is illegal and no live operation can make it legal, nothing is tried.
 * - Idle: if a crashed operation was just linearized, and the next step would reach the same state without it, that
 *   step is left to the previous configuration, which tries it too. Otherwise the search would visit larger sets of
 *   crashed operations before the smaller sets that dominate them, and dominance would come too late.
 *
 * The search is resumable: `run` stops at a step limit and later continues from there. The deepest layer reached
 * belongs to the return that ends the shortest illegal prefix, since every prefix of a linearizable history is
 * linearizable.
 */
import { Deepest } from './deepest.ts'
import { Enabling } from './enabling.ts'
import { Live } from './live.ts'
import { LookAhead } from './look-ahead.ts'
import type { Memory } from './memory.ts'
import { EXHAUSTED, Successors } from './successors.ts'
import { CRASHED, READ_ONLY, type Timeline } from './timeline.ts'
import { NO_STATE, type Transitions } from './transitions.ts'
import { FULL, SEEN, Visited } from './visited.ts'

/**
 * The cache of the model's transitions, without its table of actual states. The search refers to states only by integer
 * ids.
 */
type Steps = Omit<Transitions<unknown, unknown, unknown>, 'states'>

export type SearchStatus = 'linearizable' | 'violation' | 'steps' | 'bytes'

/**
 * Each search node has a cursor that says which operation to try next. This value is past all of them, and makes the
 * search backtrack from the node.
 */
const NONE_LEFT = 0x7fffffff

/**
 * At most this many operations that are the only possible next step are linearized in a row, before the step limit is
 * checked again.
 */
const FORCED_MAX = 32

/** The initial capacity of the search stack. It doubles whenever it is full. */
const DEPTH = 32

export class Search {
  readonly #timeline: Timeline
  readonly #transitions: Steps
  readonly #layers: number
  readonly #memory: Memory
  #bytesMax = 0
  readonly #live: Live
  readonly #visited: Visited
  readonly #mask: Int32Array
  readonly #successors: Successors
  readonly #lookAhead: LookAhead | undefined
  readonly #enabling: Enabling | undefined
  #state: number
  /**
   * The search stack: the configurations from the first to the current one, and for each a cursor to its next
   * successor.
   */
  #path: Int32Array
  #cursors: Int32Array
  #depth = 0
  #status: SearchStatus = 'steps'
  #begun = false
  readonly #deepest = new Deepest()
  /** While the final order is being reconstructed, this list collects the linearized operations. */
  #told: number[] | undefined
  steps = 0
  /**
   * This is true if the search abandoned a branch because `Model.viable` said that a later read could not become legal.
   * The search may then have stopped short of the end of the longest legal prefix.
   */
  hasPruned = false

  /** `layers` limits the search to the prefix with that many returns. The default is the whole history. */
  constructor(timeline: Timeline, transitions: Steps, memory: Memory, layers = timeline.returns.length) {
    this.#timeline = timeline
    this.#layers = layers
    this.#memory = memory
    this.#transitions = transitions
    this.#live = new Live(timeline, memory)
    this.#mask = memory.ints(timeline.words)
    this.#lookAhead = transitions.looksAhead ? new LookAhead(timeline, transitions, this.#live, this.#mask) : undefined
    this.#enabling = transitions.saysWhatEnables
      ? new Enabling(timeline, transitions, this.#live, this.#mask, memory)
      : undefined
    this.#successors = new Successors(timeline, this.#live, this.#mask, this.#enabling)
    this.#state = transitions.initial
    this.#visited = new Visited(timeline.words, memory)
    this.#path = memory.ints(DEPTH)
    this.#cursors = memory.ints(DEPTH)
  }

  get bytes(): number {
    return this.#bytesBeside() + this.#visited.bytes
  }

  #bytesBeside(): number {
    const { returns, source } = this.#timeline
    const columns = 4 * (2 * returns.length + 5 * source.length + 2 * this.#path.length)
    return columns + this.#live.bytes + this.#transitions.bytes
  }

  /**
   * Continues the search until it has an answer or has taken `stepsMax` steps in total. It may exceed that limit by the
   * cost of one successor. Returns 'bytes' once it would hold more than `bytesMax`.
   */
  run(stepsMax: number, bytesMax: number): SearchStatus {
    this.#bytesMax = bytesMax
    this.#visited.bytesMax = bytesMax - this.#bytesBeside()
    if (this.#status === 'steps' && !this.#begun) this.#begin()
    while (this.#status === 'steps') {
      if (this.#depth === 0) this.#status = 'violation'
      else if (!this.#tryNext(stepsMax)) break
    }
    return this.#status
  }

  #begin(): void {
    this.#begun = true
    this.#live.forward()
    if (this.#layers === 0) this.#status = 'linearizable'
    else if (this.bytes > this.#bytesMax) this.#status = 'bytes'
    else this.#enter(-1, -1, true)
  }

  /**
   * Tries one successor of the current configuration, or backtracks if none is left. Returns false if the steps have
   * run out.
   */
  #tryNext(stepsMax: number): boolean {
    const top = this.#depth - 1
    const node = this.#path[top] as number
    const cursor = this.#successors.after(this.#cursors[top] as number)
    if (cursor === EXHAUSTED) {
      this.#depth = top
      if (top > 0) this.#restore(this.#path[top - 1] as number)
      return true
    }
    if (this.steps >= stepsMax) return false
    this.#cursors[top] = cursor
    const operation = this.#successors.operationAt(cursor)
    if (this.#successors.isStoodFor(operation)) return true
    const { kind, flags, slot } = this.#timeline
    const itsKind = kind[operation] as number
    const isCrashed = ((flags[operation] as number) & CRASHED) !== 0
    const next = this.#step(this.#state, itsKind)
    if (next === NO_STATE) {
      const isNextToReturn = cursor === this.#live.layer
      if (isNextToReturn && this.#enabling?.isEnabled(itsKind) === false) this.#cursors[top] = NONE_LEFT
      return true
    }
    if (isCrashed && next === this.#state) return true
    const idle = this.#visited.idleOf(node)
    if (idle !== NO_STATE && this.#step(idle, itsKind) === next) return true
    const isMoved = next !== this.#state
    this.#put(slot[operation] as number)
    this.#state = next
    if (!this.#enter(node, operation, isMoved)) this.#restore(node)
    return true
  }

  #step(state: number, kind: number): number {
    this.steps++
    return this.#transitions.step(state, kind)
  }

  #put(slot: number): void {
    this.#mask[slot >>> 5] = (this.#mask[slot >>> 5] as number) | (1 << (slot & 31))
  }

  #restore(node: number): void {
    this.#live.goTo(this.#visited.layerOf(node))
    this.#visited.copyMask(node, this.#mask)
    this.#state = this.#visited.stateOf(node)
  }

  /**
   * Records the search node that linearizing `operation` led to, and pushes it on the stack. `isMoved` says whether
   * that step changed the state. Returns false if the node was seen before or is a dead end.
   */
  #enter(parent: number, operation: number, isMoved: boolean): boolean {
    const isOpen = this.#close(isMoved)
    const layer = this.#live.layer
    const node = this.#note(parent, operation, this.#idleState(parent, operation))
    if (node === SEEN) return false
    if (node === FULL || this.bytes > this.#bytesMax) this.#status = 'bytes'
    else {
      this.#deepest.note(node, layer, this.#mask)
      if (!isOpen) return false
      if (this.#lookAhead?.isViable(this.#state, this.#layers) === false) {
        this.hasPruned = true
        return false
      }
      this.#push(node)
      if (layer === this.#layers) this.#status = 'linearizable'
    }
    return true
  }

  #note(parent: number, operation: number, idle: number): number {
    const { layer, crashed } = this.#live
    return this.#visited.visit(layer, this.#state, this.#mask, crashed, parent, operation, idle)
  }

  /**
   * If `operation` crashed, and linearizing it allowed no other operation to be linearized and no return to be passed,
   * this returns the state before it. Otherwise it returns NO_STATE. The search then skips any next step that gives the
   * same result from that earlier state.
   */
  #idleState(parent: number, operation: number): number {
    if (operation < 0 || ((this.#timeline.flags[operation] as number) & CRASHED) === 0) return NO_STATE
    if (this.#visited.layerOf(parent) !== this.#live.layer) return NO_STATE
    const slot = this.#timeline.slot[operation] as number
    return this.#visited.isMaskWith(parent, slot, this.#mask) ? this.#visited.stateOf(parent) : NO_STATE
  }

  /**
   * Applies the rules that need no choice. It linearizes read-only operations that fit, moves past returns that are
   * already linearized, and linearizes the returning operation if no other is left. Returns false if that operation is
   * illegal, which is a dead end. If `isMoved` is false, the state is unchanged, so reads that did not fit before are
   * not tried again.
   */
  #close(isMoved = true): boolean {
    if (isMoved) this.#takeIdle()
    for (let forced = 0; this.#advance() && forced < FORCED_MAX && this.#isOneLeft(); forced++) {
      const operation = this.#timeline.returns[this.#live.layer] as number
      const next = this.#step(this.#state, this.#timeline.kind[operation] as number)
      if (next === NO_STATE) return false
      this.#put(this.#timeline.slot[operation] as number)
      this.#tell(operation)
      if (next === this.#state) continue
      this.#state = next
      this.#takeIdle()
    }
    return true
  }

  #takeIdle(): void {
    const { readOnly } = this.#live
    for (let word = 0; word < readOnly.length; word++) {
      let left = (readOnly[word] as number) & ~(this.#mask[word] as number)
      for (; left !== 0; left &= left - 1) this.#takeIfIdle(32 * word + 31 - Math.clz32(left & -left))
    }
  }

  /** Moves the search past all returns whose operations are already linearized. Returns false if no return is left. */
  #advance(): boolean {
    const { returns, slot, calls, flags } = this.#timeline
    while (this.#live.layer < this.#layers) {
      const returning = slot[returns[this.#live.layer] as number] as number
      const bit = 1 << (returning & 31)
      const word = returning >>> 5
      if (((this.#mask[word] as number) & bit) === 0) return true
      this.#mask[word] = (this.#mask[word] as number) & ~bit
      this.#live.forward()
      // Try to linearize the newly called reads. The state is unchanged, so older reads are still illegal. After the
      // last return there are no calls.
      const { layer } = this.#live
      for (let operation = calls[layer] as number; operation < (calls[layer + 1] ?? 0); operation++) {
        if (((flags[operation] as number) & READ_ONLY) !== 0) this.#takeIfIdle(slot[operation] as number)
      }
    }
    return false
  }

  /** Returns true if only one open operation is not yet linearized. That must be the one that returns next. */
  #isOneLeft(): boolean {
    const { all } = this.#live
    let found = 0
    for (let word = 0; word < all.length; word++) {
      const left = (all[word] as number) & ~(this.#mask[word] as number)
      if ((left & (left - 1)) !== 0 || (left !== 0 && found !== 0)) return false
      found |= left
    }
    return true
  }

  #takeIfIdle(slot: number): void {
    const operation = this.#live.at[slot] as number
    if (this.#step(this.#state, this.#timeline.kind[operation] as number) !== this.#state) return
    this.#put(slot)
    this.#tell(operation)
  }

  #push(node: number): void {
    if (this.#depth === this.#path.length) {
      this.#path = this.#doubled(this.#path)
      this.#cursors = this.#doubled(this.#cursors)
    }
    this.#path[this.#depth] = node
    this.#cursors[this.#depth++] = this.#successors.begin
  }

  #doubled(array: Int32Array): Int32Array {
    const grown = this.#memory.ints(2 * array.length)
    grown.set(array)
    return grown
  }

  /**
   * The greatest number of returns that the search got past. After a violation without look-ahead, the next return ends
   * the shortest illegal prefix.
   */
  get deepestLayer(): number {
    return this.#deepest.layer
  }

  get deepestState(): number {
    return this.#visited.stateOf(this.#deepest.node)
  }

  /**
   * Appends to `order` the longest legal order that the search found, as indices into the given operations. After
   * 'linearizable' it covers the whole history. The search cannot continue afterwards.
   */
  tellOrder(order: number[]): void {
    const nodes = this.#wayToDeepest()
    this.#told = order
    this.#mask.fill(0)
    this.#state = this.#transitions.initial
    this.#live.reset()
    this.#live.forward()
    this.#close()
    for (let i = nodes.length - 2; i >= 0; i--) {
      const operation = this.#visited.operationOf(nodes[i] as number)
      this.#tell(operation)
      this.#put(this.#timeline.slot[operation] as number)
      this.#state = this.#transitions.step(this.#state, this.#timeline.kind[operation] as number)
      this.#close()
    }
  }

  /** Returns the search nodes on the path from the one that got furthest back to the root. */
  #wayToDeepest(): Int32Array {
    let length = 0
    for (let node = this.#deepest.node; node >= 0; node = this.#visited.parentOf(node)) length++
    const nodes = new Int32Array(length)
    length = 0
    for (let node = this.#deepest.node; node >= 0; node = this.#visited.parentOf(node)) nodes[length++] = node
    return nodes
  }

  #tell(operation: number): void {
    this.#told?.push(this.#timeline.source[operation] as number)
  }
}
