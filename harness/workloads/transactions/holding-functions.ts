/**
 * The schemas of two operations with which a directed scenario counts the transactions that PostgreSQL's clients keep
 * open, and lets them finish. systems/postgres/holding.ts describes them.
 */
import * as v from 'valibot'
import type { OpSchema } from '../../core/history/op-schema.ts'

export const HOLDING_FUNCTIONS: OpSchema = {
  'count-held': { invoke: v.null(), ok: v.number(), keyed: false },
  'release-after': { invoke: v.number(), ok: v.number(), keyed: false },
}
