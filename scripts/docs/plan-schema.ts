/**
 * Generates the JSON Schema that gives editors completion for plans, from the tables that the reader uses. It is draft 7, which editors
 * support best. It cannot compare times or check the range of a value with a unit, so the reader refuses some plans that it accepts.
 */
import type { Units } from '../../harness/core/amount.ts'
import { NANOSECONDS } from '../../harness/core/duration.ts'
import { CALL_MOMENTS, FILE_CALLS, LATER_CALLS, PATH_MATCHES } from '../../harness/core/faults/file-points.ts'
import { declaredParameters, helpText, type Parameter } from '../../harness/core/plan/declaration.ts'
import * as grammar from '../../harness/core/plan/grammar.ts'
import { type Planner, parameterKeys, parametersOf } from '../../harness/core/plan/parameters.ts'
import { shortName, unitOf } from '../../harness/core/plan/quantity.ts'
import { IT, NODE_WORDS } from '../../harness/core/plan/step.ts'
import { MESSAGE_TYPES } from '../../harness/core/raft/message.ts'
import { familyOn } from '../../nemesis/families/real-files.ts'
import { BUILT_IN_FAMILIES, MISHAPS } from '../../nemesis/index.ts'

export const PLAN_SCHEMA_FILE = 'nemesis/plan.schema.json'

type Schema = { readonly [keyword: string]: unknown }
type Schemas = { readonly [key: string]: Schema }

const ref = (name: string): Schema => ({ $ref: `#/definitions/${name}` })
const anyOf = (...schemas: readonly Schema[]): Schema => ({ anyOf: schemas })
const listOf = (items: Schema, more: Schema = {}): Schema => ({ type: 'array', items, ...more })
const oneOrList = (item: Schema): Schema => anyOf(item, listOf(item))
const hasAny = (keys: readonly string[]): Schema => anyOf(...keys.map((key) => ({ required: [key] })))
const each = (keys: readonly string[], schema: Schema): Schemas => Object.fromEntries(keys.map((key) => [key, schema]))
const mapping = (properties: Schemas, more: Schema = {}): Schema => ({
  type: 'object',
  properties,
  additionalProperties: false,
  ...more,
})
const provided = (condition: Schema, then: Schema): Schema => ({ if: condition, then })

const COUNT = { type: 'integer', minimum: 1 }
const TEXT = { type: ['string', 'number'], minLength: 1 }
const [TIME, NODES, NAMES] = [ref('time'), ref('nodes'), ref('names')]
const WHERE = { nodes: NAMES, node: NAMES }

function quantity(units: Units, signs: string, example: string): Schema {
  const pattern = `^[${signs}]?((\\d+|\\d*\\.\\d+) ?(${Object.keys(units).join('|')}) ?)+$`
  return anyOf(
    { type: 'string', pattern, examples: [example], patternErrorMessage: `Give a unit, as in ${example}.` },
    { const: 0 },
  )
}

/** Gives each key of a table its schema and its description. Draft 7 ignores whatever stands beside `$ref`, hence `allOf`. */
function described<Table extends { readonly [key: string]: string }>(
  table: Table,
  schemas: { readonly [key in keyof Table]: Schema },
): Schemas {
  return Object.fromEntries(
    Object.entries(table).map(([key, description]) => [key, { description, allOf: [schemas[key]] }]),
  )
}

const GLOB = { type: 'string', minLength: 1 }

function triggerSchema(): Schema {
  const type = { enum: MESSAGE_TYPES }
  const operation = mapping({
    nth: COUNT,
    f: TEXT,
    type: { enum: grammar.OPERATION_TYPES },
    key: TEXT,
    value: {},
    ...WHERE,
  })
  const bounds = {
    ...each(grammar.MESSAGE_BOUNDS, { type: 'integer', minimum: 0 }),
    ...each(grammar.MESSAGE_FLAGS, { type: 'boolean' }),
  }
  const anywhere = anyOf(NAMES, { enum: [null, true] })
  const kinds = described(grammar.TRIGGER_KEYS, {
    log: TEXT,
    mark: TEXT,
    file: GLOB,
    start: anywhere,
    exit: anywhere,
    operation: anyOf(COUNT, operation),
    message: anyOf(type, mapping({ type, from: NAMES, to: NAMES, ...bounds }, { required: ['type'] })),
  })
  const ofFile = described(grammar.FILE_KEYS, {
    call: { enum: FILE_CALLS },
    to: GLOB,
    match: { enum: PATH_MATCHES },
    later: { enum: LATER_CALLS },
    of: GLOB,
    nth: COUNT,
    moment: { enum: CALL_MOMENTS },
  })
  const rules = {
    oneOf: Object.keys(kinds).map((key) => ({ required: [key] })),
    dependencies: each(Object.keys(ofFile), { required: ['file'] }),
  }
  return anyOf({ enum: grammar.TRIGGER_WORDS }, mapping({ ...kinds, ...ofFile, ...WHERE }, rules))
}

/** Returns the schemas of a parameter's values without a unit. `drawn` has 0 if runs write that for a parameter that a fault does not use. */
function valueSchemas(parameter: Parameter, drawn: readonly unknown[] = []): readonly Schema[] {
  if ('choices' in parameter) return [{ enum: parameter.choices }]
  if ('example' in parameter && parameter.isMapping)
    return [{ type: 'object', additionalProperties: { type: ['string', 'number', 'boolean'] } }]
  if ('example' in parameter) return [GLOB, ...(parameter.mayBeList ? [{ type: 'array', minItems: 1 }] : [])]
  return [
    {
      type: 'integer',
      minimum: drawn.includes(0) ? Math.min(0, parameter.min) : parameter.min,
      maximum: parameter.max,
    },
  ]
}

function parametersSchemas(owner: Planner): Schemas {
  const schemaOf = (key: string): Schema => {
    const meant = Object.entries(declaredParameters(owner)).filter(([name]) => key === name || key === shortName(name))
    if (meant.length === 0) throw new Error(`Declare '${key}' in the \`parameters\` of ${owner.type}.`)
    const values = meant.flatMap(([name, parameter]) => {
      const unit = unitOf(name)
      return [
        ...(unit === undefined ? [] : [quantity(unit.units, '+-', unit.example)]),
        ...(key === name ? valueSchemas(parameter, parametersOf(owner).get(name)) : []),
      ]
    })
    return { description: meant.map(([, parameter]) => helpText(parameter)).join(' '), ...anyOf(...values) }
  }
  return Object.fromEntries(parameterKeys(owner).map((key) => [key, schemaOf(key)]))
}

/** Returns the schema rule that a step with this action may have only the keys in `own` and the keys common to all steps. */
function onlyBeside(
  verb: string,
  own: readonly string[],
  properties: Schemas = {},
  unless: readonly string[] = [],
): Schema {
  const keys = [
    verb,
    ...own,
    ...Object.keys(properties),
    ...Object.keys({ ...grammar.TIMING_KEYS, ...grammar.EXACT_KEY }),
  ]
  const condition = { required: [verb], ...(unless.length > 0 && { not: hasAny(unless) }) }
  return provided(condition, { properties, propertyNames: { pattern: `^(${keys.join('|')})$` } })
}

function verbRules(): readonly Schema[] {
  const keys = [...Object.keys(grammar.LASTING_KEYS), 'was', 'with']
  const verbs = [
    ...[...BUILT_IN_FAMILIES, ...MISHAPS].map((family) => ({ ...familyOn('containers', family), keys })),
    // The parameters beside `fault` depend on the family that it names.
    ...Object.entries(grammar.VERBS).flatMap(([type, verb]) => (verb.takes === 'family' ? [] : { ...verb, type })),
  ]
  return verbs.map((verb) => {
    // A key such as 'rate' is a verb, except in a step of another verb that has a parameter of that name.
    const takers = verbs.filter((other) => parameterKeys(other).includes(verb.type)).map(({ type }) => type)
    const unless = grammar.RESERVED_VERBS.includes(verb.type) ? [] : [...takers, 'fault']
    return onlyBeside(verb.type, verb.keys ?? [], parametersSchemas(verb), unless)
  })
}

function stepSchema(): Schema {
  const sides = anyOf(
    listOf(NODES, { minItems: 2, maxItems: 2 }),
    mapping({ from: NODES, to: NODES }, { required: ['from', 'to'] }),
  )
  const taken = { sides, time: TIME, steps: ref('steps'), parallel: ref('parallel'), family: { type: 'string' } }
  const verbs = {
    ...Object.fromEntries(
      [...BUILT_IN_FAMILIES, ...MISHAPS].map(({ type, summary }) => [
        type,
        { description: `This fault ${summary}.`, allOf: [ref('hit')] },
      ]),
    ),
    ...Object.fromEntries(
      Object.entries(grammar.VERBS).map(([verb, { help, takes, family }]) => [
        verb,
        {
          description: help,
          allOf: [takes === undefined ? ref(family === undefined ? 'nodes' : 'hit') : taken[takes]],
        },
      ]),
    ),
  }
  const timing = described(grammar.TIMING_KEYS, {
    at: { allOf: [TIME, { not: { type: 'string', pattern: '^[+]' } }] },
    when: triggerSchema(),
    after: TIME,
    within: TIME,
    times: anyOf(COUNT, { const: 'forever' }),
    during: TIME,
    every: TIME,
    as: { type: 'string', not: { enum: [...NODE_WORDS, IT] } },
    background: { type: 'boolean' },
    tolerance: TIME,
  })
  const others = {
    ...described(grammar.EXACT_KEY, { exact: { type: 'boolean' } }),
    ...described(grammar.LASTING_KEYS, { for: TIME, flap: TIME }),
    ...described(grammar.VERB_KEYS, {
      with: { type: 'object' },
      was: { type: 'string' },
      by: quantity(NANOSECONDS, '+-', '+30s'),
      nodes: ref('hit'),
    }),
  }
  const onlyWaits = { propertyNames: { enum: Object.keys(timing) }, ...hasAny(['at', 'when', 'after']) }
  return {
    type: 'object',
    properties: { ...verbs, ...timing, ...others },
    dependencies: {
      exact: ['when'],
      flap: ['for'],
      fault: ['nodes'],
      lag: ['by'],
      every: { not: { required: ['when'] } },
    },
    allOf: [...verbRules(), provided({ not: hasAny(Object.keys(verbs)) }, onlyWaits)],
  }
}

function planSchema(): Schema {
  const word = { type: 'string', pattern: '^[^\\s,]+$', examples: [...NODE_WORDS, IT, 'n1'] }
  const narrowed = mapping({ role: word, not: ref('hit'), count: anyOf(COUNT, { const: 'all' }) }, { minProperties: 1 })
  // User-defined fault names are unknown here, so a plan that loads any (`families`) gets completion but no validation of its steps.
  const anySteps = listOf(anyOf(ref('steps'), {}))
  const settings = described(grammar.PLAN_KEYS, {
    summary: TEXT,
    time: TIME,
    nodes: COUNT,
    tolerance: TIME,
    families: oneOrList({ type: 'string' }),
    drawn: oneOrList({ type: 'string' }),
    steps: anyOf(anySteps, ref('step')),
    parallel: anyOf(anySteps, ref('step')),
  })
  const checked = provided(
    { not: { required: ['families'] } },
    { properties: { steps: ref('steps'), parallel: ref('parallel') } },
  )
  const whole = mapping(
    { $schema: { type: 'string' }, ...settings },
    { oneOf: [{ required: ['steps'] }, { required: ['parallel'] }], ...checked },
  )
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    $comment: 'Written by `npm run docs`; changes here are overwritten.',
    title: 'A plan of faults for ordeal',
    ...anyOf(whole, ref('steps')),
    definitions: {
      time: quantity(NANOSECONDS, '+', '3s'),
      nodes: anyOf(word, listOf(NODES, { minItems: 1 }), narrowed),
      hit: anyOf(NODES, { type: 'array', maxItems: 0 }),
      names: oneOrList(word),
      steps: oneOrList(ref('step')),
      parallel: oneOrList(ref('steps')),
      step: stepSchema(),
    },
  }
}

/** Each rule and each key of a step gets one line, so that a change shows as a short difference. */
export function indented(json: unknown, depth = 0): string {
  if (depth === 4 || typeof json !== 'object' || json === null) return JSON.stringify(json)
  const isList = Array.isArray(json)
  const margin = '  '.repeat(depth)
  const lines = Object.entries(json).map(
    ([key, value]) => `${margin}  ${isList ? '' : `"${key}": `}${indented(value, depth + 1)}`,
  )
  return `${isList ? '[' : '{'}\n${lines.join(',\n')}\n${margin}${isList ? ']' : '}'}`
}

export function planSchemaText(): string {
  return `${indented(planSchema())}\n`
}
