/** Finds compose for tests. `npm run test:slow` installs it into node_modules/.bin if the machine lacks it. */
import { spawnSync } from 'node:child_process'
import { homedir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import type { Prerequisite } from './prerequisites.ts'

/** Docker keeps the program behind `docker compose` in one of these folders, and it also runs by itself. */
const PLUGINS = [
  join(homedir(), '.docker/cli-plugins'),
  ...['/usr/libexec', '/usr/lib', '/usr/local/libexec', '/usr/local/lib'].map(
    (folder) => `${folder}/docker/cli-plugins`,
  ),
]
const PATH = process.env['PATH'] ?? ''

const found = [join(import.meta.dirname, '../../node_modules/.bin'), ...PATH.split(delimiter), ...PLUGINS]
  .map((folder) => join(folder, 'docker-compose'))
  .find((program) => {
    const { status, stdout } = spawnSync(program, ['version', '--short'], { encoding: 'utf8' })
    return status === 0 && !/^v?1\./.test(stdout)
  })

export const COMPOSE: Prerequisite = found === undefined ? 'Docker Compose 2 or later is not installed' : undefined

/** Returns the path of compose, version 2 or later. */
export function composeProgram(): string {
  if (found === undefined) throw new Error('compose is missing; to install it: node scripts/prepare.js --images')
  return found
}

/** Returns the environment in which ordeal finds that compose. */
export function withCompose(): { readonly PATH: string } {
  return { PATH: [PATH, dirname(composeProgram())].join(delimiter) }
}
