/** Adds the anomalies that others hide to a try of an attempt, before `expect`, `known` or a baseline can excuse it. */
import { join } from 'node:path'
import { withHiddenAnomalies } from '../../../checkers/compose.ts'
import type { KeptTry } from '../../../reports/form-attempts.ts'
import type { History } from '../../core/history/history.ts'
import type { ScriptRecord } from '../../core/results/script-record.ts'
import { checksOf } from '../../run/attempt/attempt-clients.ts'
import { readHistoryFile } from '../../run/store/reader.ts'
import { HISTORY_FILE } from '../../run/store/store.ts'
import type { PreparedAttempt } from './prepare-attempts.ts'

export function withHiddenInTry<Judged extends Pick<ScriptRecord, 'results'>>(
  judged: Judged,
  attempted: PreparedAttempt,
  history: () => History,
): Judged {
  return withHiddenAnomalies(judged, { ...checksOf(attempted).facts, hasOneLog: attempted.system.hasOneLog }, history)
}

export function withHiddenInKept({ record, folder }: KeptTry, attempted: PreparedAttempt): KeptTry {
  return {
    folder,
    record: withHiddenInTry(record, attempted, () => readHistoryFile(join(folder, HISTORY_FILE)).history),
  }
}
