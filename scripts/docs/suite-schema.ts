/**
 * Generates the JSON Schema of suite files from the table of options. Plugins add names, so it only suggests the shipped
 * ones. It knows neither ranges nor which options go together, so `ordeal suite` refuses some files that it accepts.
 */
import { NANOSECONDS } from '../../harness/core/duration.ts'
import { CELLS } from '../../harness/core/option-places.ts'
import { dashed, type NamedRow, type OptionName, rowsIn } from '../../harness/core/option-rows.ts'
import { VERDICTS } from '../../harness/core/option-values.ts'
import { keyHelp, SHIPPED_NAMES } from './option-types.ts'
import { indented, PLAN_SCHEMA_FILE } from './plan-schema.ts'

const ref = (name: string) => ({ $ref: `#/definitions/${name}` })
const anyOf = (...schemas: readonly object[]) => ({ anyOf: schemas })
const oneOrList = (items: object) => anyOf(items, { type: 'array', items })
const named = (examples: readonly string[]) => ({ type: 'string', minLength: 1, examples })

/** Ordeal reads every scalar of a suite as text, so `version: 3.5` and `nodes: '5'` are both right. */
const SCALAR = { type: ['string', 'number', 'boolean'] }
const TEXT = { ...SCALAR, minLength: 1 }
const PLAN = { $ref: `../${PLAN_SCHEMA_FILE}` }

const SCHEMA_OF_FORM = {
  text: TEXT,
  files: oneOrList(TEXT),
  names: oneOrList(TEXT),
  duration: { type: 'string', pattern: `^((\\d+|\\d*\\.\\d+) ?(${Object.keys(NANOSECONDS).join('|')}) ?)+$` },
  number: { type: ['number', 'string'], minimum: 0, pattern: '^[\\d.]+$' },
  switch: {
    type: ['boolean', 'string'],
    pattern: '^([Tt]rue|[Ff]alse|[Yy]es|[Nn]o|[Oo]n|[Oo]ff|TRUE|FALSE|YES|NO|ON|OFF)$',
  },
  list: oneOrList(TEXT),
  mapping: { type: 'object', additionalProperties: { type: [...SCALAR.type, 'null'] } },
}

const OWN_SCHEMAS: { readonly [name in OptionName]?: object } = {
  system: named(SHIPPED_NAMES.SystemName),
  workload: named(SHIPPED_NAMES.WorkloadName),
  nemesis: oneOrList(anyOf(named(SHIPPED_NAMES.NemesisName), PLAN)),
  scenario: named(SHIPPED_NAMES.ScenarioName),
  expect: { ...named(VERDICTS), pattern: '^(valid|(unknown|invalid)(:.+)?)$' },
  concurrency: { type: ['integer', 'string'], pattern: '^\\d+n?$' },
  seeds: oneOrList({ type: ['integer', 'string'], pattern: '^[\\d\\s.,-]+$' }),
  known: { type: 'object', additionalProperties: TEXT },
}

const ROWS = rowsIn(...CELLS)

/** Returns a mapping with every option. Spellings such as `fault-time` are patterns, which editors accept but do not offer. */
function withOptions(schemaOf: (key: string) => object, more: object = {}): object {
  const longKeys = ROWS.map(({ key }) => key).filter((key) => dashed(key) !== key)
  return {
    type: 'object',
    properties: { ...more, ...Object.fromEntries(ROWS.map(({ key }) => [key, schemaOf(key)])) },
    patternProperties: Object.fromEntries(longKeys.map((key) => [`^${dashed(key)}$`, schemaOf(key)])),
    additionalProperties: false,
  }
}

function optionSchema(row: NamedRow): object {
  const { choices, form } = row.kind
  return {
    description: keyHelp(row, 'run cell'),
    ...(OWN_SCHEMAS[row.name] ?? (choices ? { enum: choices } : SCHEMA_OF_FORM[form])),
  }
}

export function suiteSchemaText(): string {
  const cells = oneOrList(ref('cell'))
  const schema = {
    $schema: 'http://json-schema.org/draft-07/schema#',
    $comment: 'Written by `npm run docs`; changes here are overwritten.',
    title: 'A suite for ordeal',
    ...withOptions(ref, {
      $schema: { type: 'string' },
      budget: { description: 'The time that each shard may take, such as 20m.', ...SCHEMA_OF_FORM.duration },
      matrix: {
        description: 'Every combination of these values becomes a cell. A mapping sets several options at once.',
        ...withOptions((key) => oneOrList(anyOf(ref(key), ref('cell')))),
        additionalProperties: cells,
      },
      exclude: { description: 'Each entry removes the cells of the matrix that match all of its options.', ...cells },
      include: { description: 'These cells are added to those of the matrix.', ...cells },
    }),
    definitions: { cell: withOptions(ref), ...Object.fromEntries(ROWS.map((row) => [row.key, optionSchema(row)])) },
  }
  return `${indented(schema)}\n`
}
