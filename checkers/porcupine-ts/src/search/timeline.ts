/**
 * Cuts the timeline of one part into layers, where layer l ends with the l-th return. An operation that returned before
 * a layer is linearized in every configuration of that layer, so a configuration needs bits only for the live
 * operations. Each gets a slot at its call, which is freed after its return. The width of a mask is therefore the peak
 * number of live operations, and not the length of the history. (This is Lowe's just-in-time linearization, "Testing
 * for linearizability", CCPE 2017, with nodes of (event, mask) as in Lee & Mathur, "Fixed parameter tractable
 * linearizability monitoring", PLDI 2026.)
 *
 *     A: |----a----|               layer 0 ends with b's return: a, b live in it, in slots 0 and 1
 *     B:    |--b--|                layer 1 ends with a's return: a, c live, c in slot 1
 *     C:            |--c-~         a crashed operation keeps its slot for ever
 */
import { isInsertionSorted } from '../nearly-sorted.ts'
import type { Operation } from '../operation.ts'
import type { Kinds } from './kinds.ts'
import type { Memory } from './memory.ts'

export const CRASHED = 1
export const READ_ONLY = 2

/**
 * The operations of a part, numbered in order of call. Crashed read-only operations and those called after the last
 * return get no number.
 */
export type Timeline = {
  /**
   * The completed operations in order of return. The search divides the history at these returns into stretches called
   * layers.
   */
  readonly returns: Int32Array
  /**
   * For each layer (stretch of the history up to the next return), the first operation that is called in it. An extra
   * entry marks the end of the last layer.
   */
  readonly calls: Int32Array
  /** The number of 32-bit words in a bit mask over the operations that are open at once. */
  readonly words: number
  /**
   * The search renumbers the operations in order of call. This maps each such number to the operation's index in the
   * caller's array.
   */
  readonly source: Int32Array
  readonly kind: Int32Array
  readonly slot: Int32Array
  readonly flags: Uint8Array
  /**
   * For each operation, the previous interchangeable one (same input and output), or -1. Crashed operations are linked
   * in order of call. Completed operations that are not read-only are linked in order of return.
   */
  readonly twin: Int32Array
  /**
   * For each operation, the index of its return among all returns. For a crashed operation it is the number of returns.
   */
  readonly layer: Int32Array
}

/**
 * Builds the timeline. `order` holds the indices of the part's operations in order of call. At equal positions, calls
 * come before returns.
 */
export function timelineOf<State, Input, Output>(
  kinds: Kinds<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  order: Int32Array,
  memory: Memory,
): Timeline {
  const size = order.length
  const source = memory.ints(size)
  const kind = memory.ints(size)
  const flags = memory.bytes(size)
  const callAt = memory.doubles(size)
  const returnAt = memory.doubles(size)
  let count = 0
  for (let i = 0; i < size; i++) {
    const index = order[i] as number
    const operation = operations[index] as Operation<Input, Output>
    const itsKind = kinds.of(operation)
    const isReadOnly = kinds.readOnly[itsKind] === true
    const isCrashed = operation.return === undefined
    if (isCrashed && isReadOnly) continue
    source[count] = index
    kind[count] = itsKind
    flags[count] = (isCrashed ? CRASHED : 0) | (isReadOnly ? READ_ONLY : 0)
    callAt[count] = operation.call
    returnAt[count++] = operation.return ?? Number.POSITIVE_INFINITY
  }
  const returns = inOrderOfReturn(returnAt, flags, count, memory)
  const calls = memory.ints(returns.length + 1)
  let call = 0
  for (let layer = 0; layer < returns.length; layer++) {
    calls[layer] = call
    const end = returnAt[returns[layer] as number] as number
    while (call < count && (callAt[call] as number) <= end) call++
  }
  calls[returns.length] = call
  const layer = layersOf(returns, memory.ints(call))
  const twin = twinsOf({ returns, kind, flags }, memory.ints(kinds.count), memory.ints(call))
  const { slot, words } = slotsOf(returns, calls, memory.ints(call))
  return { returns, calls, words, source, kind, slot, flags, twin, layer }
}

/** Returns those of the operations 0 to `count` - 1 that did not crash, in order of return. */
function inOrderOfReturn(returnAt: Float64Array, flags: Uint8Array, count: number, memory: Memory): Int32Array {
  const order = memory.ints(count)
  let returned = 0
  for (let operation = 0; operation < count; operation++)
    if (((flags[operation] as number) & CRASHED) === 0) order[returned++] = operation
  const sorted = order.subarray(0, returned)
  if (isInsertionSorted(sorted, returnAt)) return sorted
  return sorted.sort((a, b) => (returnAt[a] as number) - (returnAt[b] as number) || a - b)
}

/**
 * Assigns each operation a slot, its bit in the search's masks. It gets the lowest one that no open operation holds at
 * its call.
 */
function slotsOf(returns: Int32Array, calls: Int32Array, slot: Int32Array) {
  const free: number[] = [-1]
  for (let layer = 0; layer < returns.length; layer++) {
    for (let operation = calls[layer] as number; operation < (calls[layer + 1] as number); operation++) {
      let word = 0
      while (free[word] === 0) word++
      if (word === free.length) free.push(-1)
      const lowest = (free[word] as number) & -(free[word] as number)
      free[word] = (free[word] as number) & ~lowest
      slot[operation] = 32 * word + 31 - Math.clz32(lowest)
    }
    const freed = slot[returns[layer] as number] as number
    free[freed >>> 5] = (free[freed >>> 5] as number) | (1 << (freed & 31))
  }
  return { slot, words: free.length }
}

function layersOf(returns: Int32Array, layer: Int32Array): Int32Array {
  layer.fill(returns.length)
  for (let i = 0; i < returns.length; i++) layer[returns[i] as number] = i
  return layer
}

/**
 * Fills `twin` with the previous operation that has the same input and output (kind), or -1. Completed operations that
 * are not read-only are linked in order of return, and crashed ones separately in order of call. `newest` is scratch
 * space with one entry for each kind.
 */
function twinsOf(
  { returns, kind, flags }: Pick<Timeline, 'returns' | 'kind' | 'flags'>,
  newest: Int32Array,
  twin: Int32Array,
): Int32Array {
  twin.fill(-1)
  newest.fill(-1)
  const note = (operation: number) => {
    const itsKind = kind[operation] as number
    twin[operation] = newest[itsKind] as number
    newest[itsKind] = operation
  }
  for (let i = 0; i < returns.length; i++) if (flags[returns[i] as number] === 0) note(returns[i] as number)
  if (returns.length === twin.length) return twin
  newest.fill(-1)
  for (let operation = 0; operation < twin.length; operation++)
    if (((flags[operation] as number) & CRASHED) !== 0) note(operation)
  return twin
}
