/** The budget may stop a scenario before all its forms have run. It then has no verdict, but a violation that it recorded still fails the suite. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { compose } from '../../checkers/compose.ts'
import type { FormAttempts } from '../../reports/form-attempts.ts'
import { hasUnacceptedViolation } from '../core/results/known.ts'
import { displayPath } from '../execute/display-path.ts'
import type { PreparedAttempt } from '../execute/guarantees/prepare-attempts.ts'
import { hasHistory, outOfTime, withoutRetry } from '../execute/recorded-before-error.ts'
import { checksOf } from '../run/attempt/attempt-clients.ts'
import { readAttemptSpec } from '../run/attempt/attempt-files.ts'
import { readHistoryFile } from '../run/store/reader.ts'
import { HISTORY_FILE, RECORD_FILE } from '../run/store/store.ts'
import type { Asked } from './judged-run.ts'

type Stopped = {
  readonly plans: readonly PreparedAttempt[]
  readonly finished: readonly FormAttempts[]
  /** The folders of all tries that have begun. */
  readonly begun: readonly string[]
}

/** Throws EnvironmentError NOT_CHECKED, which names the folder, if a form has a violation that the cell does not accept. */
export function requireNoViolation({ plans, finished, begun }: Stopped, { expected, known }: Asked): void {
  const unfinished = begun.filter((folder) => hasHistory(folder) && !existsSync(join(folder, RECORD_FILE)))
  const violated = [
    ...finished.flatMap(({ shown }) => shown ?? []),
    ...unfinished.map((folder) => ({ folder, record: { results: checkedSoFar(folder, plans) } })),
  ].find(({ record }) => hasUnacceptedViolation(record, expected, known))
  if (violated) throw withoutRetry(outOfTime(), `The attempt in ${displayPath(violated.folder)} has a violation`)
}

/** Runs the history checkers on an unfinished attempt. The scenario's own checks are left out, because they need the whole script. */
function checkedSoFar(folder: string, plans: readonly PreparedAttempt[]): ReturnType<typeof compose> {
  const { scenario, form } = readAttemptSpec(folder)
  const plan = plans.find(({ spec }) => spec.scenario === scenario && spec.form === form)
  if (plan === undefined) return []
  const { checkers, facts } = checksOf(plan)
  return compose(checkers, readHistoryFile(join(folder, HISTORY_FILE)).history, facts)
}
