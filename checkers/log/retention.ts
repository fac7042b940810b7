/** Under a retention limit, a broker deletes the oldest records of a log. A consumer that has not read them yet misses them, but that is no loss. */
import type { RunFacts } from '../../harness/contracts/checker.ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import type { History } from '../../harness/core/history/history.ts'
import { isClientOp } from '../../harness/core/history/op.ts'
import { type Anomaly, type CheckResult, concluded } from '../../harness/core/verdict.ts'
import { finalPhaseStart } from '../stats.ts'
import { POLL } from './log-history.ts'

/** These anomalies say only that a consumer did not get a record. */
const ABSENCES = [
  'lost-write',
  'poll-skip',
  'unseen',
  'never-processed',
  'torn-transaction',
  'committed-offset-ignored',
]

/** Replaces the anomalies about missing records by a doubt, if the retention may have deleted those records. */
export function withoutExpired(result: CheckResult, history: History, { removals }: RunFacts): CheckResult {
  const { setting, afterMs = Infinity } = removals?.retention ?? {}
  if (result.verdict === 'valid' || (history.columns.time.at(-1) ?? 0) < afterMs * 1e6) return result
  const whole = logsWithBeginning(history)
  const mayBeExpired = ({ name, key }: Anomaly) => ABSENCES.includes(name) && !whole.has(key)
  const isUnread = whole.size === 0 && Boolean(result.totals?.unread)
  if (!isUnread && !result.anomalies.some(mayBeExpired)) return result
  const doubt = because(
    'loss-undecided',
    `consumers did not get some acknowledged records, but ${setting} allows the broker to delete them`,
    'To test for losses, give a retention that outlasts the run',
  )
  const anomalies = result.anomalies.filter((each) => !mayBeExpired(each))
  // The count of losses may include expired records, so all of them are counted as unread instead.
  const { lostAtMs: _, damaged: { lost: _lost, ...damaged } = {}, totals, ...rest } = result
  const counts = { ...totals, lost: 0, unread: (totals?.unread ?? 0) + (totals?.lost ?? 0), isLowerBound: true }
  return { ...rest, ...concluded(anomalies, doubt, ...(result.doubts ?? [])), anomalies, damaged, totals: counts }
}

/** Returns the logs whose first record a final poll has shown. The retention cannot have deleted any of their records. */
function logsWithBeginning(history: History): ReadonlySet<string | undefined> {
  const logs = new Set<string | undefined>()
  for (let index = finalPhaseStart(history) ?? history.length; index < history.length; index++) {
    const op = history.op(index)
    if (!isClientOp(op) || op.type !== 'ok' || op.f !== POLL) continue
    const { records } = (op.value ?? {}) as { readonly records?: readonly (readonly number[])[] }
    if (records?.[0]?.[0] === 0) logs.add(op.key)
  }
  return logs
}
