/**
 * Decides one part with the model's decider, a specialized algorithm that replaces the search. For a violation it also
 * finds the shortest illegal prefix by bisection, which works because every prefix of a linearizable history is
 * linearizable. A prefix that the decider declines is searched for a limited number of steps. If those do not suffice,
 * the answer is the shortest prefix that was *found* to be illegal.
 */
import type { Decision } from './decision.ts'
import { describeState, ILLEGAL, type Model } from './model.ts'
import type { Operation } from './operation.ts'
import { proofWith } from './proof.ts'
import type { Violation } from './result.ts'
import { PartSearch } from './search/part-search.ts'

/**
 * The step and memory limits of the fallback search. It checks a prefix of the history if the model's specialized
 * algorithm declines that prefix while the first failing operation is being located.
 */
const PREFIX_STEPS = 20_000
const PREFIX_BYTES = 1 << 26

export type PartDecision =
  | { readonly type: 'linearizable'; readonly order: readonly number[] }
  | { readonly type: 'violation'; readonly violation: Omit<Violation, 'steps'> }

/**
 * Runs the model's specialized algorithm on one independent part of the history, such as one key. Returns its verdict,
 * or undefined if it cannot decide. `members` holds the indices of the part's operations, and undefined means all.
 */
export function decidePart<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  members: readonly number[] | undefined,
): PartDecision | undefined {
  const { decide } = model
  if (decide === undefined) return undefined
  const part =
    members === undefined ? operations : members.map((index) => operations[index] as Operation<Input, Output>)
  const source = (index: number) => members?.[index] ?? index
  const decision = decide(part)
  switch (decision.type) {
    case 'declined':
      return undefined
    case 'linearizable':
      return { type: decision.type, order: members === undefined ? decision.order : decision.order.map(source) }
    case 'violation': {
      const { failed, deepest } = shortestPrefix(model, decide, part, decision)
      return {
        type: decision.type,
        violation: {
          type: decision.type,
          failed: source(failed),
          deepest: deepest.map(source),
          deepestState: stateAfter(model, part, deepest),
          proof: proofWith({ operations: decision.operations, sentence: decision.proof }, source),
        },
      }
    }
  }
}

function shortestPrefix<State, Input, Output>(
  model: Model<State, Input, Output>,
  decide: (operations: readonly Operation<Input, Output>[]) => Decision,
  part: readonly Operation<Input, Output>[],
  decision: { readonly operations: readonly number[] },
): { readonly failed: number; readonly deepest: readonly number[] } {
  const endOf = (index: number) => part[index]?.return ?? Number.POSITIVE_INFINITY
  const returns = part.flatMap(({ return: end }, index) => (end === undefined ? [] : [index]))
  // If two operations return at the same time, the one called first comes first, as in the search.
  const callOf = (index: number) => (part[index] as Operation<Input, Output>).call
  returns.sort((a, b) => endOf(a) - endOf(b) || callOf(a) - callOf(b))
  let legal = 0
  let illegal = returns.length
  // Narrow the bisection by first cutting the history where the last of the operations reported as contradictory
  // returns. That prefix is usually not linearizable already, but it must be checked, since the contradiction may
  // depend on later operations.
  const last = Math.max(...decision.operations.map(endOf))
  const named = returns.findLastIndex((index) => endOf(index) <= last) + 1
  const soon = named === 0 ? undefined : decide(prefixThrough(part, returns.slice(0, named), endOf).operations)
  if (soon?.type === 'violation') illegal = named
  let deepest: readonly number[] = []
  while (legal + 1 < illegal) {
    const middle = (legal + illegal) >>> 1
    const prefix = prefixThrough(part, returns.slice(0, middle), endOf)
    const answer = decide(prefix.operations)
    const found = answer.type === 'declined' ? searched(model, prefix.operations) : answer
    if (found.type === 'violation') illegal = middle
    else {
      legal = middle
      if (found.type === 'linearizable') deepest = found.order.map((index) => prefix.source[index] as number)
    }
  }
  return { failed: returns[illegal - 1] as number, deepest }
}

/** Decides a prefix by a short search, which may end undecided. */
function searched<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): { readonly type: 'linearizable'; readonly order: readonly number[] } | { readonly type: 'violation' | 'undecided' } {
  const search = PartSearch.of(model, operations, undefined, PREFIX_STEPS)
  try {
    const status = search.run(PREFIX_STEPS, PREFIX_BYTES)
    if (status === 'linearizable') return { type: status, order: search.order() }
    return { type: status === 'violation' ? status : 'undecided' }
  } finally {
    search.release()
  }
}

/**
 * Cuts the history at the return of the last operation in `returned`. Operations called after that are dropped. The
 * others that are not in `returned` become pending, but keep their outputs.
 */
function prefixThrough<Input, Output>(
  part: readonly Operation<Input, Output>[],
  returned: readonly number[],
  endOf: (index: number) => number,
) {
  const end = endOf(returned.at(-1) as number)
  const isOver = new Set(returned)
  const source: number[] = []
  const operations: Operation<Input, Output>[] = []
  part.forEach((operation, index) => {
    if (operation.call > end) return
    source.push(index)
    if (isOver.has(index) || operation.return === undefined) operations.push(operation)
    else {
      const { return: _, ...open } = operation
      operations.push(open)
    }
  })
  return { operations, source }
}

function stateAfter<State, Input, Output>(
  model: Model<State, Input, Output>,
  part: readonly Operation<Input, Output>[],
  order: readonly number[],
): string {
  let state = model.init
  for (const index of order) {
    const { input, output } = part[index] as Operation<Input, Output>
    const next = model.step(state, input, output)
    if (next === ILLEGAL)
      throw new TypeError(`the decider of ${model.name} gave an order in which operation ${index} is illegal`)
    state = next
  }
  return describeState(model, state)
}
