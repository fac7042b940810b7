/** Functions for directed scenarios that keep a transaction open. They are described in systems/postgres/holding.ts. */
import * as v from 'valibot'
import type { OpSchema } from '../../core/history/op-schema.ts'

export const HOLDING_FUNCTIONS: OpSchema = {
  'count-held': { invoke: v.null(), ok: v.number(), keyed: false },
  'release-after': { invoke: v.number(), ok: v.number(), keyed: false },
}
