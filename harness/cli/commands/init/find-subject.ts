/** Finds out what the user's project has that ordeal can test: the servers of a compose file, or the system behind a client library. */
import { existsSync } from 'node:fs'
import { CLIENT_PACKAGES } from '../../../../systems/client-packages.ts'
import { SHIPPED_SYSTEMS } from '../../../../systems/index.ts'
import { DEFAULTS } from '../../../core/defaults.ts'
import { overrideWarnings, programsAsWritten } from '../../../runtime/docker/compose/compose-file.ts'
import { dependenciesIn } from './repository.ts'

export type FoundSystem = {
  readonly system: string
  /** The compose file with the system's servers, and their number. */
  readonly compose?: { readonly file: string; readonly servers: number }
  /** The sentences that tell the user why the suite tests this, and what else it could test. */
  readonly notes: readonly string[]
}

type Found = Omit<FoundSystem, 'notes'> & { readonly because: string }

/** Compose looks for its file in this order. */
const COMPOSE_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml']

export function findSubject(chosen: string | undefined): FoundSystem {
  const file = COMPOSE_FILES.find((name) => existsSync(name))
  const all = [...(file === undefined ? [] : serversIn(file)), ...clientLibraries()]
  const found = all.find(({ system }) => system === (chosen ?? system))
  if (chosen !== undefined && found?.compose === undefined) return { system: chosen, notes: [] }
  const others = [...new Set(all.map(({ system }) => system))].filter((system) => system !== found?.system)
  const notes = [
    found === undefined
      ? "The suite tests only ordeal's simulated store, because init found no server or client library that it knows."
      : `The suite tests ${found.because}.`,
    ...(found === undefined ? [] : leftOutOf(found)),
    ...(others.length > 0 ? [`This project also uses ${others.join(' and ')}.`] : []),
    ...(found === undefined || others.length > 0
      ? [
          `To choose a system, delete suite.yaml, plan.yaml and the CI file, and run \`ordeal init --system ${others[0] ?? 'NAME'}\`.`,
        ]
      : []),
    ...(found === undefined ? ['`ordeal list systems` has the names.'] : []),
    ...(file !== undefined && !all.some(({ compose }) => compose)
      ? [`To test the services of ${file}, see docs/guide/test-your-own-system.md.`]
      : []),
  ]
  return { system: DEFAULTS.system, ...found, notes }
}

/** Says which parts of the user's project a passed suite proves nothing about. */
function leftOutOf({ compose }: Found): readonly string[] {
  if (compose !== undefined) return overrideWarnings(compose.file).map((warning) => `${warning}.`)
  return [
    "It uses ordeal's own servers and clients, so it tests neither your code nor your configuration.",
    'For those, see docs/guide/test-your-own-code.md and docs/guide/your-configuration.md.',
  ]
}

/** Returns the systems that have servers in the file. The one with the most servers comes first. */
function serversIn(file: string): readonly Found[] {
  const programs = programsAsWritten(file)
  return SHIPPED_SYSTEMS.flatMap((each) => {
    const servers = programs.filter((program) => each.runtime === 'containers' && each.usersCluster?.isServer(program))
    const compose = { file: `./${file}`, servers: servers.length }
    return servers.length === 0 ? [] : [{ system: each.name, compose, because: `the ${each.name} of ${file}` }]
  }).sort((a, b) => b.compose.servers - a.compose.servers)
}

function clientLibraries(): readonly Found[] {
  const dependencies = dependenciesIn('.')
  return Object.entries(CLIENT_PACKAGES).flatMap(([system, packages]) => {
    const library = packages.find((name) => name in dependencies)
    return library === undefined ? [] : [{ system, because: `${system}, because package.json has ${library}` }]
  })
}
