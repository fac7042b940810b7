/** Validates the script.json of an attempt before it runs again. */
import * as v from 'valibot'
import { ACCEPTED } from '../accept-option.ts'
import { parseFile } from '../file-schema.ts'
import { scenarioSchema } from '../scenario.ts'
import { type AttemptSpec, SCRIPT_RECORD_FORMAT, STALL_NAMES } from './script-record.ts'

export const attemptSchema = v.strictObject({
  format: v.literal(SCRIPT_RECORD_FORMAT),
  ...v.pick(scenarioSchema, ['plugins', 'system', 'version', 'image', 'sameImages', 'settings', 'nodes', 'limits'])
    .entries,
  ...v.pick(scenarioSchema, ['roles', 'attached', 'configuration', 'failsOnCrash', 'known']).entries,
  scenario: v.string(),
  form: v.string(),
  load: v.optional(v.pick(scenarioSchema, ['workload', 'rate', 'concurrency'])),
  seed: v.optional(scenarioSchema.entries.seed),
  monitors: scenarioSchema.entries.monitors,
  weakReads: v.optional(v.literal(true)),
  recoveryMs: v.optional(v.pipe(v.number(), v.minValue(0))),
  accept: v.optional(v.picklist(ACCEPTED.choices)),
  earlierStalls: v.optional(v.array(v.picklist(STALL_NAMES))),
  electionMs: v.optional(v.pipe(v.number(), v.minValue(0))),
  attempt: v.pipe(v.number(), v.integer(), v.minValue(1)),
  isOptional: v.optional(v.literal(true)),
})

/** Throws UsageError SCENARIO_FORMAT, which names the first invalid field. */
export function parseAttemptSpec(json: unknown): AttemptSpec {
  return parseFile(attemptSchema, json, {
    code: 'SCENARIO_FORMAT',
    what: 'stored attempt',
    hint: 'Correct that field, or run the scenario with `ordeal guarantees`.',
  }) as AttemptSpec
}
