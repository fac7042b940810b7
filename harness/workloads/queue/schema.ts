/**
 * The op schema of the queue workload. Each key is a queue. Messages are positive integers, each published at most once
 * in a run.
 *
 * | f       | invoke                            | ok                                        |
 * |---------|-----------------------------------|-------------------------------------------|
 * | declare | null                              | null                                      |
 * | publish | message                           | the same message: the broker confirmed it |
 * | consume | { credit, take, idleMs, crash }   | { deliveries, ended }                     |
 * | drain   | null                              | { deliveries, ended, ready, held }, and   |
 * |         |                                   | deadLetters if the queue has any          |
 *
 * A consume returns its deliveries in order of receipt, each as [message, redelivered, ms since the invocation,
 * acknowledged], where both flags are 0 or 1. `credit` limits the unacknowledged deliveries. The consume ends after
 * `take` deliveries, after `idleMs` without one, or near its deadline. With `crash`, the client dies at its last
 * delivery without acknowledging it. A consume that is not ok has acknowledged nothing.
 *
 * `ready` and `held` are the broker's counts of messages in the queue and at consumers, or null if it reports none.
 * `deadLetters` are deliveries from the dead-letter queue, whose remaining messages also count as ready and held.
 *
 * A publish that ends as info with the code UNCONFIRMED was sent without requesting a confirm.
 */
import * as v from 'valibot'
import type { OpSchema } from '../../core/history/op-schema.ts'

const message = v.pipe(v.number(), v.integer(), v.minValue(1))
const count = v.pipe(v.number(), v.integer(), v.minValue(0))
const flag = v.picklist([0, 1])
const deliveries = v.array(v.tuple([message, flag, count, flag]))
const received = {
  deliveries,
  ended: v.picklist(['taken', 'idle', 'deadline', 'cancelled', 'crashed', 'lost']),
}
const drained = { ...received, ready: v.nullable(count), held: v.nullable(count) }

export const QUEUE_SCHEMA = {
  declare: { invoke: v.null(), ok: v.null(), keyed: true },
  publish: { invoke: message, ok: message, keyed: true },
  consume: {
    invoke: v.strictObject({
      credit: v.pipe(count, v.minValue(1)),
      take: v.pipe(count, v.minValue(1)),
      idleMs: count,
      crash: v.boolean(),
    }),
    ok: v.strictObject(received),
    keyed: true,
  },
  drain: {
    invoke: v.null(),
    ok: v.union([v.strictObject(drained), v.strictObject({ ...drained, deadLetters: deliveries })]),
    keyed: true,
  },
} satisfies OpSchema
