/**
 * Systems, workloads, checkers, models, fault families and directed scenarios of a user's own join those of ordeal: `--system ./mine.ts`,
 * `--workload ./mine.ts`, `--plugin ./mine.ts`. A file's default export is one of them or an array.
 * What it holds is checked before anything starts.
 */
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import * as v from 'valibot'
import { CHECKERS, MODELS, OWN_MODELS } from '../../checkers/index.ts'
import { SYSTEMS } from '../../systems/index.ts'
import { PluginError, UsageError } from '../core/errors.ts'
import { SCENARIOS } from '../directed/index.ts'
import { WORKLOADS } from '../workloads/index.ts'
import { importPlugin, isPluginPath, type UserCode } from './import-plugin.ts'
import { addFamily } from './load-nemeses.ts'
import { requireShape } from './shape.ts'

export type LoadedPlugin = UserCode & {
  /** Names of what it brought. */
  readonly systems: readonly string[]
  readonly workloads: readonly string[]
  readonly scenarios: readonly string[]
}

type Named = { readonly name: string }
type Kind = {
  readonly what: string
  readonly isOne: (part: object) => boolean
  readonly registry: readonly Named[]
  /** Where ordeal's own have a registry apart. */
  readonly taken?: readonly Named[]
  readonly schema: v.GenericSchema
}

const name = v.pipe(v.string(), v.regex(/^[a-z][a-z0-9-]*$/, 'small letters, digits and dashes, a letter first'))
const words = v.pipe(v.string(), v.minLength(1))
const func = v.function()

const sampleOperation = v.strictObject({
  f: words,
  value: v.optional(v.unknown()),
  returns: v.optional(v.unknown()),
  type: v.optional(v.picklist(['ok', 'fail', 'info'])),
  process: v.optional(v.pipe(v.number(), v.integer(), v.minValue(0))),
  key: v.nullish(v.string()),
  error: v.optional(v.object({ code: v.string(), message: v.string() })),
})
const sampleHistory = v.array(v.lazy((step) => (typeof step === 'string' ? v.literal('final') : sampleOperation)))
const declaredAnomaly = v.strictObject({
  meaning: words,
  headline: v.optional(words),
  samples: v.pipe(
    v.array(v.looseObject({ invalid: sampleHistory, valid: sampleHistory })),
    v.minLength(1, 'give at least one sample'),
  ),
})

const option = v.pipe(
  v.looseObject({ summary: words, values: v.array(words), default: words }),
  v.check((given) => given.values.includes(given.default), 'the default must be one of the values'),
)

const KINDS: readonly Kind[] = [
  {
    what: 'system',
    isOne: (part) => 'runtime' in part,
    registry: SYSTEMS,
    schema: v.looseObject({ name, runtime: v.picklist(['containers', 'sim']), functions: v.array(words) }),
  },
  {
    what: 'workload',
    isOne: (part) => 'generator' in part,
    registry: WORKLOADS,
    schema: v.looseObject({
      name,
      summary: words,
      schema: v.record(v.string(), v.looseObject({})),
      options: v.optional(v.record(v.string(), option)),
      minWorkersPerNode: v.optional(func),
      generator: func,
      finalGenerator: func,
      checkers: v.pipe(v.array(words), v.minLength(1, 'name at least one checker')),
      model: v.optional(words),
    }),
  },
  {
    what: 'checker',
    isOne: (part) => 'check' in part,
    registry: CHECKERS,
    schema: v.looseObject({
      name,
      summary: words,
      anomalies: v.optional(v.record(v.string(), declaredAnomaly)),
      applies: func,
      check: func,
    }),
  },
  {
    what: 'model',
    isOne: (part) => 'apply' in part && 'initial' in part,
    registry: OWN_MODELS,
    taken: MODELS,
    schema: v.looseObject({ name, summary: words, apply: func }),
  },
  {
    what: 'scenario',
    isOne: (part) => 'script' in part,
    registry: SCENARIOS,
    schema: v.looseObject({
      name,
      summary: words,
      forms: v.pipe(
        v.array(
          v.looseObject({
            name,
            nodes: v.pipe(v.number(), v.integer(), v.minValue(1)),
            by: v.picklist(['messages', 'packets', 'clients']),
            summary: words,
          }),
        ),
        v.minLength(1, 'name at least one form'),
      ),
      functions: v.array(words),
      script: func,
      facts: func,
    }),
  },
]

/** Where a kind's page has another name. */
const PAGES: { readonly [what: string]: string } = {
  model: 'extend/adding-a-workload',
  scenario: 'guide/directed-scenarios',
}

/** What was loaded once is there for the whole process. */
const loaded = new Map<string, LoadedPlugin>()

/**
 * Loads each once. `kept`: where the files lie, if not at their paths. Rejects as importPlugin does, and with PluginError
 * PLUGIN_SHAPE naming the field, or PLUGIN_TWICE for a name that is taken; with UsageError PLUGIN_CHANGED for other code of one path.
 */
export async function loadPlugins(
  paths: readonly string[],
  kept: ReadonlyMap<string, string> = new Map(),
): Promise<readonly LoadedPlugin[]> {
  const plugins: LoadedPlugin[] = []
  // One after the other: what a definition names is relative to the file that is being loaded.
  for (const from of new Set(paths)) {
    const file = isPluginPath(from) ? resolve(from) : from // './mine.ts' and 'mine.ts' are one
    const known = loaded.get(file)
    if (known !== undefined) refuseOtherCode(known, kept.get(from))
    const plugin = known ?? (await load(from, kept.get(from)))
    loaded.set(file, plugin)
    plugins.push({ ...plugin, from })
  }
  return plugins
}

/** Two runs may have kept different code under one path. A process has one of each name. */
function refuseOtherCode({ from, files: [main] }: LoadedPlugin, at: string | undefined): void {
  if (at === undefined || main === undefined || readFileSync(at, 'utf8') === main.text) return
  throw new UsageError('PLUGIN_CHANGED', `two of the runs were made with different versions of ${from}`, {
    hint: 'Run them one at a time.',
  })
}

async function load(from: string, at: string | undefined): Promise<LoadedPlugin> {
  const { exported, files } = await importPlugin(from, at)
  return { from, files, ...addParts(Array.isArray(exported) ? exported : [exported], from) }
}

/** Adds each part to those of its kind. Errors name `from`. Throws as loadPlugins rejects. */
export function addParts(given: readonly unknown[], from: string): Omit<LoadedPlugin, keyof UserCode> {
  const parts = given.flatMap((part, i) => {
    if (isFamily(part)) return []
    return { kind: kindOf(part, given.length > 1 ? `${from}, part ${i + 1}` : from), part: part as Named }
  })
  for (const family of given.filter(isFamily)) addFamily(family, from)
  for (const { kind, part } of parts) {
    if ([...kind.registry, ...(kind.taken ?? [])].some((known) => known.name === part.name))
      throw new PluginError('PLUGIN_TWICE', `${from}: there is another ${kind.what} named '${part.name}'`, {
        hint: 'Give yours another name.',
      })
    ;(kind.registry as Named[]).push(part)
  }
  const namesOf = (what: string) => parts.filter(({ kind }) => kind.what === what).map(({ part }) => part.name)
  return { systems: namesOf('system'), workloads: namesOf('workload'), scenarios: namesOf('scenario') }
}

function isFamily(part: unknown): boolean {
  return typeof part === 'object' && part !== null && ('heal' in part || 'targets' in part)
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
