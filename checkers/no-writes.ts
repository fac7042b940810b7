/** A history in which no write took effect keeps every guarantee, so it tests none. Its verdict is unknown. */
import { checkOperations, type Model, type Operation } from 'porcupine-ts'
import { because, type Doubt } from '../harness/core/doubts/doubt.ts'
import type { OpCounts } from '../harness/core/results/record.ts'

export function noWriteDoubt({ ok, fail, info }: OpCounts): Doubt {
  return because(
    'no-success',
    `no write is known to have taken effect, so nothing was tested (${ok} ok, ${fail} failed, ${info} of unknown outcome)`,
  )
}

/**
 * Returns true if a write was acknowledged, or if some result can be explained only by a write of unknown outcome. The
 * history must be linearizable. Its first `earlier` operations only set up the initial state.
 */
export function showsWrite<Input, Output>({
  model,
  operations,
  earlier = 0,
}: {
  readonly model: Model<unknown, Input, Output>
  readonly operations: readonly Operation<Input, Output>[]
  readonly earlier?: number
}): boolean {
  const answered = operations.filter((each) => each.return !== undefined)
  if (answered.some(({ input, output }, at) => at >= earlier && model.isReadOnly?.(input, output) !== true)) return true
  return answered.length < operations.length && checkOperations(model, answered).type === 'violation'
}
