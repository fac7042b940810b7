/**
 * Numbers the values of a register's history in the order in which their writes were called. Number 0 is the initial
 * value, null. A history is declined if it writes a value twice, has values that are not plain, or has a refused
 * compare-and-set, which shows only what the value was not.
 */
import type { Decision } from '../decision.ts'
import { Lists } from '../lists.ts'
import type { RegisterInput, RegisterOutput } from '../models/register.ts'
import type { Operation } from '../operation.ts'
import { type Columns, columnsOf, isPlainValue } from './history.ts'
import { NO_NUMBER, Numbering } from './numbering.ts'

export type RegisterOperations = readonly Operation<RegisterInput, RegisterOutput>[]

/** A function that describes an operation, given its index, for use in a proof. */
export type Say = (index: number) => string

export type RegisterHistory = {
  readonly operations: RegisterOperations
  readonly say: Say
  readonly columns: Columns
  /**
   * For each value, `writer` is the operation that wrote it (-1 for the initial value), and `from` is the value that
   * this compare-and-set replaced, or NONE.
   */
  readonly writer: Int32Array
  readonly from: Int32Array
  /** For each value, the operations that read it, in order of call. Crashed reads are dropped. */
  readonly reads: Lists
}

/**
 * These replace the id of the value that a write expected to find. NONE marks a plain write, which expects nothing, and
 * NOBODY a compare-and-set from a value that nobody wrote. NONE also means "no operation".
 */
export const NONE = -1
export const NOBODY = -3

/**
 * Finds the writer and the readers of each value, in O(n). It returns a violation if a read saw a value that nobody
 * wrote, and declines a history with a repeated or non-scalar value or a refused compare-and-set. `hasCas` is false for
 * a register without compare-and-set.
 */
export function registerHistoryOf(
  operations: RegisterOperations,
  hasCas: boolean,
  say: Say,
): RegisterHistory | Decision {
  const columns = columnsOf(operations)
  const numbers = new Numbering(operations.length + 1)
  const writer = writersOf(operations, columns, hasCas, numbers)
  return 'type' in writer ? writer : withReads(operations, say, columns, numbers, writer)
}

/** Numbers the written values, and returns the writer of each. */
function writersOf(
  operations: RegisterOperations,
  { byCall, end }: Columns,
  hasCas: boolean,
  numbers: Numbering,
): Int32Array | Decision {
  const writer = new Int32Array(operations.length + 1)
  let size = 0
  writer[size++] = NONE
  numbers.set(null, 0)
  for (let i = 0; i < byCall.length; i++) {
    const index = byCall[i] as number
    const { input, output } = operations[index] as RegisterOperations[number]
    const isOver = end[index] !== Number.POSITIVE_INFINITY
    if (!isFit(input, output, isOver, hasCas))
      return { type: 'declined', reason: `operation ${index} is refused, unknown to the model, or has no plain value` }
    if (input.f === 'read' || (input.f === 'cas' && isRefused(output))) continue
    const value = input.f === 'cas' ? input.value[1] : input.value
    if (numbers.get(value) !== NO_NUMBER) return { type: 'declined', reason: `the value ${value} is written twice` }
    numbers.set(value, size)
    writer[size++] = index
  }
  return writer.subarray(0, size)
}

function isFit(input: RegisterInput, output: RegisterOutput | undefined, isOver: boolean, hasCas: boolean): boolean {
  if (input.f === 'read') return !isOver || isPlainValue(output)
  if (input.f === 'write') return isPlainValue(input.value)
  return hasCas && isPlainValue(input.value[0]) && isPlainValue(input.value[1]) && !(isOver && isRefused(output))
}

function isRefused(output: RegisterOutput | undefined): boolean {
  return typeof output === 'object' && output !== null && 'applied' in output && !output.applied
}

function withReads(
  operations: RegisterOperations,
  say: Say,
  columns: Columns,
  numbers: Numbering,
  writer: Int32Array,
): RegisterHistory | Decision {
  const from = new Int32Array(writer.length).fill(NONE)
  const reads = new Lists(writer.length, operations.length)
  const { byCall, end } = columns
  for (let i = 0; i < byCall.length; i++) {
    const index = byCall[i] as number
    const { input, output } = operations[index] as RegisterOperations[number]
    if (input.f === 'cas') {
      const made = numbers.get(input.value[1])
      const taken = numbers.get(input.value[0])
      if (writer[made] === index) from[made] = taken === NO_NUMBER ? NOBODY : taken
    } else if (input.f === 'read' && end[index] !== Number.POSITIVE_INFINITY) {
      const value = numbers.get(output)
      if (value === NO_NUMBER) return violation([index], `${say(index)}, which nobody wrote`)
      reads.add(value, index)
    }
  }
  return { operations, say, columns, writer, from, reads }
}

/** Describes an operation for a proof, for example as `'cas 1 to 2' (operation 5)`. */
export function sayRegister(operations: RegisterOperations, index: number): string {
  const { input, output } = operations[index] as RegisterOperations[number]
  const what = input.f === 'read' ? `read -> ${output}` : `${input.f} ${[input.value].flat().join(' to ')}`
  return `'${what}' (operation ${index})`
}

export function violation(operations: readonly number[], proof: string): Decision {
  return { type: 'violation', operations: [...new Set(operations)], proof }
}
