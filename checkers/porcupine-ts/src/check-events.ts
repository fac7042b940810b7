/** Checks linearizability of a history that is given as a list of call and return events. */
import { checkOperations } from './check-operations.ts'
import type { Model } from './model.ts'
import type { Operation } from './operation.ts'
import type { CheckOptions, CheckOutcome } from './result.ts'

/**
 * A call or a return. `id` identifies the operation within the history. An operation without a return crashed or is
 * still pending.
 */
export type HistoryEvent<Input, Output> =
  | { readonly type: 'call'; readonly id: string | number; readonly input: Input }
  | { readonly type: 'return'; readonly id: string | number; readonly output: Output }

/**
 * Pairs `events`, which must be in time order, into operations. The operations are in order of call, and a check's
 * outcome refers to their indices. Throws RangeError for an id that is called twice, returns twice, or returns without
 * a call.
 */
export function operationsOf<Input, Output>(
  events: readonly HistoryEvent<Input, Output>[],
): readonly Operation<Input, Output>[] {
  const operations: Operation<Input, Output>[] = []
  const indexOf = new Map<string | number, number>()
  const open = new Set<string | number>()
  events.forEach((event, at) => {
    const { id } = event
    if (event.type === 'call') {
      if (indexOf.has(id)) throw new RangeError(`event ${at}: operation ${id} is called twice`)
      indexOf.set(id, operations.length)
      open.add(id)
      operations.push({ input: event.input, call: at })
    } else {
      if (!open.delete(id)) throw new RangeError(`event ${at}: operation ${id} returns, but is not open`)
      const index = indexOf.get(id) as number
      operations[index] = { ...(operations[index] as Operation<Input, Output>), output: event.output, return: at }
    }
  })
  return operations
}

/** Pairs the events into operations and checks them with `checkOperations`. */
export function checkEvents<State, Input, Output>(
  model: Model<State, Input, Output>,
  events: readonly HistoryEvent<Input, Output>[],
  options: CheckOptions = {},
): CheckOutcome {
  return checkOperations(model, operationsOf(events), options)
}
