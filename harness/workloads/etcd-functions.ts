/**
 * The schemas of functions that only etcd's client has, for scenarios about etcd itself. No model checks them.
 *
 * | f       | invoke                   | ok                                                                               |
 * |---------|--------------------------|----------------------------------------------------------------------------------|
 * | compact | revision                 | the same revision                                                                |
 * | watch   | { prefix, start, until } | { created, canceled, events: [[revision, key, ms]], progress: [[revision, ms]] } |
 *
 * `start` and `until` are revisions.
 */
import * as v from 'valibot'
import type { OpSchema } from '../core/history/op-schema.ts'
import type { Json } from '../core/json.ts'

const revision = v.pipe(v.number(), v.integer(), v.minValue(0))
const ms = v.pipe(v.number(), v.minValue(0))

export const ETCD_FUNCTIONS = {
  compact: { invoke: revision, ok: revision, keyed: false, outsideModel: true },
  /** Starts a compaction, and returns before the old revisions have been removed. */
  'start-compaction': { invoke: revision, ok: revision, keyed: false, outsideModel: true },
  /** Rewrites the database file of the node. */
  defragment: { invoke: v.null(), ok: v.null(), keyed: false, outsideModel: true },
  /** Deletes a register. Returns the store's revision and the number of deleted keys. */
  delete: { invoke: v.null(), ok: v.tuple([revision, v.picklist([0, 1])]), keyed: true, outsideModel: true },
  watch: {
    invoke: v.strictObject({ prefix: v.string(), start: revision, until: revision }),
    ok: v.strictObject({
      created: v.nullable(revision),
      canceled: v.nullable(v.string()),
      events: v.array(v.tuple([revision, v.string(), ms])),
      progress: v.array(v.tuple([revision, ms])),
    }),
    keyed: false,
    outsideModel: true,
  },
} satisfies OpSchema

/** Returns the revision in the result of a successful read, write or delete. etcd's client always includes one. */
export function revisionIn(answer: Json | undefined): number {
  return Array.isArray(answer) ? Number(answer[0]) : Number.NaN
}
