/**
 * Makes the commands in a text ready to paste. Records and messages write them as `ordeal ...`, which a shell finds only
 * after a global install.
 */
import { existsSync } from 'node:fs'
import { delimiter, dirname, join, sep } from 'node:path'
import { quoted } from '../core/replay-command.ts'
import { packageRoot } from '../runtime/host/package-root.ts'
import { displayPath } from './display-path.ts'

/** This environment variable overrides the detected command that starts ordeal, for example with `pnpm ordeal`. */
export const COMMAND_VARIABLE = 'ORDEAL_COMMAND'

/**
 * Matches "ordeal" in backticks, after a label (which may end in a colour code), or at the start of a line. A
 * subcommand must follow, because a line of ordinary prose can also begin with "ordeal".
 */
const COMMAND = new RegExp(
  '(?<=^|`|[:;] | {2}|\\[0m)ordeal(?= (?:run|guarantees|elections|client-check|suite|up|merge|bisect|beside|explore|replay|' +
    'shrink|bugs|check|report|bundle|list|init|new|images|doctor|clean)(?:[ `]|$))',
  'gm',
)

/** Returns the text with `command` in place of `ordeal` in each of its commands. */
export function pasteable(text: string, command: string = ordealCommand()): string {
  return text.replace(COMMAND, () => command)
}

/** Returns the words that start ordeal in the user's shell, in this folder. */
export function ordealCommand(env: NodeJS.ProcessEnv = process.env, folder: string = process.cwd()): string {
  const chosen = env[COMMAND_VARIABLE]
  if (chosen) return chosen
  // npx and npm scripts put folders on the PATH that the user's shell does not have.
  const own = (env['PATH'] ?? '').split(delimiter).filter((each) => !each.endsWith(`node_modules${sep}.bin`))
  if (own.some((each) => existsSync(join(each, 'ordeal')))) return 'ordeal'
  // Outside a project that has ordeal, npx would download whichever package has this name.
  const project = projectWithOrdeal(folder)
  if (project === undefined) return `node ${quoted(displayPath(join(packageRoot(), 'harness/cli/ordeal.js')))}`
  // npx refuses to run in a project that `pnpm init` made.
  return existsSync(join(project, 'pnpm-lock.yaml')) ? 'pnpm exec ordeal' : 'npx ordeal'
}

/** Returns the words for a file that others may read. They must not reveal a path of this machine. */
export function commandOfPages(): string {
  const command = ordealCommand()
  return command.includes('/') ? 'ordeal' : command
}

function projectWithOrdeal(folder: string): string | undefined {
  // A run's folder may come from anybody, and npx would obey an .npmrc in it before ordeal starts.
  if (['record.json', 'history.jsonl'].every((name) => existsSync(join(folder, name)))) return undefined
  if (existsSync(join(folder, 'node_modules/.bin/ordeal')) || join(folder, sep) === join(packageRoot(), sep))
    return folder
  return dirname(folder) === folder ? undefined : projectWithOrdeal(dirname(folder))
}
