/** Helpers for tests that give plans to `ordeal run` in the simulator. */
import { mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { type Ended, ordealHere, temporaryFolder } from './ordeal-command.ts'

/** The source of a fault family, which kills nodes as the built-in `kill` does. */
export const FAMILY = `{
  type: 'mine',
  summary: 'kills',
  needs: ['process'],
  targets: ['one', 'leader'],
  plan: (random, target) => ({ type: 'mine', target, parameters: {} }),
  apply: ({ hit }) => [{ port: 'process', do: 'kill', nodes: hit }],
  verify: ({ hit }) => [{ port: 'process', nodes: hit, state: 'dead' }],
  heal: ({ hit }) => [{ port: 'process', do: 'start', nodes: hit }],
}`

/** Returns the source of a plugin with a copy of a built-in system, named 'mine'. */
export function renamedSystem(original: string): string {
  return `import { SYSTEMS } from 'ordeal'\nexport default { ...SYSTEMS.find(({ name }) => name === '${original}'), name: 'mine' }`
}

export const LIGHT = ['--rate', '30', '--seed', '1']

/** Writes the files into a new folder, and returns a function that gives the path of each. */
export function withFiles(files: { readonly [name: string]: string }): (name: string) => string {
  const folder = realpathSync(temporaryFolder())
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  return (name) => join(folder, name)
}

export type Ran = Ended & { readonly folder: string; readonly record: RunRecord; readonly history: string }

/** Runs `ordeal run`, and throws its message if no run came about. */
export async function ran(...args: readonly string[]): Promise<Ran> {
  const out = temporaryFolder()
  const ended = await ordealHere(['run', ...args, '--out', out, '--json'])
  if (ended.stdout === '') throw new Error(ended.stderr)
  const folder = realpathSync(join(out, 'latest'))
  const history = readFileSync(join(folder, 'history.jsonl'), 'utf8')
  return { ...ended, folder, record: JSON.parse(ended.stdout), history }
}

/** Returns the arguments of a replay command, as a POSIX shell would pass them to `ordeal run`. */
export function argsOf(command: string): readonly string[] {
  return (command.match(/'[^']*'|\S+/g) ?? []).slice(2).map((word) => word.replace(/^'|'$/g, ''))
}

export function familiesOf({ faults }: RunRecord): readonly string[] {
  return faults.map(({ type }) => type)
}
