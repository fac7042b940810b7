/**
 * Pairs invocations with their completions. In a well-formed history a process runs one operation at a time, and each
 * completion follows an invocation with the same `f` and key. After `info` a process may continue under the same name.
 * The operation of unknown outcome then stays open, since it may still take effect.
 */
import type { Value } from '../value.ts'
import { positionsOf } from './order-of-events.ts'
import { malformed, type RecordedEvent } from './recorded-event.ts'

/** An invocation with its completion. `answered` and `return` are absent for an operation of unknown outcome. */
export type PairedOperation = {
  readonly invocation: RecordedEvent
  readonly completion?: RecordedEvent
  readonly asked: Value
  readonly answered?: Value
  readonly call: number
  readonly return?: number
  /**
   * A wider interval for the operation, which relies on no guess. It is present if tied timestamps leave the order of
   * events open. It is also present, without a return, if the file may end in the middle of this operation's answer.
   */
  readonly sure?: { readonly call: number; readonly return?: number }
}

/**
 * The operations that happened or may have happened, in order of invocation, and in `failed` those that definitely did
 * not.
 */
export type PairedOperations = {
  readonly operations: readonly PairedOperation[]
  readonly failed: readonly PairedOperation[]
  /** This is true if the events were ordered by their timestamps, because those contradict the order of lines. */
  readonly isByTime: boolean
}

/** Pairs the events. Throws MalformedHistory if they break the rules of a history. */
export function pairEvents(events: readonly RecordedEvent[]): PairedOperations {
  const { at: positions, sure, isByTime } = positionsOf(events)
  const open = new Map<string | number, number>()
  const paired: PairedOperation[] = []
  const failed = new Set<number>()
  for (const [at, event] of events.entries()) {
    const { process, type } = event
    const position = positions[at] as number
    const surely = sure?.[at] as number
    const place = open.get(process)
    if (type === 'invoke') {
      if (place !== undefined) throw malformed(event, `process ${process} has not completed its operation yet`)
      open.set(process, paired.length)
      const certain = sure === undefined ? {} : { sure: { call: surely } }
      paired.push({ invocation: event, asked: event.value, call: position, ...certain })
      continue
    }
    const begun = place === undefined ? undefined : paired[place]
    if (place === undefined || begun === undefined)
      throw malformed(event, `process ${process} completes what it did not invoke`)
    assertAgreement(begun.invocation, event)
    open.delete(process)
    if (type === 'fail') failed.add(place)
    else if (type === 'ok') {
      const answer = { completion: event, answered: event.value, return: position }
      const { call, sure: known = event.mayBeCut === true ? { call } : undefined } = begun
      const certain = known === undefined || event.mayBeCut === true ? known : { ...known, return: surely }
      paired[place] = { ...begun, ...answer, ...(certain === undefined ? {} : { sure: certain }) }
    }
  }
  return {
    operations: paired.filter((_, at) => !failed.has(at)),
    failed: [...failed].map((at) => paired[at] as PairedOperation),
    isByTime,
  }
}

function assertAgreement(invocation: RecordedEvent, completion: RecordedEvent): void {
  const { f, key } = completion
  if (f !== invocation.f)
    throw malformed(completion, `completes a ${f}, but a ${invocation.f} was invoked at line ${invocation.line}`)
  if (key !== undefined && key !== invocation.key)
    throw malformed(completion, `is about key ${key}, but line ${invocation.line} is about ${invocation.key}`)
}
