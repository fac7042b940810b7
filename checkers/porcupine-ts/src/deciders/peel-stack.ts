/**
 * Peels the values off a stack's history from the outside in. In a cell (a span of time) in which nothing is definitely
 * on the stack, the stack may be assumed empty: whatever is on it then can be popped just before or pushed just after.
 * So each run of consecutive cells in which something is definitely on the stack is a separate problem, with an empty
 * stack before and after.
 * Within a run the stack is never empty, so one value lies at the bottom throughout. It must be possible to push that
 * value in the cell before the run and to pop it in the cell after. **Any value for which that is possible may be
 * chosen**: stretched that far it encloses all others, and does not affect their order. Without it fewer cells are
 * covered, and the step repeats. If values remain and none can be chosen, there is no legal order.
 */
import { Coverage } from './coverage.ts'
import { FreeGaps } from './free-gaps.ts'
import type { Cells } from './stack-cells.ts'
import type { StackWindows } from './stack-windows.ts'
import { Windows } from './windows.ts'

export type Peeled = {
  /**
   * The indexes of the values in the order in which the algorithm eliminated them. A value comes before those that lay
   * above it on the stack.
   */
  readonly order: readonly number[]
  /**
   * The algorithm eliminates values from the bottom of the stack up. `freed` lists the cells (spans of time) in which
   * no remaining value is definitely on the stack, in the order in which they became so. `freedBefore[i]` is the length
   * of that list when the value `order[i]` was eliminated.
   */
  readonly freed: readonly number[]
  readonly freedBefore: readonly number[]
}

/**
 * Repeatedly eliminates a value that can lie at the bottom of the stack, in O(n log n). The history is legal iff all
 * values end up in `order`.
 */
export function peelStack(windows: StackWindows, cells: Cells): Peeled {
  const { values, call, on, off, end } = windows
  const size = values.length
  const coverage = new Coverage(cells.counts)
  const cell = (gap: number) => cells.of[gap] as number
  // Each value has two time ranges, one in which it can be pushed and one in which it can be popped. Those of the
  // pushes fill the first half of `from` and `to`, and those of the pops the second half.
  const from = new Int32Array(2 * size)
  const to = new Int32Array(2 * size)
  for (let place = 0; place < size; place++) {
    from[place] = cell(call[place] as number)
    to[place] = cell(on[place] as number) - 1
    from[size + place] = cell(off[place] as number)
    to[size + place] = cell((end[place] as number) - 1)
  }
  const open = new Windows(from, to, cells.count)
  const reached = new Uint8Array(size)
  const order: number[] = []
  const freed: number[] = []
  const freedBefore: number[] = []
  const found: number[] = []
  coverage.tellFree(freed)
  for (let next = 0; next < freed.length; next++) {
    found.length = 0
    open.take(freed[next] as number, found)
    for (let i = 0; i < found.length; i++) {
      const window = found[i] as number
      const place = window < size ? window : window - size
      reached[place] = (reached[place] as number) + 1
      if (reached[place] !== 2) continue
      freedBefore.push(freed.length)
      order.push(place)
      coverage.remove(cell(on[place] as number), cell(off[place] as number) - 1)
      coverage.tellFree(freed)
    }
  }
  return { order, freed, freedBefore }
}

/**
 * Chooses when each value is pushed and popped in the legal order. These are the nearest cells (spans of time) before
 * and after its definite stay on the stack in which only values that lie below it are definitely there. It finds them
 * by replaying the steps of `peelStack` backwards.
 */
export function nearestFree({ values, on, off }: StackWindows, cells: Cells, { order, freed, freedBefore }: Peeled) {
  const before = new Int32Array(values.length)
  const behind = new Int32Array(values.length)
  const forward = new FreeGaps(cells.count)
  const backward = new FreeGaps(cells.count)
  const mirrored = (cell: number) => cells.count - 1 - cell
  let count = freed.length
  for (let i = order.length - 1; i >= 0; i--) {
    const place = order[i] as number
    for (; count > (freedBefore[i] as number); count--) {
      const cell = freed[count - 1] as number
      forward.cover(cell, cell)
      backward.cover(mirrored(cell), mirrored(cell))
    }
    before[place] = mirrored(backward.next(mirrored((cells.of[on[place] as number] as number) - 1)))
    behind[place] = forward.next(cells.of[off[place] as number] as number)
  }
  return { before, behind }
}
