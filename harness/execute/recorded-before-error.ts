/** An error of the environment or a suite's budget may end a run that has already recorded a violation. That violation must still count. */

import { statSync } from 'node:fs'
import { join } from 'node:path'
import { BUILT_IN_CHECKERS, CHECKERS } from '../../checkers/index.ts'
import { isUsersFamily } from '../../nemesis/index.ts'
import { declaredBy } from '../contracts/declared-by.ts'
import { EnvironmentError } from '../core/errors.ts'
import { hideInStoredError } from '../core/secrets.ts'
import { isAfterDeath } from '../run/servers/server-death.ts'
import { readHistoryFile, readRun } from '../run/store/reader.ts'
import { HISTORY_FILE } from '../run/store/store.ts'
import type { PreparedRun } from '../scenario/prepare-run.ts'
import { displayPath } from './display-path.ts'
import { executeRun } from './execute-run.ts'
import { type FinishedRun, withRecheck } from './finished-run.ts'
import { isOutOfTime, type Observer } from './observer.ts'
import { judgeAgain } from './stored-run.ts'

const NOT_CHECKED = 'NOT_CHECKED'

export function mayRetry(error: unknown): error is EnvironmentError {
  return error instanceof EnvironmentError && !mayHideViolation(error)
}

/** Returns true if the run may have had a violation or a finding, which another run would not show again. */
export function mayHideViolation(error: unknown): boolean {
  return isAfterDeath(error) || (error instanceof EnvironmentError && error.code === NOT_CHECKED)
}

/**
 * Calls `executeRun`. If the environment fails or the time is up after an invalid history was recorded, it returns that verdict anyway. An unfinished
 * run must never pass. So a run that was out of time is returned only if `isFailure` says that the caller does not accept its violation.
 */
export async function executeKeepingViolation(
  prepared: PreparedRun,
  out: string,
  observer: Observer,
  isFailure: (recorded: FinishedRun) => boolean = () => true,
): Promise<FinishedRun> {
  let directory: string | undefined
  try {
    return await executeRun(prepared, out, {
      ...observer,
      onBegun: (begun) => {
        directory = begun
        observer.onBegun?.(begun)
      },
    })
  } catch (error) {
    if (isOutOfTime(observer) && hasHistory(directory)) {
      const stopped = judgeRecorded(prepared, directory, outOfTime())
      if (stopped.record.verdict === 'invalid' && isFailure(stopped)) return requireProof(stopped)
    }
    if (observer.signal?.aborted || !(error instanceof EnvironmentError) || !hasHistory(directory)) throw error
    const recorded = judgeRecorded(prepared, directory, error)
    if (recorded.record.verdict !== 'invalid') throw error
    observer.onMessage?.(`warning: ${endedWith(error)}`)
    return recorded
  }
}

export function outOfTime(): EnvironmentError {
  return new EnvironmentError('INTERRUPTED', 'the budget was spent')
}

/** A plugin's checker may need a whole run. If only such checkers object to the unfinished history, this throws instead of calling the run invalid. */
function requireProof(stopped: FinishedRun): FinishedRun {
  const invalid = stopped.record.results.filter(({ verdict }) => verdict === 'invalid').map(({ checker }) => checker)
  const isOfPlugin = (name: string) => CHECKERS.some((each) => each.name === name && !BUILT_IN_CHECKERS.includes(each))
  if (!invalid.every(isOfPlugin)) return stopped
  const history = displayPath(stopped.directory)
  throw withoutRetry(outOfTime(), `The checker ${invalid[0]} finds a violation in the unfinished history in ${history}`)
}

function judgeRecorded(prepared: PreparedRun, directory: string, error: EnvironmentError): FinishedRun {
  try {
    const { history } = readHistoryFile(join(directory, HISTORY_FILE))
    const judged = judgeAgain(readRun(directory), history, undefined, undefined, prepared.system)
    const declared = declaredBy({ ...prepared, own: prepared.families.filter(isUsersFamily) }, prepared.scenario)
    const record = withRecheck({ ...judged, declared }, history, prepared.workload)
    return { directory, history, record: { ...record, leftOut: [...record.leftOut, endedWith(error)] } }
  } catch {
    throw finalIfRecorded(error, directory)
  }
}

/**
 * If the failed run left an unchecked history, returns an error that forbids a retry. Otherwise it returns the given
 * error.
 */
export function finalIfRecorded(error: unknown, directory: string | undefined): unknown {
  if (!mayRetry(error) || !hasHistory(directory)) return error
  return withoutRetry(error, `The history in ${displayPath(directory)} was not checked and may have a violation`)
}

export function withoutRetry(error: EnvironmentError, reason: string): EnvironmentError {
  const why = `${reason}, so a suite does not retry this run.`
  return new EnvironmentError(NOT_CHECKED, endedWith(error), { hint: [error.hint ?? [], why].flat().join('\n') })
}

export function hasHistory(directory: string | undefined): directory is string {
  return directory !== undefined && (statSync(join(directory, HISTORY_FILE), { throwIfNoEntry: false })?.size ?? 0) > 0
}

function endedWith({ message, code }: EnvironmentError): string {
  return hideInStoredError(`the run ended with ${code}: ${message}`, process.env)
}
