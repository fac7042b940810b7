/**
 * Matches puts with takes, for an object such as a queue or stack into which each value is put at most once. It finds
 * the violations that do not depend on the object's order: a value is taken twice, or before its put began, or without
 * being put. A crashed put is kept iff its value was definitely taken. A crashed take whose answer is known either took
 * that value or did not happen, and one of unknown answer may have taken any value.
 */
import type { Decision } from '../decision.ts'
import type { Operation } from '../operation.ts'
import type { Columns } from './history.ts'
import { NO_NUMBER, Numbering } from './numbering.ts'

type Input = { readonly f: string; readonly value: unknown }
export type HeldOperations = readonly Operation<Input, unknown>[]

/**
 * These stand in for the dequeue or pop that removed a value. NOBODY means that none did. LEFT_OUT means that the value
 * is ignored, because its insertion crashed and nobody definitely removed it.
 */
export const NOBODY = -1
export const LEFT_OUT = -2

export type HeldValues = {
  /** For each value, the operation that put it in. Values are numbered in the order in which their puts were called. */
  readonly put: Int32Array
  /**
   * For each value, the dequeue or pop that returned it, which may be a crashed one with a known answer. If there is
   * none, the entry is NOBODY, or LEFT_OUT if the value's insertion crashed and is ignored.
   */
  readonly take: Int32Array
  /**
   * The dequeues or pops that found the object empty, and the crashed ones whose answer is unknown. Both lists are in
   * order of call.
   */
  readonly empties: readonly number[]
  readonly unknown: readonly number[]
  readonly numberOf: Numbering
}

export type HeldObject = {
  /** The `f` of the operations that insert a value, such as 'enqueue' or 'push'. Every other operation removes one. */
  readonly put: string
  isValue(value: unknown): boolean
}

/**
 * Matches the operation that inserted each value with the one that removed it, in O(n). It returns a violation if a
 * value is removed twice, too early or without being inserted. It declines the history if a value is inserted twice or
 * cannot be compared.
 */
export function heldValuesOf(operations: HeldOperations, columns: Columns, object: HeldObject): HeldValues | Decision {
  const puts = putsOf(operations, columns, object)
  return 'type' in puts ? puts : withTakes(operations, columns, object, puts)
}

type Puts = Pick<HeldValues, 'put' | 'numberOf'>

function putsOf(operations: HeldOperations, { byCall }: Columns, object: HeldObject): Puts | Decision {
  const numberOf = new Numbering(operations.length)
  const put = new Int32Array(operations.length)
  let size = 0
  for (let i = 0; i < byCall.length; i++) {
    const index = byCall[i] as number
    const { input } = operations[index] as HeldOperations[number]
    if (input.f !== object.put) continue
    const { value } = input
    if (!object.isValue(value))
      return { type: 'declined', reason: `operation ${index} puts ${String(value)} in, which cannot be compared` }
    if (numberOf.get(value) !== NO_NUMBER)
      return { type: 'declined', reason: `the value ${String(value)} is put in twice` }
    numberOf.set(value, size)
    put[size++] = index
  }
  return { put: put.subarray(0, size), numberOf }
}

function withTakes(
  operations: HeldOperations,
  { call, end, byCall }: Columns,
  object: HeldObject,
  { put, numberOf }: Puts,
): HeldValues | Decision {
  const take = new Int32Array(put.length).fill(NOBODY)
  const empties: number[] = []
  const unknown: number[] = []
  const crashed: number[] = []
  const say = (index: number) => sayHeld(operations, index)
  for (let i = 0; i < byCall.length; i++) {
    const index = byCall[i] as number
    const { input, output } = operations[index] as HeldOperations[number]
    if (input.f === object.put) continue
    if (end[index] === Number.POSITIVE_INFINITY) {
      if (output === undefined) unknown.push(index)
      else crashed.push(index)
    } else if (output === null) empties.push(index)
    else {
      const value = numberOf.get(output)
      if (value === NO_NUMBER) return violation([index], `${say(index)}, which nobody put in`)
      const by = put[value] as number
      const other = take[value] as number
      if (other !== NOBODY)
        return violation([by, other, index], `${say(other)} and ${say(index)}, though it was put in once`)
      if ((end[index] as number) < (call[by] as number))
        return violation([by, index], `${say(index)} had returned before ${say(by)} was called`)
      take[value] = index
    }
  }
  for (let value = 0; value < put.length; value++)
    if (take[value] === NOBODY && end[put[value] as number] === Number.POSITIVE_INFINITY) take[value] = LEFT_OUT
  // If several crashed dequeues or pops name one value, the first to be called gets it, because that allows the most
  // orders.
  for (const index of crashed) {
    const value = numberOf.get((operations[index] as HeldOperations[number]).output)
    if (value !== NO_NUMBER && take[value] === NOBODY) take[value] = index
  }
  return { put, take, empties, unknown, numberOf }
}

/** Describes an operation for a proof, for example as `'push 3' (operation 5)`. */
export function sayHeld(operations: HeldOperations, index: number): string {
  const { input, output } = operations[index] as HeldOperations[number]
  const answer = output === undefined ? '?' : (output ?? 'empty')
  return `'${input.value === null ? `${input.f} -> ${String(answer)}` : `${input.f} ${String(input.value)}`}' (operation ${index})`
}

export function violation(operations: readonly number[], proof: string): Decision {
  return { type: 'violation', operations: [...new Set(operations)].filter((index) => index >= 0), proof }
}
