/** The op schema of the watch workload. harness/core/watch.ts explains the fields. */
import * as v from 'valibot'
import type { OpSchema } from '../../core/history/op-schema.ts'
import { CHANGE, WATCH_STREAM } from '../../core/watch.ts'
import { ETCD_FUNCTIONS } from '../etcd-functions.ts'

const natural = v.pipe(v.number(), v.integer(), v.minValue(0))
const amount = v.exactOptional(natural)
const flag = v.exactOptional(v.boolean())
const seen = v.union([natural, v.string()])
const previous = v.nullable(v.tuple([natural, seen]))

const options = v.strictObject({
  key: v.string(),
  prefix: flag,
  start: natural,
  only: v.exactOptional(v.picklist(['put', 'delete'])),
  previous: flag,
  fragments: flag,
  progress: flag,
  resumed: flag,
  createAfterMs: amount,
  cancelAfterMs: amount,
})

const message = v.union([
  v.strictObject({
    events: v.array(v.tuple([natural, v.string(), v.nullable(seen), previous])),
    more: v.exactOptional(v.literal(true)),
  }),
  v.strictObject({ progress: natural }),
  v.strictObject({ compacted: natural }),
  v.strictObject({ canceled: v.string() }),
  v.strictObject({ sent: v.picklist(['progress', 'cancel']) }),
])

export const WATCH_SCHEMA = {
  [CHANGE]: {
    invoke: v.strictObject({ writes: v.array(v.tuple([v.string(), v.nullable(natural)])), valueBytes: amount }),
    ok: v.strictObject({ revision: natural, previous: v.array(previous) }),
    keyed: false,
    outsideModel: true,
  },
  [WATCH_STREAM]: {
    invoke: v.strictObject({
      watches: v.array(options),
      ms: natural,
      until: amount,
      progressEveryMs: amount,
      stallMs: amount,
    }),
    ok: v.strictObject({
      watches: v.array(v.strictObject({ created: v.nullable(natural), messages: v.array(message) })),
      broken: v.exactOptional(v.string()),
    }),
    keyed: false,
    outsideModel: true,
  },
  compact: ETCD_FUNCTIONS.compact,
  defragment: { ...ETCD_FUNCTIONS.defragment, optional: true },
} satisfies OpSchema
