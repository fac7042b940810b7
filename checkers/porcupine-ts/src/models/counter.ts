/**
 * Models a counter that starts at 0.
 *
 * | f    | input value           | output  |
 * |------|-----------------------|---------|
 * | add  | an integer, any sign  | anything |
 * | read | null                  | the sum |
 */
import { decideCounter } from '../deciders/counter.ts'
import { ILLEGAL, type Model } from '../model.ts'

export type CounterInput = { readonly f: 'add'; readonly value: number } | { readonly f: 'read'; readonly value: null }

/** The output of a read is the value that it saw. The output of an add is ignored. */
export type CounterOutput = number | null

export const counter: Model<number, CounterInput, CounterOutput> = {
  name: 'counter',
  init: 0,
  step(state, input, output) {
    if (input.f === 'add') return state + input.value
    return output === undefined || output === state ? state : ILLEGAL
  },
  isReadOnly: (input) => input.f === 'read',
  decide: decideCounter,
  describe: (input, output) =>
    input.f === 'add' ? `add ${input.value}${output === undefined ? ' -> ?' : ''}` : `read -> ${output ?? '?'}`,
  describeState: String,
}
