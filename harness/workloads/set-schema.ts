/**
 * The op schema of the set workload. Each key is a grow-only set of integers, which the system stores as one object in
 * insertion order.
 *
 * Revisions work as in register-schema.ts, and are 0 for an empty set. Elements are positive integers, each added at
 * most once in a run, so an element that a read returns twice was duplicated by the system.
 *
 * | f         | invoke  | ok                                                     |
 * |-----------|---------|--------------------------------------------------------|
 * | append    | element | [revision, element]: the revision that the add made    |
 * | read-list | null    | [revision, elements], the whole set; [0, []] if empty  |
 *
 * A client that adds by compare-and-set reports `fail` if it is refused, because the element was definitely not added.
 */
import * as v from 'valibot'
import type { OpSchema } from '../core/history/op-schema.ts'

const element = v.pipe(v.number(), v.integer(), v.minValue(1))
const revision = v.pipe(v.number(), v.integer(), v.minValue(1))
const revisionOrNone = v.pipe(v.number(), v.integer(), v.minValue(0))

export const SET_SCHEMA = {
  append: { invoke: element, ok: v.tuple([revision, element]), keyed: true },
  'read-list': {
    invoke: v.null(),
    ok: v.tuple([revisionOrNone, v.array(element)]),
    keyed: true,
  },
} satisfies OpSchema
