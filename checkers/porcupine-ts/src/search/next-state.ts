/** Takes steps of the model, and verifies its claims that operations are read-only. */
import { type Deed, describeState, ILLEGAL, type Model } from '../model.ts'

/**
 * Returns the next state. Throws TypeError if an operation that the model calls read-only changes the state, and passes
 * on whatever the model throws.
 */
export function nextState<State, Input, Output>(
  model: Model<State, Input, Output>,
  state: State,
  deed: Deed<Input, Output>,
): State | typeof ILLEGAL {
  const next = model.step(state, deed.input, deed.output)
  if (next === ILLEGAL || model.isReadOnly?.(deed.input, deed.output) !== true) return next
  if (!(model.equals?.(next, state) ?? Object.is(next, state))) assertRefines(model, deed, state, next)
  return next
}

/**
 * Checks a read-only operation that changed the model's state. Throws TypeError unless the new state is only a more
 * precise version of the old one (`Model.refines`), as when a read reveals an unknown revision.
 */
export function assertRefines<State, Input, Output>(
  model: Model<State, Input, Output>,
  { input, output }: Deed<Input, Output>,
  before: State,
  after: State,
): void {
  if (model.refines?.(after, before) === true) return
  const [from, to] = [before, after].map((state) => describeState(model, state))
  const what = model.describe(input, output)
  throw new TypeError(`the model ${model.name} claims that '${what}' is read-only, but it turns ${from} into ${to}`)
}
