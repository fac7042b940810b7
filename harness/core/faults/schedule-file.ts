/** Reads schedule.json, which a user may have edited. */
import * as v from 'valibot'
import { parseFile } from '../file-schema.ts'
import { EVERY_TARGET, type PlannedFault } from './fault.ts'

const count = v.pipe(v.number(), v.integer(), v.minValue(0))

const scheduleSchema = v.array(
  v.strictObject({
    id: v.optional(count),
    atNs: count,
    durationNs: v.pipe(count, v.minValue(1)),
    fault: v.strictObject({
      type: v.string(),
      target: v.picklist(EVERY_TARGET),
      role: v.optional(v.string()),
      parameters: v.optional(v.record(v.string(), v.unknown()), {}),
    }),
    afterElectionNs: v.optional(count),
    awaitsRecoveryNs: v.optional(count),
    awaitsFailoverNs: v.optional(count),
    nodes: v.optional(v.array(v.string())),
  }),
)

export const SCHEDULE_HINT =
  'docs/reference/stored-formats.md describes the file. The plan.yaml of a run is easier to edit.'

/**
 * Returns the faults in the order of the file, and numbers them so. Throws UsageError SCHEDULE_FORMAT, which names the
 * first invalid field.
 */
export function parseSchedule(json: unknown): readonly PlannedFault[] {
  const faults = parseFile(scheduleSchema, json, { code: 'SCHEDULE_FORMAT', what: 'schedule', hint: SCHEDULE_HINT })
  return faults.map(({ id: _, ...fault }, id) => ({ id, ...fault }) as PlannedFault)
}
