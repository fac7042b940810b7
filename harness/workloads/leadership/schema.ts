/**
 * The operations of the workload `leadership`; core/election.ts describes their values.
 *
 * | f      | invoke           | ok                                                                              |
 * |--------|------------------|---------------------------------------------------------------------------------|
 * | leads  | null             | { token, validMs?, messages? }                                                  |
 * | act    | token            | the token with which the node writes to the outside resource; null: no write    |
 * | commit | { token, value } | { token, position?, preceding? } of a write inside the system; null: refused    |
 *
 * Ordeal is the outside resource: the answer to `act` is the write, and it arrives when the history records it.
 */
import * as v from 'valibot'
import type { OpSchema } from '../../core/history/op-schema.ts'

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0))

export const LEADERSHIP_SCHEMA = {
  leads: {
    invoke: v.null(),
    ok: v.strictObject({ token: v.nullable(count), validMs: v.exactOptional(count), messages: v.exactOptional(count) }),
    keyed: false,
  },
  act: { invoke: count, ok: v.nullable(count), keyed: false },
  commit: {
    invoke: v.strictObject({ token: count, value: count }),
    ok: v.nullable(
      v.strictObject({
        token: count,
        position: v.exactOptional(count),
        preceding: v.exactOptional(v.array(v.nullable(count))),
      }),
    ),
    keyed: false,
    optional: true,
  },
} satisfies OpSchema
