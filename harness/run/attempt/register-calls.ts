import { type ClientOp, isClientOp, type Op } from '../../core/history/op.ts'
import { plainValue } from '../../core/history/plain-value.ts'

/** An invocation with the value that it wrote or read. `end` is the index of its acknowledgement, or Infinity without one. */
export type RegisterCall = ClientOp & { readonly key: string; readonly end: number }

/** Returns the writes and the successful reads of a script, for each key that got no other operations. */
export function registerCalls(ops: Iterable<Op>): ReadonlyMap<string, readonly RegisterCall[]> {
  // Each operation of a script has a process of its own.
  const pairs = Map.groupBy([...ops].filter(isClientOp), ({ process }) => process).values()
  const calls = [...pairs].flatMap(([call, answer]) => {
    if (call?.key === undefined) return []
    if (answer?.type !== 'ok') return call.f === 'read' ? [] : { ...call, key: call.key, end: Infinity }
    return { ...call, key: call.key, end: answer.index, ...(call.f === 'read' && { value: plainValue(answer.value) }) }
  })
  const byKey = [...Map.groupBy(calls, ({ key }) => key)]
  return new Map(byKey.filter(([, same]) => same.every(({ f }) => f === 'read' || f === 'write')))
}

/** Returns the acknowledged write that the read should have shown, or else an earlier read that showed a newer write. */
export function missedBy(read: RegisterCall, sameKey: readonly RegisterCall[]): RegisterCall | undefined {
  if (read.f !== 'read') return undefined
  const writesOf = ({ value }: RegisterCall) => sameKey.filter((call) => call.f === 'write' && call.value === value)
  const sources = writesOf(read)
  const isNewer = (write: RegisterCall) => sources.every(({ end }) => end < write.index)
  const earlier = sameKey.filter(({ end, value }) => end < read.index && value !== read.value)
  return (
    earlier.findLast((call) => call.f === 'write' && isNewer(call)) ??
    earlier.find((call) => writesOf(call).length > 0 && writesOf(call).every(isNewer))
  )
}
