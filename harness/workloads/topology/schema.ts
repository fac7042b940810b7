/** The op schema of objects that come and go. core/topology.ts explains the values. */
import * as v from 'valibot'
import type { OpSchema } from '../../core/history/op-schema.ts'
import { MAKE_OBJECT, READ_OBJECT, RELEASE_OBJECT, REMOVE_OBJECT, USE_OBJECT } from '../../core/topology.ts'

const integer = v.pipe(v.number(), v.integer())
const request = v.strictObject({
  kind: v.string(),
  isOwned: v.exactOptional(v.literal(true)),
  keeps: v.exactOptional(v.string()),
  mayUseFormerLife: v.exactOptional(v.literal(true)),
  content: v.exactOptional(integer),
  former: v.exactOptional(v.array(integer)),
  kept: v.exactOptional(v.array(integer)),
  id: v.exactOptional(v.string()),
})
const state = v.strictObject({
  exists: v.boolean(),
  id: v.exactOptional(v.string()),
  contents: v.exactOptional(v.array(integer)),
  isOfOwner: v.exactOptional(v.literal(true)),
  isAbandoned: v.exactOptional(v.boolean()),
})
const CHANGE = { invoke: request, ok: request, keyed: true }

export const TOPOLOGY_SCHEMA: OpSchema = {
  [MAKE_OBJECT]: CHANGE,
  [USE_OBJECT]: CHANGE,
  [REMOVE_OBJECT]: CHANGE,
  [RELEASE_OBJECT]: { ...CHANGE, optional: true, service: 'none' },
  [READ_OBJECT]: { invoke: request, ok: state, keyed: true },
}
