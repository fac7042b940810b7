/** Finds when each message of a test with `cluster()` was first sent, acknowledged and handled (harness/core/own-code.ts). */
import { topicsOf } from '../harness/core/deliveries.ts'
import type { History } from '../harness/core/history/history.ts'
import { isClientOp } from '../harness/core/history/op.ts'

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
  const flows = new Map<string, MessageFlow>()
  for (const { key: topic, rules } of topicsOf(history)) {
    // A further recorder of a topic shares the first one's sends.
    const { sent, acknowledged } = flows.get(rules.topic ?? topic) ?? { sent: new Map(), acknowledged: new Map() }
    flows.set(topic, { topic, hasConsumer: rules.consumer, sent, acknowledged, handled: new Map() })
  }
  for (const { f, type, key: topic = '', value, time } of history.ops().filter(isClientOp)) {
    const flow = flows.get(topic)
    if (flow === undefined) continue
    const note = (times: FirstTimes, id: unknown) => times.set(id, times.get(id) ?? time)
    const values = [value].flat()
    if (f === 'produce') note(type === 'ok' ? flow.acknowledged : flow.sent, values[0])
    if (type === 'ok' && f === (flow.hasConsumer ? 'receive' : 'read-all'))
      for (const id of values) if (flow.sent.has(id)) note(flow.handled, id)
  }
  return [...flows.values()].filter(({ sent }) => sent.size > 0)
}
