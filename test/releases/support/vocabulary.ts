/** Lists the words that a user or a script may give to a checkout of ordeal, or get from it. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Names } from './pins.ts'

/** The pins read this internal file, because the help pages leave out hidden options and aliases. */
const PROGRAM = 'harness/cli/program/program.ts'
const EXIT_CODES = { Usage: 2, Environment: 3, Plugin: 4, Internal: 70 }

export const load = (root: string, path: string) => import(pathToFileURL(join(root, path)).href)

/** Returns the commands, and for each its options with their short flags, values and choices. */
export async function commandsOf(root: string): Promise<Names> {
  const { createProgram } = await load(root, PROGRAM)
  const program = createProgram(() => {})
  return Object.fromEntries(described(program, 'ordeal'))
}

function described(command, path: string): [string, string[]][] {
  const namesOf = (child) => [child.name(), ...child.aliases()]
  const words = [
    ...command.commands.flatMap(namesOf),
    ...command.registeredArguments.flatMap(argumentWords),
    ...command.options.flatMap(optionWords),
  ]
  const below = command.commands.flatMap((child) =>
    namesOf(child).flatMap((name) => described(child, `${path} ${name}`)),
  )
  return [[path, words], ...below]
}

function argumentWords({ required, variadic, argChoices = [] }, index: number): string[] {
  const name = `argument ${index + 1}`
  const abilities = [...(required ? [] : ['is optional']), ...(variadic ? ['repeats'] : []), ...argChoices]
  return [name, ...abilities.map((ability) => `${name} ${ability}`)]
}

/** Returns each form in which the option may be typed, such as `--json`, `--seed VALUE` and `--pace=fixed`. */
function optionWords({ long, short, required, optional, argChoices }): string[] {
  const values = argChoices?.map((choice) => `=${choice}`) ?? []
  const forms = [...(required ? [] : ['']), ...(required || optional ? [' VALUE', ...values] : [])]
  return [long, short].filter(Boolean).flatMap((flag) => forms.map((form) => `${flag}${form}`))
}

/** Returns the names of the built-in parts, and the settings of each system. */
export async function partsOf(root: string): Promise<Names> {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const { SYSTEMS, WORKLOADS, FAULT_FAMILIES, CHECKERS, MODELS } = await load(root, exports['.']['ordeal-source'])
  const names = (parts) => parts.map(({ name }) => name)
  const settings = ({ name, options = {} }) => [
    `settings of ${name}`,
    Object.entries(options).flatMap(([setting, { values }]) => [setting, ...values.map((one) => `${setting}=${one}`)]),
  ]
  return {
    systems: names(SYSTEMS),
    workloads: names(WORKLOADS),
    families: FAULT_FAMILIES.map(({ type }) => type),
    checkers: names(CHECKERS),
    models: Array.isArray(MODELS) ? names(MODELS) : Object.keys(MODELS),
    ...Object.fromEntries(SYSTEMS.map(settings)),
  }
}

/**
 * Returns the error codes by their exit code. The source shows those that go straight to an error class. The
 * troubleshooting page, which a house test keeps equal to the source, adds those that go through a helper.
 */
export function errorCodesOf(root: string): Names {
  const texts = (pattern) => globSync(pattern, { cwd: root }).map((path) => readFileSync(join(root, path), 'utf8'))
  const thrown = texts('{harness,systems,nemesis,checkers,reports}/**/*.ts')
    .flatMap((text) => [
      ...text.matchAll(/(?:new (Usage|Environment|Plugin|Internal)Error|unknownName)\(\s*'([A-Z_]+)'/g),
    ])
    .map(([, kind = 'Usage', code]) => ({ code, exit: EXIT_CODES[kind] }))
  const listed = texts('docs/**/troubleshooting.md')
    .flatMap((text) => [...text.matchAll(/^\| (`[A-Z_]+`[^|]*)\| ([\d, ]+)\|/gm)])
    .flatMap(([, codes, exits]) =>
      codes.match(/[A-Z_]+/g).flatMap((code) => exits.split(',').map((exit) => ({ code, exit: Number(exit) }))),
    )
  const byExit = Map.groupBy([...thrown, ...listed], ({ exit }) => `exit code ${exit}`)
  return Object.fromEntries([...byExit].map(([exit, all]) => [exit, [...new Set(all.map(({ code }) => code))].sort()]))
}
