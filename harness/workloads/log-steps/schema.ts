/**
 * The op schema of transactions and consumer groups on logs. A client has one producer and one consumer, and all
 * subscribers form one group. The operations name no key.
 *
 * | f                             | value                                                            |
 * |-------------------------------|------------------------------------------------------------------|
 * | txn                           | steps, which run in one transaction                              |
 * | send, poll, commit            | steps, which run without a transaction                           |
 * | subscribe, assign             | the logs that the consumer reads from now on                     |
 * | assign-from-beginning         | the same for a new consumer, which starts at the first records   |
 * | crash                         | null; the client drops its producer and its consumer             |
 *
 * | step as invoked               | as answered                                                      |
 * |-------------------------------|------------------------------------------------------------------|
 * | ['send', log, value, input?]  | [offset, value] in place of the value; `input` is [log, offset]  |
 * | ['poll']                      | ['poll', { log: [[offset, value], ...] }], after its rebalances  |
 * | ['commit', offsets?]          | with the offsets, by default those behind the operation's polls  |
 * | ['abort'], ['abandon']        | the last step: the client aborts, or drops its producer          |
 *
 * A failed or unknown operation keeps the steps as invoked. docs/reference/checking-a-history.md has the checker's rules.
 */
import * as v from 'valibot'
import type { OpSchema } from '../../core/history/op-schema.ts'

const value = v.pipe(v.number(), v.integer(), v.minValue(1))
const natural = v.pipe(v.number(), v.integer(), v.minValue(0))
const logs = v.array(v.string())
const input = v.tuple([v.string(), natural])
const offsets = v.strictTuple([v.literal('commit'), v.record(v.string(), natural)])

function sends<Sent extends v.GenericSchema>(sent: Sent) {
  return [
    v.strictTuple([v.literal('send'), v.string(), sent]),
    v.strictTuple([v.literal('send'), v.string(), sent, input]),
  ] as const
}

const invoked = v.union([...sends(value), offsets, v.strictTuple([v.picklist(['poll', 'commit', 'abort', 'abandon'])])])
const answered = v.union([
  ...sends(v.tuple([v.nullable(natural), value])),
  offsets,
  v.strictTuple([v.literal('poll'), v.record(v.string(), v.array(v.tuple([natural, value])))]),
  v.strictTuple([v.picklist(['assigned', 'revoked', 'lost', 'rebalanced']), logs]),
])

const STEPS = { invoke: v.array(invoked), ok: v.array(answered), keyed: false }
const LOGS = { invoke: logs, ok: logs, keyed: false }

/** Operation types marked `optional` occur only under some of the workload's settings. */
export const LOG_STEPS_SCHEMA: OpSchema = {
  txn: { ...STEPS, optional: true },
  send: { ...STEPS, optional: true },
  poll: STEPS,
  commit: { ...STEPS, optional: true },
  subscribe: { ...LOGS, optional: true },
  assign: { ...LOGS, optional: true },
  'assign-from-beginning': LOGS,
  crash: { invoke: v.null(), ok: v.null(), keyed: false },
}

/**
 * In a scripted scenario, an operation's key names a client that lives for the whole run. Its transactions pause before each send
 * and before they commit or abort. The operation `advance` releases the paused call, and waits for it to finish.
 */
export const NAMED_CLIENT_SCHEMA: OpSchema = {
  txn: { ...STEPS, keyed: true },
  send: { ...STEPS, keyed: true },
  poll: { ...STEPS, keyed: true },
  'assign-from-beginning': { ...LOGS, keyed: true },
  advance: { invoke: v.null(), ok: v.null(), keyed: true },
}
