/** Looks up rows in the table of options, and uses them to move values between the command line and a scenario. */
import * as v from 'valibot'
import { unknownName } from './nearest.ts'
import { ON_BY_DEFAULT, type OptionRow, type Place } from './option-kinds.ts'
import { OPTIONS } from './options.ts'

type Table = typeof OPTIONS
export type OptionName = keyof Table
type Value<Name extends OptionName> = ReturnType<Table[Name]['kind']['read']>
type Fields = { [Name in OptionName as NonNullable<Table[Name]['field']>]: Value<Name> }

/** The options as the user typed them. Those that were not given are absent. */
export type TypedOptions = { readonly [Name in OptionName]?: ReturnType<Table[Name]['kind']['write']> }

export type NamedRow = OptionRow & { name: OptionName; key: string; heading: string; in: readonly Place[] }

export const ROWS = Object.entries(OPTIONS).map(([name, row]) => ({ name, key: name, ...row }) as NamedRow)

/** Returns the rows of the options that any of these places takes. */
export function rowsIn(...places: readonly Place[]): readonly NamedRow[] {
  return ROWS.filter((row) => row.in.some((place) => places.includes(place)))
}

/** Turns a name such as 'faultTime' into 'fault-time'. */
export function dashed(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
}

/** Throws UsageError UNKNOWN_OPTION for a key that is neither an option of the place nor one of the `caller`'s own. */
export function refuseUnknownKeys(caller: string, given: object, place: Place, own: readonly string[] = []): void {
  const valid = [...rowsIn(place).map(({ key }) => key), ...own]
  for (const key in given)
    if (!valid.includes(key)) throw unknownName('UNKNOWN_OPTION', `option of ${caller}:`, key, valid)
}

/** Parses one option. An empty list counts as not given, and so does `false` for a switch that is off by default. Throws UsageError for a wrong value. */
export function readOption<Name extends OptionName>(options: TypedOptions, name: Name): Value<Name> | undefined {
  const typed: TypedOptions[OptionName] = options[name]
  const { kind }: OptionRow = OPTIONS[name]
  if (typed === undefined || (Array.isArray(typed) && typed.length === 0)) return undefined
  if (typed === false && kind !== ON_BY_DEFAULT) return undefined
  return kind.read(typed, dashed(name)) as Value<Name>
}

/** Parses the options whose rows name a `field`, and returns those fields of the scenario. */
export function readFields(options: TypedOptions): Partial<Fields> {
  const entries = ROWS.map(({ name, field }) => [field, field && readOption(options, name)])
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined))
}

export const FIELD_SCHEMAS = Object.fromEntries(
  ROWS.flatMap(({ field, kind }) => (field === undefined ? [] : [[field, v.optional(kind.schema)]])),
) as { [Field in keyof Fields]: v.OptionalSchema<v.GenericSchema<Fields[Field]>, undefined> }

/** Returns what a scenario or an attempt has stored for an option, if its row says where that is. */
export function storedValue(spec: object, { field, storedAt = field }: OptionRow): unknown {
  return storedAt?.split('.').reduce<unknown>((outer, key) => Reflect.get(outer ?? {}, key), spec)
}
