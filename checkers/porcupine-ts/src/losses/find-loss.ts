/**
 * Proves without a search that a read misses an acknowledged write. The cost is O(n log n) for n operations, plus the size of their
 * answers, however many outcomes are unknown and however often values repeat.
 */
import type { Model } from '../model.ts'
import { casRegister } from '../models/cas-register.ts'
import { counter } from '../models/counter.ts'
import { fifoQueue } from '../models/fifo-queue.ts'
import { kv } from '../models/kv.ts'
import { listAppend } from '../models/list-append.ts'
import { multiRegister } from '../models/multi-register.ts'
import { priorityQueue } from '../models/priority-queue.ts'
import { register } from '../models/register.ts'
import { set } from '../models/set.ts'
import { stack } from '../models/stack.ts'
import { unorderedQueue } from '../models/unordered-queue.ts'
import { versionedRegister } from '../models/versioned-register.ts'
import type { Operation } from '../operation.ts'
import { lossInContainer, lossInCounter } from './amounts.ts'
import { lossInList, lossInSet, lossInString } from './elements.ts'
import { type Loss, type Span, spanOf } from './loss.ts'
import { lossInRegister, lossInRegisters } from './values.ts'

type Rule = {
  readonly models: readonly { readonly step: unknown; readonly init: unknown }[]
  readonly find: (spans: readonly Span<never, never>[]) => Loss | undefined
}

/** `append-log` needs no rule, because its decider never declines a history that a file can hold. Locks have no contents to lose. */
const RULES: readonly Rule[] = [
  { models: [listAppend], find: lossInList },
  { models: [set], find: lossInSet },
  { models: [kv], find: lossInString },
  { models: [counter], find: lossInCounter },
  { models: [fifoQueue, unorderedQueue, priorityQueue, stack], find: lossInContainer },
  { models: [register, casRegister, versionedRegister], find: lossInRegister },
  { models: [multiRegister], find: lossInRegisters },
]

/**
 * Returns a read that misses an acknowledged write, which proves that the operations of one object are not linearizable. Undefined
 * proves nothing. It is also the answer for a model that is not shipped, or that was copied with another `step` or `init`.
 * Only a read that was called at the time `from` or later is returned.
 */
export function findLoss<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  from: number = Number.NEGATIVE_INFINITY,
): Loss | undefined {
  const rule = RULES.find(({ models }) => models.some(({ step, init }) => step === model.step && init === model.init))
  return rule?.find(
    operations.map((operation, index) => spanOf(operation, index, from)) as unknown as readonly Span<never, never>[],
  )
}
