/** Defines what a row of the table of options (options.ts) can say, and the kinds of value that an option can take. */
import * as v from 'valibot'
import { assignmentsOf } from './configuration.ts'
import { formatDurationMs, parseDurationMs } from './duration.ts'
import { unknownName } from './nearest.ts'
import { formatBytes, parseBytes } from './node-limits.ts'
import { duration, expectationOf, expectedText, integer, malformed, parseSettings, VERDICTS } from './option-values.ts'

/** Options are given to a command, to a function, or in a suite's cell. Vitest's `scenario()` takes those of `run()`. */
export type Place =
  | 'run'
  | 'bisect'
  | 'guarantees'
  | 'run()'
  | 'guarantee()'
  | `${'run' | 'scenario' | 'campaign' | 'exploration'} cell`

/** The kinds of cluster, each with the words that messages use for it. */
export const CLUSTER_KINDS = {
  simulator: 'the simulator',
  containers: "ordeal's own containers",
  local: 'local processes',
  compose: 'a compose file',
  running: 'a cluster that is already running',
}
export type ClusterKind = keyof typeof CLUSTER_KINDS

/** A stored run may use these things only if this machine signed it, or with `--trust-plugins`. */
export type Trust = 'code' | 'command' | 'image' | 'compose file' | 'variable' | 'container' | 'server'

/** A value as the command line gives it. */
export type Typed = string | boolean | readonly string[]

type Kind<Value = unknown, Input = string> = {
  /** How a suite or a program writes the value. For files, names, a list or a mapping, the command line repeats the flag. */
  readonly form: 'text' | 'files' | 'names' | 'number' | 'duration' | 'switch' | 'list' | 'mapping'
  /** The word that stands for the value in the help. */
  readonly placeholder?: string
  readonly choices?: readonly string[]
  /** The schema of the value in scenario.json. */
  readonly schema: v.GenericSchema<Value>
  /** Throws UsageError for a wrong value. */
  read(typed: Input, flag: string): Value
  write(value: Value): Input
}

/** Free text can name code or a target, so a row that takes it must state its `trust`. */
type FreeText = { readonly isFreeText: true }

export type ChoiceKind<Name> = Omit<Kind<Name>, 'choices'> & { readonly choices: readonly Name[] }

type Details<Field> = {
  /** The places that take the option, if they differ from those of its group. */
  readonly in?: readonly Place[]
  /** The kinds of cluster to which the option applies, if not to all. With any other, it is refused. */
  readonly clusters?: readonly ClusterKind[]
  /** The scenario gets an optional field of this name, in which the value is stored. */
  readonly field?: Field
  /** If other code stores the value, this is its path in the scenario, such as 'attached.client'. */
  readonly storedAt?: string
  /** 'none' says that the value is harmless, and 'indirect' that plugins/trust.ts checks what the value was resolved to. */
  readonly trust?: Trust | 'none' | 'indirect'
  /** The name in suites and programs, if it differs from the flag. */
  readonly key?: string
  /** The help for places where the option has another meaning or default. */
  readonly helpIn?: { readonly [place in Place]?: string }
  /** If set, the short help of `ordeal run` lists the option. */
  readonly common?: true
}

/** A value that needs trust must also say where it is stored, since it could not be checked otherwise. */
type StatesTrust = { trust: 'none' | 'indirect' } | ({ trust: Trust } & ({ field: string } | { storedAt: string }))

export type OptionRow<Takes = Kind<unknown, Typed>, Field = string> = Details<Field> & { kind: Takes; help: string }

export function option<Takes extends OptionRow['kind'], Field extends string = never>(
  kind: Takes,
  help: string,
  details: Details<Field> & (Takes extends FreeText ? StatesTrust : unknown),
): OptionRow<Takes, NoInfer<Field>> {
  return { kind, help, ...details }
}

export const positiveInteger = v.pipe(v.number(), v.integer(), v.minValue(1))

export const SWITCH: Kind<true, boolean> = { form: 'switch', schema: v.literal(true), read: () => true, write: Boolean }

/** A switch that is on unless it is turned off, on the command line by `--no-NAME`. A scenario stores it only if the user gave it. */
export const ON_BY_DEFAULT: Kind<boolean, boolean> = {
  form: 'switch',
  schema: v.boolean(),
  read: Boolean,
  write: Boolean,
}

export function text(placeholder: string, form: Kind['form'] = 'text'): Kind<string> & FreeText {
  return { form, placeholder, isFreeText: true, schema: v.string(), read: String, write: String }
}

export function list(placeholder: string, pattern = /^/, expected = ''): Kind<string[], readonly string[]> & FreeText {
  const read = (typed: readonly string[], flag: string) => {
    const wrong = typed.find((each) => !pattern.test(each))
    if (wrong !== undefined) throw malformed(flag, wrong, expected)
    return [...typed]
  }
  const schema = v.array(v.pipe(v.string(), v.regex(pattern)))
  return { ...text(placeholder, 'list'), schema, read, write: (values) => values }
}

/** One path or several. Unlike a list, the files of a suite's cell replace those of the suite. */
export const FILES: Kind<string | readonly string[], string | readonly string[]> & FreeText = {
  ...text('file', 'files'),
  read: (paths) => paths,
  write: (paths) => paths,
}

/** One name or several, of which a cell's replace the suite's. The row's field gets the first, and other code stores the rest. */
export function names(placeholder: string): Kind<string, string | readonly string[]> & FreeText {
  return { ...text(placeholder, 'names'), read: (typed) => String([typed].flat()[0]) }
}

export const LINES: ReturnType<typeof list> = list('file:line', /^[^/]+:\d+$/, 'a name and a line, such as plan.ts:7')

export const MAPPING: Kind<{ [name: string]: string }, readonly string[]> & FreeText = {
  ...text('name=value', 'mapping'),
  schema: v.record(v.string(), v.string()),
  read: parseSettings,
  write: assignmentsOf,
}

export function choice<const Name extends string>(choices: readonly Name[], placeholder = 'name'): ChoiceKind<Name> {
  const read = (typed: string, flag: string) => {
    if (!choices.includes(typed as Name)) throw unknownName('BAD_OPTION', flag, typed, choices)
    return typed as Name
  }
  return { form: 'text', placeholder, choices, schema: v.picklist(choices), read, write: String }
}

export function count(min: number, max: number, placeholder = 'count'): Kind<number> {
  const schema = v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max))
  return { form: 'number', placeholder, schema, read: (typed, flag) => integer(flag, typed, min, max), write: String }
}

export function size(minBytes: number): Kind<number> {
  const read = (typed: string, flag: string) => {
    const bytes = parseBytes(typed)
    if (bytes !== undefined && bytes >= minBytes) return bytes
    throw malformed(flag, typed, `a size such as 512m or 2g, at least ${formatBytes(minBytes)}`)
  }
  return { form: 'text', placeholder: 'size', schema: positiveInteger, read, write: formatBytes }
}

/** A count that may end in k, M or G, as for `ordeal check --steps`. */
export const STEPS: Kind<number> = {
  ...count(1, Number.MAX_SAFE_INTEGER),
  read(typed, flag) {
    const [, number, unit = ''] = /^(\d+(?:\.\d+)?)([kmg]?)$/.exec(typed.toLowerCase()) ?? []
    const steps = Math.floor(Number(number) * 1000 ** ['', 'k', 'm', 'g'].indexOf(unit))
    if (steps > 0 && Number.isSafeInteger(steps)) return steps
    throw malformed(flag, typed, 'a count such as 5000000 or 50M')
  },
}

/** A length of time, which is stored in milliseconds. */
export const DURATION: Kind<number> = {
  form: 'duration',
  placeholder: 'duration',
  schema: positiveInteger,
  read: (typed, flag) => duration(flag, typed),
  write: formatDurationMs,
}

/** The minimum length of a fault. A shorter one would end before it can be verified, and a long run would have millions. */
const SHORTEST_MS = 100

/** A length of time that is drawn anew for each fault. */
export const TIME_RANGE: Kind<{ minMs: number; maxMs: number }> = {
  form: 'text',
  placeholder: 'duration',
  schema: v.pipe(
    v.strictObject({ minMs: positiveInteger, maxMs: positiveInteger }),
    v.check(({ minMs, maxMs }) => minMs <= maxMs, 'minMs must not exceed maxMs'),
  ),
  read(typed, flag) {
    const ends = typed.split('..').map((end) => parseDurationMs(end.trim()))
    const [minMs = 0, maxMs = 0] = [ends[0], ends.at(-1)]
    if (ends.length <= 2 && minMs >= SHORTEST_MS && minMs <= maxMs) return { minMs, maxMs }
    throw malformed(flag, typed, `a length of time such as 15s or a range such as 10s..20s, at least ${SHORTEST_MS}ms`)
  },
  write: ({ minMs, maxMs }) => [...new Set([minMs, maxMs])].map(formatDurationMs).join('..'),
}

export const EXPECTATION: Kind<{ verdict: (typeof VERDICTS)[number]; anomaly?: string | undefined }> = {
  form: 'text',
  placeholder: 'verdict',
  schema: v.strictObject({ verdict: v.picklist(VERDICTS), anomaly: v.optional(v.string()) }),
  read: expectationOf,
  write: expectedText,
}

export const IMAGE_PINS = list(
  'name@digest',
  /^\w[\w.:/-]*@sha256:[\da-f]{64}$/,
  'NAME@sha256:DIGEST, as in the replay command of a run',
)

/** Gives the rows their heading in the help, and the places that take them unless a row names its own. */
export function group<Rows extends { [name: string]: OptionRow }>(
  heading: string,
  places: readonly Place[],
  rows: Rows,
) {
  const entries = Object.entries(rows).map(([name, row]) => [name, { heading, in: places, ...row }])
  return Object.fromEntries(entries) as { [Name in keyof Rows]: Rows[Name] & { heading: string; in: readonly Place[] } }
}
