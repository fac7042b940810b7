/** Represents a given initial state as synthetic operations that completed before the history began. */
import type { ShippedModel } from '../shipped/shipped-model.ts'
import { excerpt, type Value } from '../value.ts'
import type { PairedOperation } from './pair-events.ts'
import { MalformedHistory } from './recorded-event.ts'

type Keys = readonly (string | number)[]

/**
 * Returns the synthetic operations, whose events have the line number 0. `objects` lists the keys that each start in
 * this state, and is undefined for a single object.
 */
export function earlierOperations(
  { name, initial }: ShippedModel,
  value: Value | undefined,
  objects: Keys | undefined,
  keys: Keys,
): readonly PairedOperation[] {
  if (value === undefined) return []
  const operations = initial?.operations(value, keys)
  if (operations === undefined)
    throw new MalformedHistory(
      undefined,
      `the first state of ${name} is ${initial?.says ?? 'always the same'}, not ${excerpt(value)}`,
    )
  const all = (objects ?? [undefined]).flatMap((key) => operations.map((operation) => ({ ...operation, key })))
  return all.map(({ f, asked, answered = asked, key }, nth) => {
    const event = { line: 0, process: 'before', f, ...(key === undefined ? {} : { key }) }
    const call = 2 * (nth - all.length)
    const invocation = { ...event, type: 'invoke', value: asked } as const
    const completion = { ...event, type: 'ok', value: answered } as const
    return { invocation, completion, asked, answered, call, return: call + 1 }
  })
}
