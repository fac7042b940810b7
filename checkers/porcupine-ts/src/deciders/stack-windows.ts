/**
 * Holds the time ranges in which each value of a stack is pushed, present and popped, measured in gaps between events.
 * A value is *definitely on* the stack from the return of its push to the call of its pop. A value that is never
 * definitely on can be pushed and popped at one moment, which affects no other value, so it is set aside (`through`). A
 * value that nobody popped counts as popped after the last gap.
 */
import { type HeldValues, LEFT_OUT } from './held-values.ts'
import type { Ranks } from './ranks.ts'

export type StackWindows = {
  /**
   * The numbers of the values that are definitely on the stack for some time. The next four arrays use the same
   * indexes.
   */
  readonly values: Int32Array
  /**
   * Each value is pushed at a time from `call` to `on` - 1, is definitely on the stack from `on` to `off` - 1, and is
   * popped from `off` to `end` - 1. Times are indexes of gaps between events.
   */
  readonly call: Int32Array
  readonly on: Int32Array
  readonly off: Int32Array
  readonly end: Int32Array
  /**
   * The values that can be pushed and popped at one moment, and for each the gap between events in which that happens.
   */
  readonly through: Int32Array
  readonly throughAt: Int32Array
}

/**
 * Computes when each value is pushed, definitely on the stack and popped, in O(values). From the event `goneAt` on,
 * values that nobody definitely popped may be popped. The time after all events has the number `events`.
 */
export function stackWindowsOf({ put, take }: HeldValues, { call, end, events }: Ranks, goneAt: number): StackWindows {
  const size = put.length
  const windows = {
    values: new Int32Array(size),
    call: new Int32Array(size),
    on: new Int32Array(size),
    off: new Int32Array(size),
    end: new Int32Array(size),
  }
  const through = new Int32Array(size)
  const throughAt = new Int32Array(size)
  let held = 0
  let passing = 0
  for (let value = 0; value < size; value++) {
    const push = put[value] as number
    const pop = take[value] as number
    if (pop === LEFT_OUT) continue
    const from = call[push] as number
    const on = end[push] as number
    const isSure = pop >= 0 && (end[pop] as number) < events
    const called = pop < 0 ? events : Math.max(call[pop] as number, from)
    const off = isSure ? called : Math.min(called, Math.max(goneAt, from))
    if (on > off) {
      through[passing] = value
      throughAt[passing++] = off
      continue
    }
    const place = held++
    windows.values[place] = value
    windows.call[place] = from
    windows.on[place] = on
    windows.off[place] = off
    windows.end[place] = isSure ? (end[pop] as number) : events + 1
  }
  return {
    ...windows,
    values: windows.values.subarray(0, held),
    through: through.subarray(0, passing),
    throughAt: throughAt.subarray(0, passing),
  }
}
