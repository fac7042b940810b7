/** Finds when each message of a test with `cluster()` was first sent, acknowledged and handled (harness/core/own-code.ts). */
import { topicsOf } from '../harness/core/deliveries.ts'
import type { History } from '../harness/core/history/history.ts'

/** The times in ns, in ascending order, by the message's id. A retry or a duplicate thus counts once. */
export type FirstTimes = Map<unknown, number>

export type MessageFlow = {
  readonly topic: string
  readonly hasConsumer: boolean
  readonly sent: FirstTimes
  readonly acknowledged: FirstTimes
  /** Without a consumer, these are the messages that a final read found. */
  readonly handled: FirstTimes
}

export function messageFlows(history: History): readonly MessageFlow[] {
  const timesOf = (indices: readonly (readonly [id: string, index: number])[]): FirstTimes => {
    const times: FirstTimes = new Map()
    for (const [id, index] of indices.toSorted((a, b) => a[1] - b[1]))
      if (!times.has(id)) times.set(id, history.columns.time[index] as number)
    return times
  }
  const used = topicsOf(history).filter(({ sent }) => sent.size > 0)
  return used.map(({ key, rules, sent, acknowledged, received, found }) => {
    const handled = rules.consumer ? received.map(({ id, invocation }) => [id, invocation] as const) : [...found]
    return {
      topic: key,
      hasConsumer: rules.consumer,
      sent: timesOf([...sent].map(([id, { first }]) => [id, first])),
      acknowledged: timesOf([...acknowledged].map(([id, { completion }]) => [id, completion])),
      handled: timesOf(handled.filter(([id]) => sent.has(id))),
    }
  })
}
