/** Validates a value from a user's plugin against a schema, and reports a mismatch as the plugin's error. */

import * as v from 'valibot'
import { PluginError } from '../core/errors.ts'
import { missingField } from '../core/file-schema.ts'
import { nearestName } from '../core/nearest.ts'

export const nonEmpty: v.GenericSchema<string> = v.pipe(v.string(), v.minLength(1))

type Blame = {
  readonly code: string
  /** The origin of the value, with which the error message begins. */
  readonly what: string
  readonly hint: string
}

/**
 * Validates the value against the schema. If it does not match, throws a PluginError with the given code, which names
 * the first invalid field.
 */
export function requireShape(schema: v.GenericSchema, value: unknown, { code, what, hint }: Blame): void {
  const result = v.safeParse(schema, value)
  if (result.success) return
  const [issue] = result.issues
  const field = v.getDotPath(issue)
  const why = field !== null && issue.expected === 'never' ? unknownField(field, schema) : issue.message
  throw new PluginError(code, `${what}: ${missingField(issue) ?? `${field === null ? '' : `${field}: `}${why}`}`, {
    hint,
    facts: { field },
  })
}

/**
 * Returns the message for an unknown field. It suggests a spelling only for top-level fields, whose valid names
 * `schema` has.
 */
function unknownField(field: string, schema: v.GenericSchema): string {
  const { entries = {} } = ('pipe' in schema ? (schema.pipe as readonly object[])[0] : schema) as { entries?: object }
  const nearest = nearestName(field, Object.keys(entries))
  return `there is no such field${nearest === undefined ? '' : `; did you mean '${nearest}'?`}`
}

export function nameTaken(from: string, what: string, name: string): PluginError {
  return new PluginError('PLUGIN_TWICE', `${from}: there is another ${what} named '${name}'`, {
    hint: 'Give yours another name.',
  })
}
