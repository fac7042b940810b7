/**
 * Extracts the value that a register operation read or wrote. It understands both forms of result: `[revision, value]`
 * with the system's own revision, and the bare value.
 */

import type { Json } from '../json.ts'
import { type History, NO_PAIR } from './history.ts'
import type { ClientOp } from './op.ts'

export type RegisterValue = { readonly value: Json; readonly revision?: number }

export type RegisterOperation = {
  /** The index of the operation's invocation in the history. */
  readonly index: number
  readonly node?: string
  readonly startNs: number
  /** The time at which the operation completed. It is absent if the outcome is unknown. */
  readonly endNs?: number
  readonly wrote?: RegisterValue
  readonly saw?: RegisterValue
  /** The value that an applied compare-and-set found and replaced. */
  readonly replaced?: Json
  /** The operation's name in a sentence: 'read', 'write' or 'compare-and-set'. */
  readonly noun: string
}

/** Returns undefined if the operation failed, shows no value, or does not act on a register. */
export function registerOperation(history: History, index: number): RegisterOperation | undefined {
  const invocation = history.op(index) as ClientOp
  const pair = history.columns.pair[index] as number
  const completion = pair === NO_PAIR ? undefined : (history.op(pair) as ClientOp)
  // In a workload with `add`, a returned array is the content of a set, and not a register's [revision, value].
  if (Array.isArray(completion?.value) && history.columns.functions.includes('add')) return undefined
  const effect = effectOf(invocation, completion)
  if (effect === undefined) return undefined
  const node = invocation.node ?? completion?.node
  return {
    index,
    ...(node === undefined ? {} : { node }),
    startNs: invocation.time,
    ...(completion?.type === 'ok' ? { endNs: completion.time } : {}),
    ...effect,
  }
}

function effectOf(
  { f, value }: ClientOp,
  completion: ClientOp | undefined,
): Pick<RegisterOperation, 'wrote' | 'saw' | 'replaced' | 'noun'> | undefined {
  if (completion?.type === 'fail') return undefined
  const answer = completion?.type === 'ok' ? completion.value : undefined
  if (f === 'read') return answer === undefined ? undefined : { noun: 'read', saw: versionOf(answer) }
  if (f === 'write') return { noun: 'write', wrote: answer === undefined ? { value } : versionOf(answer) }
  if (f !== 'cas' || !Array.isArray(value)) return undefined
  const noun = 'compare-and-set'
  const to = value[1] as Json
  if (answer === false) return undefined
  if (typeof answer !== 'object' || answer === null || Array.isArray(answer)) return { noun, wrote: { value: to } }
  const { applied, revision, seen } = answer as { readonly [field: string]: Json }
  if (applied === false) return seen === undefined ? undefined : { noun, saw: versionOf(seen) }
  return {
    noun,
    replaced: value[0] as Json,
    wrote: { value: to, ...(typeof revision === 'number' ? { revision } : {}) },
  }
}

function versionOf(answer: Json): RegisterValue {
  if (!Array.isArray(answer) || answer.length !== 2) return { value: answer }
  const [revision, value = null] = answer as readonly Json[]
  return typeof revision === 'number' ? { revision, value } : { value: answer }
}
