/**
 * Decides linearizability of a stack in which every value is pushed at most once, and a pop may answer "empty". It
 * peels values off from the outside in (peel-stack.ts), in O(n log n). The method follows Lee & Mathur, "Efficient
 * decrease-and-conquer linearizability monitoring" (2024), and Abdulla et al., "Efficient linearizability monitoring"
 * (PLDI 2025). The bad patterns of stacks are from Bouajjani, Emmi, Enea & Hamza, "On reducing linearizability to state
 * reachability" (ICALP 2015).
 *
 * A violation is reported as the fewest values that keep the stack from being empty for a period, none of which can
 * have been below the others throughout. With two values, that is the pattern "popped from below another". A legal
 * history stays legal when it is restricted to some values with both their operations, so these values contradict each
 * other whatever else happened.
 *
 * A crashed pop of known answer may take effect arbitrarily late, or after all others, which means never. If it matters
 * which values the pops of unknown answer took, counting may find a violation, or guessing a legal order. The decider
 * declines if neither does, and if a value is pushed twice and counting finds no violation.
 */
import type { Decision } from '../decision.ts'
import { GapLists } from './gap-lists.ts'
import { guessTakes } from './guessed-takes.ts'
import { countedValuesOf, miscounted } from './held-counts.ts'
import type { HeldOperations, HeldValues } from './held-values.ts'
import { columnsOf, isPlainValue } from './history.ts'
import { nearestFree, type Peeled, peelStack } from './peel-stack.ts'
import { type Ranks, ranksOf } from './ranks.ts'
import { type Cells, cellsOf } from './stack-cells.ts'
import { StackProofs } from './stack-proofs.ts'
import { type StackWindows, stackWindowsOf } from './stack-windows.ts'

const OBJECT = { put: 'push', isValue: (value: unknown) => value !== null && isPlainValue(value) }

export function decideStack(operations: HeldOperations): Decision {
  const columns = columnsOf(operations)
  const values = countedValuesOf(operations, columns, OBJECT)
  if ('type' in values) return values
  const ranks = ranksOf(columns)
  const decision = decideWith(operations, values, ranks, ranks.events)
  const [unknown] = values.unknown
  if (decision.type === 'linearizable' || unknown === undefined) return decision
  const still = decideWith(operations, values, ranks, ranks.call[unknown] as number)
  if (still.type === 'violation') return still
  const found =
    miscounted(operations, columns, OBJECT) ??
    guessTakes(values, ranks, (guessed) => decideWith(operations, guessed, ranks, ranks.events))
  return found ?? { type: 'declined', reason: 'a pop of unknown answer, and values that it may have taken' }
}

/**
 * Decides linearizability of the stack's history, assuming that values that nobody popped may disappear from the event
 * number `goneAt` on, as if crashed pops had removed them. A legal result includes an order only if `goneAt` is after
 * all events, so that nothing disappears.
 */
function decideWith(operations: HeldOperations, values: HeldValues, ranks: Ranks, goneAt: number): Decision {
  const windows = stackWindowsOf(values, ranks, goneAt)
  const cells = cellsOf(windows, ranks.events + 1)
  const proofs = new StackProofs(operations, values, ranks, windows)
  const emptyAt = momentsOfEmptiness(values.empties, ranks, cells)
  const never = emptyAt.indexOf(NEVER)
  if (never >= 0) return proofs.ofEmpty(values.empties[never] as number)
  const peeled = peelStack(windows, cells)
  if (peeled.order.length < windows.values.length) return proofs.ofUnpeeled(peeled)
  if (goneAt < ranks.events) return { type: 'linearizable', order: [] }
  const lists = new GapLists(ranks.events + 1, operations.length)
  putAll(lists, values, windows, cells, peeled, emptyAt)
  return { type: 'linearizable', order: lists.order() }
}

/**
 * This replaces the time at which a pop found the stack empty, if the stack cannot have been empty at any time during
 * that pop.
 */
const NEVER = -1

/**
 * Returns for each "empty" answer a time (a gap between events) at which nothing is definitely on the stack, or NEVER.
 */
function momentsOfEmptiness(
  empties: readonly number[],
  { call, end }: Ranks,
  { of, first, counts }: Cells,
): Int32Array {
  const next = nextZeros(counts)
  const moments = new Int32Array(empties.length)
  for (let place = 0; place < moments.length; place++) {
    const from = call[empties[place] as number] as number
    const moment = Math.max(from, first[next[of[from] as number] as number] as number)
    moments[place] = moment < (end[empties[place] as number] as number) ? moment : NEVER
  }
  return moments
}

/**
 * Assigns each operation to the gap between two events in which it takes effect. Within one gap come first pops (top
 * first), then "empty" answers, then values that are pushed and popped at once, then pushes (bottom first).
 */
function putAll(
  lists: GapLists,
  { put, take, empties }: HeldValues,
  windows: StackWindows,
  cells: Cells,
  peeled: Peeled,
  emptyAt: Int32Array,
): void {
  const { values, through, throughAt } = windows
  const { first, of } = cells
  const events = of.length - 1
  const { before, behind } = nearestFree(windows, cells, peeled)
  for (let i = peeled.order.length - 1; i >= 0; i--) {
    const place = peeled.order[i] as number
    const gap = (first[(before[place] as number) + 1] as number) - 1
    lists.putFirst(gap, put[values[place] as number] as number)
  }
  for (let i = 0; i < through.length; i++) {
    lists.putFirst(throughAt[i] as number, take[through[i] as number] as number)
    lists.putFirst(throughAt[i] as number, put[through[i] as number] as number)
  }
  for (let i = 0; i < empties.length; i++) lists.putFirst(emptyAt[i] as number, empties[i] as number)
  for (let i = 0; i < peeled.order.length; i++) {
    const place = peeled.order[i] as number
    const pop = take[values[place] as number] as number
    const gap = first[behind[place] as number] as number
    if (pop >= 0 && gap < events) lists.putFirst(gap, pop)
  }
}

/**
 * Returns for each cell (span of time) the first cell at or after it in which nothing is definitely on the stack, or
 * the number of cells if there is none.
 */
function nextZeros(counts: Int32Array): Int32Array {
  const next = new Int32Array(counts.length)
  let zero = counts.length
  for (let cell = counts.length - 1; cell >= 0; cell--) {
    if (counts[cell] === 0) zero = cell
    next[cell] = zero
  }
  return next
}
