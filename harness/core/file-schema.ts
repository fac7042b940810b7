/** Validates files that users may edit by hand, with error messages that name the invalid field. */
import * as v from 'valibot'
import { UsageError } from './errors.ts'
import { unknownName } from './nearest.ts'

type AnySchema = v.GenericSchema
type Issue = v.BaseIssue<unknown>

/**
 * Returns the parsed JSON if it matches the schema. Otherwise throws UsageError `code` for the first invalid field, and
 * suggests the nearest valid name for an unknown field. `what` names the kind of file, as in 'not a scenario'.
 */
export function parseFile<Schema extends AnySchema>(
  schema: Schema,
  json: unknown,
  { code, what, hint }: { readonly code: string; readonly what: string; readonly hint: string },
): v.InferOutput<Schema> {
  const result = v.safeParse(schema, json)
  if (result.success) return result.output
  const issue: Issue = result.issues[0]
  const path = v.getDotPath(issue) ?? 'top level'
  const field = issue.path?.at(-1)?.key
  if (issue.type === 'strict_object' && issue.expected === 'never' && typeof field === 'string') {
    const { message, hint: names, facts } = unknownName(code, 'field', field, fieldsAround(schema, issue))
    const where = path === field ? '' : ` in ${path.slice(0, -field.length - 1)}`
    throw new UsageError(code, `not a ${what}: ${message}${where}`, {
      ...(names === undefined ? {} : { hint: names }),
      facts,
    })
  }
  throw new UsageError(code, `not a ${what}: ${missingField(issue) ?? `${path}: ${issue.message}`}`, { hint })
}

/** Returns a sentence if the issue is that a required field is missing. Valibot calls that an invalid key. */
export function missingField({ path, input }: Issue): string | undefined {
  const keys = (path ?? []).map(({ key }) => String(key))
  const field = keys.pop()
  if (field === undefined || input !== undefined) return undefined
  return `the field '${field}' is missing${keys.length === 0 ? '' : ` in ${keys.join('.')}`}`
}

/** Returns the valid field names of the object in which the validation issue occurred. */
function fieldsAround(schema: AnySchema, { path = [] as never }: Issue): readonly string[] {
  let at = schema as Partial<Inner>
  for (const { key } of path.slice(0, -1)) {
    at = bare(at)
    at = at.entries?.[String(key)] ?? at.item ?? at.value ?? {}
  }
  return Object.keys(bare(at).entries ?? {})
}

/**
 * The fields in which a valibot schema keeps its nested schemas, such as an object's `entries` or an array's `item`.
 */
type Inner = {
  readonly wrapped: Partial<Inner>
  readonly entries: { readonly [name: string]: Partial<Inner> }
  readonly item: Partial<Inner>
  readonly value: Partial<Inner>
}

/** Unwraps schemas such as `optional`. A pipe needs no unwrapping, since it has all properties of its first schema. */
function bare(schema: Partial<Inner>): Partial<Inner> {
  return schema.wrapped === undefined ? schema : bare(schema.wrapped)
}
