/** Judges a file that does not record the real-time order or the sessions that the requested level needs. */
import { type Guarantee, type History, type Initial, implies } from 'isolation-ts'
import type { Budget } from '../../harness/contracts/checker.ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import { guaranteeNamed, isolationName } from '../../harness/core/isolation.ts'
import { concluded } from '../../harness/core/verdict.ts'
import { judgeTransactions, type LevelJudgement } from './judge.ts'
import type { Hooks } from './stages.ts'

export type RecordedFile = {
  readonly history: History
  readonly initial: Initial
  readonly lacksRealTime?: boolean | undefined
  readonly lacksSessions?: boolean | undefined
  /** The history with a lower bound in place of each missing start time. It can prove a real-time violation, but not rule one out. */
  readonly widelyTimed?: History
}

/**
 * Judges the transactions without real-time or session order if the file does not record it. A violation that is found
 * without such an order is real, but a level that needs the missing order cannot be confirmed.
 */
export function judgeRecorded(file: RecordedFile, asked: Guarantee, budget: Budget, hooks?: Hooks): LevelJudgement {
  const realTime = asked.realTime && file.lacksRealTime !== true
  const sessionOrder = asked.sessionOrder && file.lacksSessions !== true
  const recorded = { ...asked, realTime, sessionOrder }
  // Real-time order implies session order, so a file with times need not name its sessions.
  if (realTime || implies(recorded, asked))
    return judgeTransactions(file.history, recorded, budget, file.initial, hooks)
  const unlessValid = hooks && {
    ...hooks,
    onVerdict: (verdict: LevelJudgement['verdict']) => verdict === 'valid' || hooks.onVerdict?.(verdict),
  }
  const judgement = judgeTransactions(file.history, recorded, budget, file.initial, unlessValid)
  if (judgement.verdict !== 'valid') return judgement
  const isImplied = judgement.strongestKept.some((name) => implies(guaranteeNamed(name), asked))
  const timed =
    file.widelyTimed &&
    asked.realTime &&
    judgeTransactions(file.widelyTimed, asked, budget, file.initial, { ...hooks, onVerdict: () => {} })
  if (timed && timed.verdict === 'invalid') {
    hooks?.onVerdict?.('invalid')
    return { ...judgement, verdict: 'invalid', anomalies: timed.anomalies }
  }
  hooks?.onVerdict?.(isImplied ? 'valid' : 'unknown')
  if (isImplied) return judgement
  const missing = asked.realTime
    ? 'real-time order, but the file does not show when each transaction began'
    : 'sessions, but the file names no processes'
  const reason = `${isolationName(asked)} needs ${missing}. It keeps ${isolationName(recorded)}`
  return { ...judgement, ...concluded([], because('missing-evidence', reason)), anomalies: [] }
}
