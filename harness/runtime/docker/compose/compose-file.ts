/** Reads a compose file through `compose config`, which resolves its variables, profiles, includes and paths. */
import { existsSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { parse } from 'yaml'
import { UsageError } from '../../../core/errors.ts'
import { hideSecrets } from '../../../core/hide-secrets.ts'
import { restoreSecrets } from '../../../core/secrets.ts'
import { runCompose } from './compose-program.ts'
import { type ComposeConfig, programIn } from './project-config.ts'
import { isHarmless, noteProject, noteVariables } from './project-secrets.ts'

type Variables = { readonly [name: string]: string }

/** These variables describe the machine, so a repeated run takes them from its own environment. */
const OF_THE_MACHINE = ['HOME', 'PWD', 'PATH', 'USER', 'UID', 'GID']

const OVERRIDE_FILES = ['compose', 'docker-compose'].flatMap((stem) => [
  `${stem}.override.yaml`,
  `${stem}.override.yml`,
])

/** These match the values in the errors of compose's parsers for YAML, interpolation and .env files. */
const QUOTED_VALUES = [
  /(?<=unknown anchor ').*(?=')/g,
  /(?<=!!\w+ `).*(?=`)/g,
  /(?<=with another \$\.\s|Invalid template: |unterminated quoted value |in variable name ).*/gs,
  /(?<=invalid interpolation format for \S+: ").*(?=")/g,
]

/**
 * Returns the project with the `x-ordeal` key of each service. The result holds the file's secrets, so it must never be
 * stored. `stored` may have placeholders for secrets. Throws UsageError COMPOSE_FILE or SECRET_MISSING, or
 * EnvironmentError NO_COMPOSE.
 */
export async function readComposeFile(file: string, stored: Variables = {}): Promise<ComposeConfig> {
  if (!existsSync(file))
    throw new UsageError('COMPOSE_FILE', `there is no compose file ${file}`, {
      hint: 'Give the path of a compose file, or PROJECT:SERVICE of a project that is running.',
    })
  const variables = withSecrets(stored)
  const inScope = noteVariables(file, variables)
  // Read YAML, because compose's JSON output lacks the services' `x-` keys, and has limits that compose cannot read back.
  const { isOk, stdout, output } = await runCompose(['--file', file, 'config'], { variables })
  if (!isOk)
    throw new UsageError('COMPOSE_FILE', `compose cannot read ${file}: ${withoutValues(output.trim())}`, {
      hint: `Correct the file until this succeeds: docker compose --file ${file} config`,
    })
  const project: ComposeConfig = { services: {}, ...parse(stdout) }
  noteProject(project, inScope)
  return project
}

/**
 * Returns the programs of the services that start by default, for a first guess on a machine that may lack compose. Variables
 * take their defaults, and includes are not followed. It returns none if the file is malformed.
 */
export function programsAsWritten(file: string): readonly ReturnType<typeof programIn>[] {
  try {
    const text = readFileSync(file, 'utf8').replace(/\$\{\w+:?-([^}]*)\}/g, '$1')
    const { services }: ComposeConfig = parse(text, { merge: true, logLevel: 'error' })
    return Object.values(services).flatMap((service) => (service['profiles'] ? [] : programIn(service)))
  } catch {
    return []
  }
}

/** Warns of an override file. A plain `docker compose up` merges it, so the user may not expect it to be left out. */
export function overrideWarnings(file: string): readonly string[] {
  if (!/^(docker-)?compose\.ya?ml$/.test(basename(file))) return []
  const text = readFileSync(file, 'utf8').replace(/#.*/g, '')
  return OVERRIDE_FILES.filter((name) => existsSync(join(dirname(file), name)) && !text.includes(name)).map(
    (name) =>
      `${name} is not tested. To test it, give ordeal a new compose file in the same folder, ` +
      `with the line \`include: [{ path: [${basename(file)}, ${name}] }]\``,
  )
}

/** The secrets of a file that cannot be parsed are not known yet, so every value that compose's error quotes is left out. */
function withoutValues(error: string): string {
  return hideSecrets(QUOTED_VALUES.reduce((text, pattern) => text.replace(pattern, '...'), error))
}

export function withSecrets(stored: Variables): Variables {
  return Object.fromEntries(Object.entries(stored).map(([name, value]) => [name, restoreSecrets(value, process.env)]))
}

/**
 * Returns the variables that the project takes from the environment, which a repeated run needs too. A value that may
 * be a secret is replaced by a placeholder.
 */
export async function variablesInUse(file: string, config: ComposeConfig, given: Variables): Promise<Variables> {
  // An old compose lacks `--variables`, and its interpolated variables then go unnoticed.
  const { isOk, stdout } = await runCompose(['--file', file, 'config', '--variables'])
  const interpolated = isOk ? (stdout.match(/^\w+/gm) ?? []).slice(1) : []
  const passedOn = await passedOnIn(file, config, given, [...interpolated, ...OF_THE_MACHINE])
  const names = [...interpolated, ...passedOn, 'COMPOSE_PROFILES'].filter((name) => !OF_THE_MACHINE.includes(name))
  return Object.fromEntries(
    names.sort().flatMap((name) => {
      const value = process.env[name]
      if (value === undefined) return []
      return [[name, isHarmless(name, value, config) ? value : `{secret:${name}}`]]
    }),
  )
}

/**
 * Returns the variables that services inherit from the host's environment, except those in `known`. A literal value in the file
 * may equal the host's by chance, as LANG often does, so compose is run again with the candidates unset to see which change.
 */
async function passedOnIn(
  file: string,
  config: ComposeConfig,
  given: Variables,
  known: readonly string[],
): Promise<readonly string[]> {
  const equalIn = ({ services = {} }: ComposeConfig) =>
    Object.values(services)
      .flatMap(({ environment, build }) => [environment, build?.args].flatMap((each) => Object.entries(each ?? {})))
      .flatMap(([name, value]) => (value === process.env[name] && !known.includes(name) ? name : []))
  const equal = equalIn(config)
  if (equal.length === 0) return []
  const variables = { ...withSecrets(given), ...Object.fromEntries(equal.map((name) => [name, undefined])) }
  const { isOk, stdout } = await runCompose(['--file', file, 'config'], { variables })
  const literal = isOk ? equalIn(parse(stdout) as ComposeConfig) : []
  const count = (names: readonly string[], name: string) => names.filter((each) => each === name).length
  return equal.filter((name) => count(literal, name) < count(equal, name))
}
