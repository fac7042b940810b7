/** Runs the pinned commands with today's ordeal. */
import { join } from 'node:path'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { type Files, programsOf, RELEASED, readFiles, writeFiles } from './pins.ts'

export type Outcome = { readonly exitCode: number | null; readonly stdout: string; readonly files: Files }

/** Runs a command that writes below `--out`, and returns its exit code, its JSON and the files that it wrote. */
export async function outcomeOf(args: readonly string[]): Promise<Outcome> {
  const out = join(temporaryFolder(), 'runs')
  const { exitCode, stdout } = await ordealHere([...args, '--out', out, '--json'])
  return { exitCode, stdout, files: readFiles(out) }
}

/** Runs a pinned command on the plan or suite file of the last release. */
export function outcomeOfPinned(command: string): Promise<Outcome> {
  const folder = temporaryFolder()
  writeFiles(folder, programsOf(RELEASED))
  return outcomeOf(command.split(' ').map((word) => (word.endsWith('.yaml') ? join(folder, word) : word)))
}
