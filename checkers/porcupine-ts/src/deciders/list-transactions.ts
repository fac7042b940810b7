/**
 * Summarizes each transaction on a list: what the list held before it, and what it appended. A transaction happens at
 * one moment, so only its first read gives information. Its later reads either follow from that one or contradict it.
 */
import type { Decision } from '../decision.ts'
import type { ListAppendInput, ListStep } from '../models/list-append.ts'
import type { Scalar } from '../models/register.ts'
import type { Operation } from '../operation.ts'
import { isJsonScalar } from './history.ts'

export type ListOperations = readonly Operation<ListAppendInput, readonly ListStep[]>[]

export type ListTransaction = {
  /** The values that the transaction appended, in order. */
  readonly appended: readonly Scalar[]
  /**
   * `start` is the length of the list before the transaction, or undefined if it read nothing. `seen` is the list that
   * it last read, including its own appends.
   */
  readonly start: number | undefined
  readonly seen: readonly Scalar[]
}

/**
 * Returns what a transaction appended and what list it read. It returns a violation if the transaction contradicts
 * itself, and declines the history if it appends a value that is not a JSON scalar.
 */
export function listTransactionOf(operations: ListOperations, index: number): ListTransaction | Decision {
  const { input, output } = operations[index] as ListOperations[number]
  const appended: Scalar[] = []
  let start: number | undefined
  let seen: readonly Scalar[] = []
  for (const [at, step] of input.value.entries()) {
    if (step[0] === 'append') {
      if (!isJsonScalar(step[2])) return { type: 'declined', reason: `operation ${index} appends no plain value` }
      appended.push(step[2])
      continue
    }
    const answer = output?.[at]
    if (answer === undefined) continue
    const list = (answer[2] ?? []) as readonly Scalar[]
    const own = list.length - appended.length
    const isOwn = own >= 0 && appended.every((value, i) => list[own + i] === value)
    if (!isOwn || (start !== undefined && own !== start) || !seen.every((value, i) => list[i] === value))
      return { type: 'violation', operations: [index], proof: `${sayList(index)} did not see what it appended itself` }
    start = own
    seen = list
  }
  return { appended, start, seen }
}

export function sayList(index: number): string {
  return `the transaction of operation ${index}`
}
