/** Describes how the step `restart` makes a node's server differ from the one with which the cluster began. */
import { assignmentsOf } from '../configuration.ts'
import { UsageError } from '../errors.ts'
import type { Json } from '../json.ts'

type Texts = { readonly [name: string]: string }

/** Without a `version`, the node keeps the one that it has. The other fields replace those of the node's last change. */
export type ServerChange = {
  readonly version?: string
  readonly settings: Texts
  readonly environment: Texts
  readonly args: readonly string[]
}

/** The next start of each of these stopped servers uses the change, and so do the later ones. */
export type ConfigureStep = {
  readonly port: 'server'
  readonly do: 'configure'
  readonly fault: number
  readonly nodes: readonly string[]
  readonly change: ServerChange
}

export const NO_CHANGE: ServerChange = { settings: {}, environment: {}, args: [] }

/** Reads the parameters of a step. YAML turns values such as `true` and `100` into other types, but a server gets text. */
export function changeOf({ version, set, env, args = [] }: { readonly [name: string]: Json }): ServerChange {
  return {
    ...(version !== undefined && { version: String(version) }),
    settings: textsOf(set),
    environment: textsOf(env),
    args: [args].flat().map(String),
  }
}

/** Variables and arguments can make a server run any program, so they count as a command. Returns undefined if there are none. */
export function commandOfChange({ environment, args }: ServerChange): readonly string[] | undefined {
  const variables = assignmentsOf(environment)
  return variables.length + args.length === 0 ? undefined : [...variables, 'SERVER', ...args]
}

export function noSuchVersion(version: string): UsageError {
  return new UsageError('UPGRADE', `this run has no version ${version} on which to restart a server`, {
    hint: `A run has two versions at most. Give --upgrade-to ${version}.`,
  })
}

function textsOf(mapping: Json | undefined): Texts {
  return Object.fromEntries(Object.entries(mapping ?? {}).map(([name, value]) => [name, String(value)]))
}
