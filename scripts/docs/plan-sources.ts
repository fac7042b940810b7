/**
 * Generates TypeScript from the declarations of fault families and verbs. The families are written against harness/core/ and
 * harness/contracts/, so these folders cannot import them, and get what they must know about them in this way.
 */
import type { FaultFamily } from '../../harness/contracts/nemesis.ts'
import { type DeclaredParameters, declaredParameters, type Parameter } from '../../harness/core/plan/declaration.ts'
import { methodName, VERBS, type VerbDeclaration } from '../../harness/core/plan/grammar.ts'
import { parametersOf } from '../../harness/core/plan/parameters.ts'
import { shortName } from '../../harness/core/plan/quantity.ts'
import { Random } from '../../harness/core/random.ts'
import { BUILT_IN_FAMILIES, MISHAPS } from '../../nemesis/index.ts'
import { wrapped } from '../../reports/format.ts'

const HEAD =
  '/** `npm run docs` writes this file from the declarations of fault families and verbs. Change those instead. */'
const FAMILIES: readonly FaultFamily[] = [...BUILT_IN_FAMILIES, ...MISHAPS]
const WIDTH = 150

/** The kinds of action that checkers and reports ask about. */
const STEP_KINDS = [
  'process kill',
  'process power',
  'process pause',
  'data wipe',
  'data restore',
  'clock set',
  'clock jump',
  'wall-clock set',
  'disk flip',
  'disk truncate',
  'disk lie',
  'disk fail-sync',
  'disk fail-call',
]
/** A family always takes a kind of action if this many random faults do. */
const DRAWS = 100

/** Returns the text of each generated file, by its path. */
export function generatedSources(): ReadonlyMap<string, string> {
  return new Map([
    ['harness/core/faults/built-in.generated.ts', factsSource()],
    ['harness/contracts/plan-verbs.generated.ts', typesSource()],
  ])
}

function factsSource(): string {
  const names = (families: readonly FaultFamily[]) => families.map(({ type }) => literal(type)).join(', ')
  const onLinks = FAMILIES.filter(({ needs }) => needs.some((port) => ['links', 'quality', 'rate'].includes(port)))
  const rows = STEP_KINDS.map((kind) => `'${kind}': [${names(FAMILIES.filter((each) => alwaysTakes(each, kind)))}],`)
  return `${HEAD}

/** The built-in families that are verbs of plans. */
export const FAMILY_VERBS: readonly string[] = [
${indent([names(FAMILIES)], '')}
]

/** The families that act on the links between nodes. */
export const ON_LINKS: readonly string[] = [
${indent([names(onLinks)], '')}
]

/** For each kind of action, the built-in families whose faults always perform it. */
export const FAMILIES_WITH_STEP = {
${indent(rows)}
} as const
`
}

function alwaysTakes(family: FaultFamily, kind: string): boolean {
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5']
  const required = [...parametersOf(family)].filter(([name]) => declaredParameters(family)[name]?.isRequired)
  const samples = Object.fromEntries(required.map(([name, [sample = null]]) => [name, sample]))
  const random = Random.stream(0, 'steps')
  return Array.from({ length: DRAWS }, () => family.plan(random, random.pick(family.targets))).every((drawn, id) => {
    const fault = { ...drawn, parameters: { ...samples, ...drawn.parameters } }
    const steps = family.apply({ id, fault, hit: fault.target === 'all' ? nodes : ['n2'], nodes })
    return steps.some((step) => 'port' in step && `${step.port} ${step.do}` === kind)
  })
}

function typesSource(): string {
  const names = FAMILIES.flatMap(({ type, parameters }) => (parameters === undefined ? [] : literal(type)))
  return `${HEAD}
import type { Verb } from '../core/plan/checked-script.ts'
import type { FaultOptions, Given, Nodes, Sides, StepOptions, Time } from './plan-steps.ts'

export type FamilyWithParameters =
${indent([names.join(' | ')], '')}

export type DeclaredVerbs = {
${indent([...Object.entries(VERBS), ...FAMILIES.map(asVerb)].flatMap(verbMethod))}
}
`
}

function verbMethod([verb, { help, takes, keys = [], parameters }]: [string, VerbDeclaration]): readonly string[] {
  // The methods that take functions or a family's object are written by hand, in plan-verbs.ts.
  if (takes === 'steps' || takes === 'parallel' || takes === 'family') return []
  const first = { nodes: 'nodes: Nodes', sides: 'sides: Sides', time: 'time: Time' }[takes ?? 'nodes']
  const common = keys.includes('flap')
    ? 'FaultOptions'
    : keys.includes('for')
      ? "Omit<FaultOptions, 'flap'>"
      : 'StepOptions'
  const options = `${optionsName(parameters)}: ${common}${parameters ? ` & ${parametersType(parameters)}` : ''}`
  return [`/** ${help} */`, `${methodName(verb)}(${first}, ${keys.includes('by') ? 'by: Time, ' : ''}${options}): Verb`]
}

function asVerb({ type, summary, parameters }: FaultFamily): [string, VerbDeclaration] {
  const help = `${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`
  return [type, { help, keys: ['for', 'flap'], ...(parameters && { parameters: declaredParameters({ parameters }) }) }]
}

function optionsName(parameters: DeclaredParameters = {}): string {
  return Object.values(parameters).some(({ isRequired }) => isRequired) ? 'options' : 'options?'
}

function parametersType(parameters: DeclaredParameters): string {
  // A step may give a parameter with a unit under either of its names, so the type can require neither.
  const fields = Object.entries(parameters).map(([name, each]) => {
    const key = name.includes('-') ? literal(name) : name
    return `${key}${each.isRequired && shortName(name) === name ? '' : '?'}: ${valueType(each)}`
  })
  return `Given<{ ${fields.join('; ')} }>`
}

function valueType(parameter: Parameter): string {
  if ('choices' in parameter) return parameter.choices.map(literal).join(' | ').replace('false | true', 'boolean')
  if ('min' in parameter) return 'number'
  if (parameter.isMapping) return '{ readonly [name: string]: string | number | boolean }'
  return parameter.mayBeList ? 'string | readonly string[]' : 'string'
}

function literal(value: string | number | boolean): string {
  return typeof value === 'string' ? `'${value}'` : String(value)
}

function indent(lines: readonly string[], hanging = '  '): string {
  return lines.map((line) => `  ${wrapped(line, WIDTH).join(`\n  ${hanging}`)}`).join('\n')
}
