/**
 * Finds one order for transactions on several registers, where each value is written once. The writer of each value
 * read is therefore known, and no other write to the register may come in between: another writer comes either before
 * that writer or after all its readers. Choices that real time or other choices force are settled at once. Then one
 * open choice is made, and undone if it fails.
 * This is a polygraph (C. Papadimitriou, "The serializability of concurrent database updates", J. ACM 1979), solved as
 * in C. Tan et al., "Cobra", OSDI 2020. The worst case is exponential, so the search gives up after a fixed amount of
 * work.
 */
import { Reachability } from './reachability.ts'

/**
 * One value of a register, with its writer (-1 for the initial value), its readers, and the register's other writers,
 * called rivals.
 */
export type Written = {
  readonly writer: number
  readonly readers: readonly number[]
  readonly rivals: readonly number[]
}

/** The search for a serial order gives up after examining this many ordering constraints in total. */
const WORK_MAX = 20_000_000

/** The call and return times of one of the items that are to be ordered. */
export type Interval = { readonly call: number; readonly end: number }

/** Returns an order of the items, or 'none' if no order exists, or undefined if the search gave up. */
export function serialize(
  items: readonly Interval[],
  values: readonly Written[],
): readonly number[] | 'none' | undefined {
  const known = new Reachability(items.length)
  for (const [before, { end }] of items.entries())
    for (const [after, { call }] of items.entries()) if (end < call) known.note(before, after)
  for (const { writer, readers } of values)
    for (const reader of readers) if (writer >= 0 && !known.add(writer, reader)) return 'none'
  const search = new Choices(values)
  const found = search.settle(known)
  return search.isTired ? undefined : (found?.order() ?? 'none')
}

class Choices {
  readonly #values: readonly Written[]
  #work = 0

  constructor(values: readonly Written[]) {
    this.#values = values
  }

  get isTired(): boolean {
    return this.#work > WORK_MAX
  }

  /**
   * Decides by backtracking, for each value, whether each other writer of its register comes before its writer or after
   * its readers. Returns the resulting precedences, or undefined if that is impossible or the search gave up.
   */
  settle(known: Reachability): Reachability | undefined {
    const open = this.#propagate(known)
    if (open === 'none' || this.isTired) return undefined
    if (open === 'settled') return known
    const [value, rival] = open
    for (const choose of [putBefore, putBehind]) {
      const guess = known.copy()
      const found = choose(guess, value, rival) ? this.settle(guess) : undefined
      if (found !== undefined || this.isTired) return found
    }
    return undefined
  }

  /**
   * Adds the precedences between writers and readers that the known ones force. Returns 'none' on a contradiction,
   * 'settled' if nothing is left to choose, and otherwise a value and another writer whose order is still open.
   */
  #propagate(known: Reachability): 'none' | 'settled' | readonly [Written, number] {
    for (;;) {
      let open: readonly [Written, number] | undefined
      let isChanged = false
      for (const value of this.#values) {
        const { writer, readers, rivals } = value
        this.#work += rivals.length * (readers.length + 1)
        if (this.isTired) return 'none'
        for (const rival of rivals) {
          const others = readers.filter((reader) => reader !== rival)
          const isBefore = writer >= 0 && known.has(rival, writer)
          if (others.length === 0 || isBefore || others.every((reader) => known.has(reader, rival))) continue
          const mustBeBehind = writer < 0 || readers.includes(rival) || known.has(writer, rival)
          const mustBeBefore = others.some((reader) => known.has(rival, reader))
          if (!mustBeBehind && !mustBeBefore) {
            open ??= [value, rival]
            continue
          }
          if (!(mustBeBehind ? putBehind : putBefore)(known, value, rival)) return 'none'
          isChanged = true
        }
      }
      if (!isChanged) return open ?? 'settled'
    }
  }
}

function putBefore(known: Reachability, { writer }: Written, rival: number): boolean {
  return writer >= 0 && known.add(rival, writer)
}

function putBehind(known: Reachability, { readers }: Written, rival: number): boolean {
  return readers.every((reader) => reader === rival || known.add(reader, rival))
}
