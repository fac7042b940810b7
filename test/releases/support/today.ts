/** Runs the pinned commands with today's ordeal. */
import { join } from 'node:path'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { type Files, programsOf, readFiles, writeFiles } from './pins.ts'

export type Outcome = { readonly exitCode: number | null; readonly stdout: string; readonly files: Files }

/** Runs a command that writes below `--out`, and returns its exit code, its JSON and the files that it wrote. */
export async function outcomeOf(args: readonly string[]): Promise<Outcome> {
  const out = join(temporaryFolder(), 'runs')
  const { exitCode, stdout } = await ordealHere([...args, '--out', out, '--json'])
  return { exitCode, stdout, files: readFiles(out) }
}

const outcomes = new Map<string, Outcome>()

/** Runs a pinned command on the release's plan or suite file. Most releases pin the same commands, so each runs once. */
export async function outcomeOfPinned(release: string, command: string): Promise<Outcome> {
  const words = command.split(' ')
  const inputs = Object.entries(programsOf(release)).filter(([path]) => words.some((word) => join(word) === path))
  const key = JSON.stringify([command, inputs])
  if (!outcomes.has(key)) {
    const folder = temporaryFolder()
    writeFiles(folder, Object.fromEntries(inputs))
    outcomes.set(key, await outcomeOf(words.map((word) => (word.endsWith('.yaml') ? join(folder, word) : word))))
  }
  return outcomes.get(key)
}
