/** Validates the parts that a plugin exports, and adds each to the registry of its kind. */

import * as v from 'valibot'
import { CHECKERS, MODELS, OWN_MODELS } from '../../checkers/index.ts'
import { SHIPPED_SYSTEMS, SYSTEMS } from '../../systems/index.ts'
import { SCENARIOS } from '../../systems/scenarios.ts'
import type { System } from '../contracts/system.ts'
import { PluginError } from '../core/errors.ts'
import { WORKLOADS } from '../workloads/index.ts'
import { addFamily, isFamily } from './load-nemeses.ts'
import { nameTaken, nonEmpty, requireShape } from './shape.ts'

export type AddedParts = {
  readonly systems: readonly System[]
  /** The names of the workloads and scenarios that the plugin added. */
  readonly workloads: readonly string[]
  readonly scenarios: readonly string[]
}

type Named = { readonly name: string }
type Kind = {
  readonly what: string
  readonly isOne: (part: object) => boolean
  readonly registry: readonly Named[]
  /** Returns the entries whose names a plugin may not reuse. By default they are those of `registry`. */
  readonly taken?: () => readonly Named[]
  readonly schema: v.GenericSchema
}

const name = v.pipe(v.string(), v.regex(/^[a-z][a-z0-9-]*$/, 'small letters, digits and dashes, a letter first'))
const func = v.function()

const sampleOperation = v.strictObject({
  f: nonEmpty,
  value: v.optional(v.unknown()),
  returns: v.optional(v.unknown()),
  type: v.optional(v.picklist(['ok', 'fail', 'info'])),
  process: v.optional(v.pipe(v.number(), v.integer(), v.minValue(0))),
  key: v.nullish(v.string()),
  error: v.optional(v.object({ code: v.string(), message: v.string() })),
})
const sampleHistory = v.array(v.lazy((step) => (typeof step === 'string' ? v.literal('final') : sampleOperation)))
const declaredAnomaly = v.strictObject({
  meaning: nonEmpty,
  headline: v.optional(nonEmpty),
  damage: v.optional(v.picklist(['lost', 'duplicated', 'stale'])),
  samples: v.pipe(
    v.array(v.looseObject({ invalid: sampleHistory, valid: sampleHistory })),
    v.minLength(1, 'give at least one sample'),
  ),
})

const option = v.pipe(
  v.looseObject({ summary: nonEmpty, values: v.array(nonEmpty), default: nonEmpty }),
  v.check((given) => given.values.includes(given.default), 'the default must be one of the values'),
)

const KINDS: readonly Kind[] = [
  {
    what: 'system',
    isOne: (part) => 'runtime' in part,
    registry: SYSTEMS,
    // Each run holds its own system object, so names need only be unique within a run and differ from the built-in systems.
    taken: () => SHIPPED_SYSTEMS,
    schema: v.looseObject({ name, runtime: v.picklist(['containers', 'sim']), functions: v.array(nonEmpty) }),
  },
  {
    what: 'workload',
    isOne: (part) => 'generator' in part || 'finalGenerator' in part,
    registry: WORKLOADS,
    schema: v.looseObject({
      name,
      summary: nonEmpty,
      schema: v.record(v.string(), v.looseObject({ service: v.optional(v.picklist(['write', 'read', 'none'])) })),
      options: v.optional(v.record(v.string(), option)),
      minWorkersPerNode: v.optional(func),
      generator: func,
      finalGenerator: func,
      probes: v.optional(func),
      checkers: v.pipe(v.array(nonEmpty), v.minLength(1, 'name at least one checker')),
      model: v.optional(nonEmpty),
    }),
  },
  {
    what: 'checker',
    isOne: (part) => 'check' in part || 'applies' in part,
    registry: CHECKERS,
    schema: v.looseObject({
      name,
      summary: nonEmpty,
      anomalies: v.optional(v.record(v.string(), declaredAnomaly)),
      applies: func,
      check: func,
    }),
  },
  {
    what: 'model',
    isOne: (part) => 'apply' in part && 'initial' in part,
    registry: OWN_MODELS,
    taken: () => [...MODELS, ...OWN_MODELS],
    schema: v.looseObject({ name, summary: nonEmpty, apply: func }),
  },
  {
    what: 'scenario',
    isOne: (part) => 'script' in part || 'forms' in part,
    registry: SCENARIOS,
    schema: v.looseObject({
      name,
      summary: nonEmpty,
      forms: v.pipe(
        v.array(
          v.looseObject({
            name,
            nodes: v.pipe(v.number(), v.integer(), v.minValue(1)),
            by: v.picklist(['messages', 'packets', 'clients', 'outside']),
            summary: nonEmpty,
          }),
        ),
        v.minLength(1, 'name at least one form'),
      ),
      functions: v.array(nonEmpty),
      script: func,
      facts: v.optional(func),
      load: v.optional(
        v.union([
          nonEmpty,
          v.strictObject({
            workload: nonEmpty,
            rate: v.optional(v.pipe(v.number(), v.gtValue(0))),
            concurrency: v.optional(v.pipe(v.number(), v.integer(), v.minValue(1))),
          }),
        ]),
      ),
      uses: v.optional(
        v.array(
          v.union([
            nonEmpty,
            v.looseObject({
              type: nonEmpty,
              needs: v.array(nonEmpty),
              plan: func,
              apply: func,
              verify: func,
              heal: func,
            }),
          ]),
        ),
      ),
    }),
  },
]

/** The docs page for each kind of plugin whose page is not named extend/adding-a-KIND. */
const PAGES: { readonly [what: string]: string } = {
  model: 'extend/adding-a-workload',
  scenario: 'guide/directed-scenarios',
}

/**
 * Validates each object that a plugin exports, such as a system or a checker, and adds it to the registry of its kind.
 * Throws PluginError if one is invalid or its name is taken.
 */
export function addParts(given: readonly unknown[], from: string): AddedParts {
  const parts = given.flatMap((part, i) => {
    if (isFamily(part)) return []
    return { kind: kindOf(part, given.length > 1 ? `${from}, part ${i + 1}` : from), part: part as Named }
  })
  for (const family of given.filter(isFamily)) addFamily(family, from)
  for (const { kind, part } of parts) {
    if ((kind.taken?.() ?? kind.registry).some((known) => known.name === part.name))
      throw nameTaken(from, kind.what, part.name)
    // Two entries show that a name is ambiguous. More would keep every system of a long series of runs in memory.
    const namesakes = kind.registry.filter((known) => known.name === part.name)
    if (namesakes.length < 2 && !namesakes.includes(part)) (kind.registry as Named[]).push(part)
  }
  const allOf = (what: string) => parts.filter(({ kind }) => kind.what === what).map(({ part }) => part)
  const namesOf = (what: string) => allOf(what).map((part) => part.name)
  return { systems: allOf('system') as System[], workloads: namesOf('workload'), scenarios: namesOf('scenario') }
}

function kindOf(part: unknown, where: string): Kind {
  const kind = typeof part === 'object' && part !== null ? KINDS.find(({ isOne }) => isOne(part)) : undefined
  if (kind === undefined)
    throw new PluginError(
      'PLUGIN_SHAPE',
      `${where}: this is no system, workload, checker, model, fault family or scenario`,
      {
        hint: 'export default defineSystem({ ... }); `ordeal new` writes an example of each kind',
      },
    )
  const hint = `See docs/${PAGES[kind.what] ?? `extend/adding-a-${kind.what}`}.md.`
  requireShape(kind.schema, part, { code: 'PLUGIN_SHAPE', what: `${where}: ${kind.what}`, hint })
  return kind
}
