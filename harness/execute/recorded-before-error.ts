/** An error of the environment may end a run that has already recorded a violation. A retry must not hide that violation. */
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { judgeAgain } from '../cli/commands/check.ts'
import { EnvironmentError } from '../core/errors.ts'
import { hideSecrets } from '../core/secrets.ts'
import { HISTORY_FILE } from '../run/store.ts'
import { readHistoryFile, readRun } from '../run/store-reader.ts'
import { displayPath } from './display-path.ts'
import { type Planned, type Played, playQuietly, type Watching } from './execute-run.ts'

const NOT_CHECKED = 'NOT_CHECKED'

export function mayRetry(error: unknown): error is EnvironmentError {
  return error instanceof EnvironmentError && error.code !== NOT_CHECKED
}

/** As playQuietly, but a history that is invalid gives its verdict in spite of an error of the environment. */
export async function playToVerdict(planned: Planned, out: string, watching: Watching): Promise<Played> {
  let directory: string | undefined
  try {
    return await playQuietly(planned, out, {
      ...watching,
      onBegun: (begun) => {
        directory = begun
        watching.onBegun?.(begun)
      },
    })
  } catch (error) {
    if (watching.signal.aborted || !mayRetry(error) || !hasHistory(directory)) throw error
    const played = judgeRecorded(directory, error)
    if (played.record.verdict !== 'invalid') throw error
    watching.onWarning?.(`warning: ${wordsOf(error)}`)
    return played
  }
}

function judgeRecorded(directory: string, error: EnvironmentError): Played {
  try {
    const { history } = readHistoryFile(join(directory, HISTORY_FILE))
    const record = judgeAgain(readRun(directory), history)
    return { directory, history, record: { ...record, leftOut: [...record.leftOut, wordsOf(error)] } }
  } catch {
    throw finalIfRecorded(error, directory)
  }
}

/** For a history that cannot be checked: an error that is not retried. Without a history, the given error. */
export function finalIfRecorded(error: unknown, directory: string | undefined): unknown {
  if (!mayRetry(error) || !hasHistory(directory)) return error
  const why = `The history in ${displayPath(directory)} was not checked and may have a violation, so a suite does not retry this run.`
  return new EnvironmentError(NOT_CHECKED, wordsOf(error), { hint: [error.hint ?? [], why].flat().join('\n') })
}

export function hasHistory(directory: string | undefined): directory is string {
  return directory !== undefined && (statSync(join(directory, HISTORY_FILE), { throwIfNoEntry: false })?.size ?? 0) > 0
}

function wordsOf({ message, code }: EnvironmentError): string {
  return hideSecrets(`the run ended with ${code}: ${message}`, process.env)
}
