/**
 * Models a set. It is Knossos's `set`, extended by removal. Adding a present element and removing an absent one are
 * legal and change nothing.
 *
 * | f      | input value | output                                                      |
 * |--------|-------------|-------------------------------------------------------------|
 * | add    | the element | anything                                                    |
 * | remove | the element | anything                                                    |
 * | read   | null        | all elements, in any order; one that comes twice is in no set |
 */
import { decideSet } from '../deciders/set.ts'
import { type Deed, ILLEGAL, type Model } from '../model.ts'
import { describeItems, type Items, item, listOf, placeAmongSorted, sorted } from './items.ts'
import type { Scalar } from './register.ts'

export type SetInput =
  | { readonly f: 'add' | 'remove'; readonly value: Scalar }
  | { readonly f: 'read'; readonly value: null }

/** The output of a read is the list of elements that it saw. The output of an add or remove is ignored. */
export type SetOutput = readonly Scalar[] | Scalar | null

export const set: Model<Items, SetInput, SetOutput> = {
  name: 'set',
  init: '',
  step(state, input, output) {
    if (input.f === 'read') return output === undefined || elementsOf(output) === state ? state : ILLEGAL
    const element = item(input.value)
    const at = placeAmongSorted(state, JSON.stringify(input.value))
    const rest = state.slice(state.startsWith(element, at) ? at + element.length : at)
    return state.slice(0, at) + (input.f === 'add' ? element : '') + rest
  },
  isReadOnly: (input) => input.f === 'read',
  contents: {
    model: () => set,
    put: ({ f, value }) => (f === 'add' ? value : null),
    seen: ({ f }, output) => (f === 'read' && Array.isArray(output) ? output : null),
  },
  viable,
  enables,
  decide: decideSet,
  describe: (input, output) => {
    if (input.f === 'read') return `read -> ${output === undefined ? '?' : JSON.stringify(output)}`
    return `${input.f} ${input.value}${output === undefined ? ' -> ?' : ''}`
  },
  describeState: describeItems,
}

function elementsOf(output: SetOutput): Items | undefined {
  return Array.isArray(output) ? sorted(output.map((element) => JSON.stringify(element))) : undefined
}

type SetDeed = Deed<SetInput, SetOutput>

/**
 * Returns true if a pending read can still become legal. Each present element that it did not see needs a remaining
 * remove, and each absent element that it saw needs a remaining add.
 */
function viable(state: Items, { output }: SetDeed, others: readonly SetDeed[]): boolean {
  if (!Array.isArray(output)) return true
  const seen = new Set<unknown>(output)
  const there = new Set<unknown>(listOf(state).map((element) => JSON.parse(element)))
  const can = (f: 'add' | 'remove', value: unknown) =>
    others.some(({ input }) => input.f === f && input.value === value)
  for (const element of there) if (!seen.has(element) && !can('remove', element)) return false
  for (const element of seen) if (!there.has(element) && !can('add', element)) return false
  return true
}

/**
 * Returns true if the first operation may make a read legal: it adds an element that the read saw, or removes one that
 * the read did not see.
 */
function enables({ input }: SetDeed, { output }: SetDeed): boolean {
  if (input.f === 'read') return false
  return !Array.isArray(output) || output.includes(input.value) === (input.f === 'add')
}
