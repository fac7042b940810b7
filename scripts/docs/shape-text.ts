/**
 * Prints the schema of an op's value as one line of text, such as `[integer >= 1, null]`. For kinds of schema that op
 * schemas do not use, it prints valibot's own description.
 */
import type { GenericSchema } from 'valibot'
import type { Json } from '../../harness/core/json.ts'

/** The fields of a valibot schema object that are needed to print it. Each kind of schema has only some of them. */
type Parts = {
  readonly type: string
  readonly expects: string | null
  readonly literal?: Json
  readonly item?: Parts
  readonly items?: readonly Parts[]
  readonly options?: readonly (Parts | string | number)[]
  readonly entries?: Readonly<Record<string, Parts>>
  readonly wrapped?: Parts
  readonly pipe?: readonly (Parts & { readonly requirement?: unknown })[]
}

export function shapeText(schema: GenericSchema<Json>): string {
  return shape(schema as unknown as Parts)
}

function shape(parts: Parts): string {
  switch (parts.type) {
    case 'literal':
      return JSON.stringify(parts.literal)
    case 'number':
      return numberShape(parts)
    case 'array':
      return parts.item === undefined ? 'array' : `[${shape(parts.item)}, ...]`
    case 'tuple':
    case 'strict_tuple':
      return `[${(parts.items ?? []).map(shape).join(', ')}]`
    case 'object':
    case 'strict_object':
      return `{ ${Object.entries(parts.entries ?? {})
        .map(entry)
        .join(', ')} }`
    case 'union':
    case 'variant':
    case 'picklist':
      return (parts.options ?? [])
        .map((one) => (typeof one === 'object' ? shape(one) : JSON.stringify(one)))
        .join(' or ')
    case 'nullable':
      return parts.wrapped === undefined ? 'null' : `${shape(parts.wrapped)} or null`
    default:
      return parts.expects ?? parts.type
  }
}

function entry([name, value]: readonly [string, Parts]): string {
  const optional = value.type === 'optional' && value.wrapped !== undefined
  return optional ? `${name}?: ${shape(value.wrapped)}` : `${name}: ${shape(value)}`
}

function numberShape({ pipe = [] }: Parts): string {
  const word = pipe.some(({ type }) => type === 'integer') ? 'integer' : 'number'
  const bounds = pipe.flatMap(({ type, requirement }) => {
    if (type === 'min_value') return [` >= ${requirement}`]
    return type === 'max_value' ? [` <= ${requirement}`] : []
  })
  return `${word}${bounds.join(' and')}`
}
