/**
 * Decides linearizability of a register with compare-and-set in which every value is written at most once. That forces
 * the order of writes that depend on one another. A block is a chain: a write, its reads, the compare-and-set that
 * replaced its value, the reads of the new value, and so on. Only real time constrains the order of blocks, so the
 * lemma of zones.ts decides, in O(n log n).
 *
 * Crashed reads are dropped. A write or compare-and-set of unknown outcome is kept, with a return at infinity, iff its
 * value was read or was replaced by a compare-and-set that is kept. A write that nobody saw can be removed from any
 * legal order. register-history.ts lists the histories that are declined.
 */
import type { Decision } from '../decision.ts'
import { RegisterChains } from './register-chains.ts'
import {
  NOBODY,
  NONE,
  type RegisterHistory,
  type RegisterOperations,
  registerHistoryOf,
  type Say,
  sayRegister,
  violation,
} from './register-history.ts'

/**
 * Decides linearizability of a register's history. `hasCas` is false for a register without compare-and-set, and `say`
 * describes an operation for a proof.
 */
export function decideRegister(
  operations: RegisterOperations,
  hasCas: boolean,
  say: Say = (index) => sayRegister(operations, index),
): Decision {
  const history = registerHistoryOf(operations, hasCas, say)
  if ('type' in history) return history
  const happened = happenedOf(history)
  if ('type' in happened) return happened
  const taker = takersOf(history, happened)
  return 'type' in taker ? taker : new RegisterChains(history, happened, taker).order()
}

/**
 * Returns for each value 1 if its write must have happened: it returned, its value was read, or a compare-and-set that
 * happened replaced its value. Returns a violation if such a compare-and-set expected a value that nobody wrote.
 */
function happenedOf(history: RegisterHistory): Uint8Array | Decision {
  const { say, columns, writer, from, reads } = history
  const happened = new Uint8Array(writer.length)
  happened[0] = 1
  for (let value = 1; value < happened.length; value++) {
    if (reads.first(value) < 0 && columns.end[writer[value] as number] === Number.POSITIVE_INFINITY) continue
    for (let each = value; each >= 0 && happened[each] === 0; each = from[each] as number) {
      happened[each] = 1
      const by = writer[each] as number
      if (from[each] === NOBODY) {
        const known = [by, ...whoSaw(history, each)]
        return violation(known, `${say(by)}, which took a value that nobody wrote`)
      }
    }
  }
  return happened
}

/**
 * Returns for each value the value that a compare-and-set replaced it with, or NONE. Two that replaced the same value
 * are a violation.
 */
function takersOf(history: RegisterHistory, happened: Uint8Array): Int32Array | Decision {
  const { say, writer, from } = history
  const taker = new Int32Array(happened.length).fill(NONE)
  for (let value = 1; value < taker.length; value++) {
    const taken = from[value] as number
    if (happened[value] === 0 || taken < 0) continue
    const rival = taker[taken] as number
    if (rival !== NONE) {
      const both = [writer[rival] as number, writer[value] as number]
      const saw = [rival, value].flatMap((each) => whoSaw(history, each))
      const names = both.map((each) => say(each)).join(' and ')
      const why = saw.length === 0 ? '' : ` (that they happened, ${saw.map((each) => say(each)).join(' and ')} saw)`
      return violation([...both, ...saw], `${names} took the same value, which was written once${why}`)
    }
    taker[taken] = value
  }
  return taker
}

/** If the write of the value crashed, this returns a read that saw the value, as evidence that the write happened. */
function whoSaw({ columns, writer, reads }: RegisterHistory, value: number): readonly number[] {
  const read = reads.first(value)
  return read >= 0 && columns.end[writer[value] as number] === Number.POSITIVE_INFINITY ? [read] : []
}
