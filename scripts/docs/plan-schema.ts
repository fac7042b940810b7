/**
 * Generates the JSON Schema that gives editors completion for plans, from the tables that the reader uses. It is draft 7, which editors
 * support best. It cannot compare times or check the range of a parameter, so the reader refuses some plans that it accepts.
 */
import type { FaultFamily } from '../../harness/contracts/nemesis.ts'
import type { Units } from '../../harness/core/amount.ts'
import { NANOSECONDS } from '../../harness/core/duration.ts'
import { CALL_MOMENTS, FILE_CALLS } from '../../harness/core/faults/disk-faults.ts'
import * as grammar from '../../harness/core/plan/grammar.ts'
import { parameterKeys } from '../../harness/core/plan/parameters.ts'
import { IT, NODE_WORDS } from '../../harness/core/plan/step.ts'
import { MESSAGE_TYPES } from '../../harness/core/raft/message.ts'
import { BUILT_IN_FAMILIES, MISHAPS } from '../../nemesis/index.ts'
import { type DescribedParameter, describedParameters } from './plan-parameters.ts'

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
  const ofFile = described(grammar.FILE_KEYS, { call: { enum: FILE_CALLS }, moment: { enum: CALL_MOMENTS } })
  const rules = {
    oneOf: Object.keys(kinds).map((key) => ({ required: [key] })),
    dependencies: each(Object.keys(ofFile), { required: ['file'] }),
  }
  return anyOf({ enum: grammar.TRIGGER_WORDS }, mapping({ ...kinds, ...ofFile, ...WHERE }, rules))
}

function parametersSchemas(family: FaultFamily): Schemas {
  const parameters = describedParameters(family)
  const valuesOf = (key: string, { name, unit, examples, isText }: DescribedParameter): readonly Schema[] => [
    ...(unit === undefined ? [] : [quantity(unit.units, '+-', unit.example)]),
    ...(name === 'command' ? [{ type: 'array', minItems: 1 }] : []),
    ...(key === name
      ? [typeof examples[0] === 'number' ? { type: 'integer' } : isText ? GLOB : { enum: examples }]
      : []),
  ]
  return Object.fromEntries(
    parameterKeys(family).map((key) => {
      const meant = parameters.filter(({ name, short }) => key === name || key === short)
      return [
        key,
        {
          description: meant.map(({ meaning }) => meaning).join(' '),
          ...anyOf(...meant.flatMap((one) => valuesOf(key, one))),
        },
      ]
    }),
  )
}

/** Returns the schema rule that a step with this action may have only the keys in `own` and the keys common to all steps. */
function onlyBeside(
  verb: string,
  own: readonly string[],
  properties: Schemas = {},
  unless: readonly string[] = [],
): Schema {
  const keys = [verb, ...own, ...Object.keys(properties), ...Object.keys(grammar.TIMING_KEYS)]
  const condition = { required: [verb], ...(unless.length > 0 && { not: hasAny(unless) }) }
  return provided(condition, { properties, propertyNames: { pattern: `^(${keys.join('|')})$` } })
}

function verbRules(): readonly Schema[] {
  const lasting = Object.keys(grammar.LASTING_KEYS)
  const port = { description: 'Only the packets to and from this TCP port are affected.', ...COUNT }
  const ofFamily = (family: FaultFamily): Schema => {
    const parameters = parametersSchemas(family)
    // A key such as 'rate' names a fault family, except in a step of another family that has a parameter of that name.
    const takers = BUILT_IN_FAMILIES.filter((other) => parameterKeys(other).includes(family.type)).map(
      ({ type }) => type,
    )
    return onlyBeside(family.type, [...lasting, 'was', 'with'], parameters, [...takers, 'fault'])
  }
  return [
    ...[...BUILT_IN_FAMILIES, ...MISHAPS].map(ofFamily),
    onlyBeside('isolate', [...lasting, 'was']),
    onlyBeside('skew', [...lasting, 'was', 'by']),
    onlyBeside('cut', lasting, { port }),
    onlyBeside('lag', [...lasting, 'by'], { port }),
    onlyBeside('elect', ['for']),
    ...['heal', 'wait', 'choose', 'steps', 'parallel', 'await-ready', 'await-sync'].map((verb) => onlyBeside(verb, [])),
  ]
}

function stepSchema(): Schema {
  const sides = anyOf(
    listOf(NODES, { minItems: 2, maxItems: 2 }),
    mapping({ from: NODES, to: NODES }, { required: ['from', 'to'] }),
  )
  const verbs = {
    ...Object.fromEntries(
      [...BUILT_IN_FAMILIES, ...MISHAPS].map(({ type, summary }) => [
        type,
        { description: `This fault ${summary}.`, allOf: [ref('hit')] },
      ]),
    ),
    ...described(grammar.LATER_ACTION_KEYS, { lag: sides, 'await-ready': NODES, 'await-sync': NODES }),
    ...described(grammar.ACTION_KEYS, {
      isolate: ref('hit'),
      skew: ref('hit'),
      cut: sides,
      heal: NODES,
      wait: TIME,
      choose: NODES,
      elect: NODES,
      steps: ref('steps'),
      parallel: ref('parallel'),
      fault: { type: 'string' },
    }),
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
    dependencies: { flap: ['for'], fault: ['nodes'], lag: ['by'], every: { not: { required: ['when'] } } },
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
