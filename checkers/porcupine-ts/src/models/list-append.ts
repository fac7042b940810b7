/**
 * Models one list that transactions append to and read. It is Elle's list-append (Kingsbury & Alvaro, VLDB 2020) as a
 * linearizable object with one key. Isolation levels across several keys are left to another checker.
 *
 * | f   | input value                                        | output                                 |
 * |-----|----------------------------------------------------|----------------------------------------|
 * | txn | a list of ['append', key, v] and ['r', key, null] | the same list, with what each read saw |
 *
 * A whole transaction happens at one moment, and its reads see its own earlier appends. An empty list may be given as
 * null.
 */
import { decideListAppend } from '../deciders/list-append.ts'
import { type Deed, ILLEGAL, type Model } from '../model.ts'
import { describeItems, type Items, item, itemsOf } from './items.ts'
import type { Scalar } from './register.ts'

export type ListStep =
  | readonly [f: 'append', key: string | number, value: Scalar]
  | readonly [f: 'r', key: string | number, value: readonly Scalar[] | null]

export type ListAppendInput = {
  readonly f: 'txn'
  readonly value: readonly ListStep[]
  /** This is set if the history recorded the only step as a plain `append` or `read`, so that it is described in that way. */
  readonly isPlain?: boolean
}

export const listAppend: Model<Items, ListAppendInput, readonly ListStep[]> = {
  name: 'list-append',
  init: '',
  step(state, input, output) {
    let next = state
    for (const [at, [f, , value]] of input.value.entries()) {
      if (f === 'append') next += item(value)
      else if (output !== undefined && seenBy(output[at]) !== next) return ILLEGAL
    }
    return next
  },
  isReadOnly: (input) => input.value.every(([f]) => f === 'r'),
  contents: {
    model: () => listAppend,
    put: ({ value }) => value.flatMap(([f, , item]) => (f === 'append' ? [item] : [])),
    seen: (_, output) => output.flatMap(([f, , list]) => (f === 'r' ? (list ?? []) : [])),
  },
  viable,
  decide: decideListAppend,
  describe: (input, output) =>
    input.isPlain
      ? describePlain(input, output)
      : `txn ${input.value
          .map(([f, key, value], at) => {
            if (f === 'append') return `append ${key} ${value}`
            return `r ${key} -> ${output === undefined ? '?' : JSON.stringify(output[at]?.[2])}`
          })
          .join(', ')}${output === undefined ? ' -> ?' : ''}`,
  describeState: describeItems,
}

function describePlain({ value: [step] }: ListAppendInput, output: readonly ListStep[] | undefined): string {
  if (step?.[0] === 'append') return `append ${step[2]}${output === undefined ? ' -> ?' : ''}`
  return `read -> ${output === undefined ? '?' : JSON.stringify(output[0]?.[2])}`
}

function seenBy(step: ListStep | undefined): Items | undefined {
  return step?.[0] === 'r' ? itemsOf(step[2] ?? []) : undefined
}

/**
 * Returns false if a pending read can no longer become legal. A list only grows, so the list that it saw must begin
 * with the current contents.
 */
function viable(state: Items, { output }: Deed<ListAppendInput, readonly ListStep[]>): boolean {
  const seen = output?.[0] === undefined ? undefined : seenBy(output[0])
  return seen === undefined || seen.slice(0, state.length) === state
}
