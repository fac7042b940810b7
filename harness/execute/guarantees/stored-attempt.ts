/** Judges a stored attempt of a directed scenario, after looking up its scenario and its system's log reader. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { withQuotes } from '../../../reports/quote-logs.ts'
import { SYSTEMS } from '../../../systems/index.ts'
import { SCENARIOS } from '../../../systems/scenarios.ts'
import { EnvironmentError, UsageError } from '../../core/errors.ts'
import type { History } from '../../core/history/history.ts'
import type { AttemptSpec, ScriptRecord } from '../../core/results/script-record.ts'
import { readAttempt } from '../../run/attempt/attempt-files.ts'
import { type JudgedScript, judgeStoredAttempt } from '../../run/attempt/judge-stored-attempt.ts'
import { readHistoryFile } from '../../run/store/reader.ts'
import { HISTORY_FILE, RECORD_FILE } from '../../run/store/store.ts'
import { raftLogOf } from '../checkers-of-run.ts'
import { resolveAttempt } from './prepare-attempts.ts'

/**
 * Judges the attempt without loading plugins. If its scenario or system comes from a plugin that is not loaded, it
 * returns the stored record. Throws UsageError for an incomplete attempt, and for an unknown scenario or system.
 */
export function judgeStored(directory: string): JudgedScript {
  const { record, history } = judgedOrStored(directory)
  return { record: withQuotes(directory, record, history), history }
}

function judgedOrStored(directory: string): JudgedScript {
  const { spec } = readAttempt(directory)
  if (lacksPlugins(spec)) return storedScript(directory)
  const parts = resolveAttempt(spec)
  return judgeStoredAttempt(directory, parts, raftLogOf(parts.system).raftLog)
}

/** Returns true if the spec's scenario or system comes from a plugin that is not loaded. */
export function lacksPlugins({ plugins, scenario, system, attached }: AttemptSpec): boolean {
  const isNamed = (name: string) => (known: { readonly name: string }) => known.name === name
  const hasSystem = attached?.client !== undefined || SYSTEMS.some(isNamed(system))
  return plugins !== undefined && !(SCENARIOS.some(isNamed(scenario)) && hasSystem)
}

/** Returns undefined if the attempt's history cannot be read, because a page of many attempts is still of use without it. */
export function storedHistory(directory: string): History | undefined {
  try {
    return readHistoryFile(join(directory, HISTORY_FILE)).history
  } catch (error) {
    if (error instanceof UsageError || error instanceof EnvironmentError) return undefined
    throw error
  }
}

function storedScript(directory: string): JudgedScript {
  const file = join(directory, RECORD_FILE)
  if (!existsSync(file))
    throw new UsageError('NO_RECORD', `${directory} has no record: the attempt was cut off before its end`, {
      hint: 'Its scenario is a plugin, which `ordeal check --trust-plugins` executes to judge it.',
    })
  const record: ScriptRecord = JSON.parse(readFileSync(file, 'utf8'))
  return { record, history: readHistoryFile(join(directory, HISTORY_FILE)).history }
}
