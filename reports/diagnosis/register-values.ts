/**
 * What an operation on a register shows its value to be. Knows both forms of answers: with the system's own revision,
 * `[revision, value]`, and the bare value.
 */
import type { History } from '../../harness/core/history/history.ts'
import { NO_PAIR } from '../../harness/core/history/history.ts'
import type { ClientOp } from '../../harness/core/history/op.ts'
import type { Json } from '../../harness/core/json.ts'

export type RegisterValue = { readonly value: Json; readonly revision?: number }

export type RegisterOperation = {
  /** Index of the invocation. */
  readonly index: number
  readonly process: number
  readonly node?: string
  readonly startNs: number
  /** Absent while its outcome is unknown. */
  readonly endNs?: number
  readonly wrote?: RegisterValue
  readonly saw?: RegisterValue
  /** As a person says it: 'read', 'write', 'compare-and-set'. */
  readonly noun: string
}

/** Undefined for operations that are no register's, and for those that failed. */
export function registerOperation(history: History, index: number): RegisterOperation | undefined {
  const invocation = history.op(index) as ClientOp
  const pair = history.columns.pair[index] as number
  const completion = pair === NO_PAIR ? undefined : (history.op(pair) as ClientOp)
  const effect = effectOf(invocation, completion)
  if (effect === undefined) return undefined
  const node = invocation.node ?? completion?.node
  return {
    index,
    process: invocation.process,
    ...(node === undefined ? {} : { node }),
    startNs: invocation.time,
    ...(completion?.type === 'ok' ? { endNs: completion.time } : {}),
    ...effect,
  }
}

function effectOf(
  { f, value }: ClientOp,
  completion: ClientOp | undefined,
): Pick<RegisterOperation, 'wrote' | 'saw' | 'noun'> | undefined {
  if (completion?.type === 'fail') return undefined
  const answer = completion?.type === 'ok' ? completion.value : undefined
  if (f === 'read') return answer === undefined ? undefined : { noun: 'read', saw: versionOf(answer) }
  if (f === 'write') return { noun: 'write', wrote: answer === undefined ? { value } : versionOf(answer) }
  if (f !== 'cas' || !Array.isArray(value)) return undefined
  const noun = 'compare-and-set'
  const to = value[1] as Json
  if (typeof answer !== 'object' || answer === null || Array.isArray(answer)) return { noun, wrote: { value: to } }
  const { applied, revision, seen } = answer as { readonly [field: string]: Json }
  if (applied === false) return seen === undefined ? undefined : { noun, saw: versionOf(seen) }
  return { noun, wrote: { value: to, ...(typeof revision === 'number' ? { revision } : {}) } }
}

function versionOf(answer: Json): RegisterValue {
  if (!Array.isArray(answer) || answer.length !== 2) return { value: answer }
  const [revision, value = null] = answer as readonly Json[]
  return typeof revision === 'number' ? { revision, value } : { value: answer }
}
