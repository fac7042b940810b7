/** The op schema of a compacted log. core/tables.ts explains the values. */
import * as v from 'valibot'
import type { OpSchema } from '../../core/history/op-schema.ts'
import { PUT, PUT_ATOMICALLY, READ_TABLE, TAKE_LEAD } from '../../core/tables.ts'

const natural = v.pipe(v.number(), v.integer(), v.minValue(0))
const record = v.strictTuple([natural, v.nullable(natural)])
const stored = v.strictTuple([v.nullable(natural), record])
const transaction = v.strictObject({
  records: v.array(record),
  ending: v.exactOptional(v.picklist(['abort', 'abandon'])),
  isLast: v.exactOptional(v.literal(true)),
})
const table = v.strictObject({
  replica: v.string(),
  next: natural,
  end: natural,
  records: natural,
  rows: v.array(v.strictTuple([natural, natural, natural])),
})

export const COMPACTED_LOG_SCHEMA: OpSchema = {
  [PUT]: { invoke: record, ok: stored, keyed: true },
  [PUT_ATOMICALLY]: { invoke: transaction, ok: v.array(stored), keyed: true, optional: true },
  [READ_TABLE]: { invoke: v.null(), ok: table, keyed: true },
  [TAKE_LEAD]: { invoke: v.null(), ok: v.boolean(), keyed: true, optional: true, service: 'none' },
}
