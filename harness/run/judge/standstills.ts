/**
 * Reports the standstills of a run. Overlapping faults and those at the user's own times do not wait for a recovery. So this also searches the
 * history for an outage that outlasted the recovery time while a connected majority was running.
 */
import { because, type Doubt } from '../../core/doubts/doubt.ts'
import { type History, nemesisOps } from '../../core/history/history.ts'
import { isFaultChange, isFaultOp, isPhaseOp } from '../../core/history/op.ts'
import { findOutages } from '../../core/outages/find-outages.ts'
import { boundsText, type Conditions, majorityText, type Outage, requestText } from '../../core/outages/outage.ts'
import { showsOutages } from '../../core/outages/requests.ts'
import { faultText, timeText } from '../../core/outages/standstill.ts'
import { type CheckResult, undecided } from '../../core/verdict.ts'
import type { Subject } from '../subject.ts'
import { leaderFactsOf } from './election-of.ts'

/** The checker name under which a run reports what did not recover by itself between its faults. */
export const STANDSTILLS = 'progress'

export type SeenStandstills = {
  /** The standstills that the live watches found between faults, and that ended only after a later fault. */
  readonly doubts: readonly (Doubt | undefined)[]
  /** Says when a connected majority was running. Without it, the history is not searched for outages. */
  readonly conditions: Conditions | undefined
  readonly recoveryMs: number
}

export function standstillResults(
  subject: Subject,
  history: History,
  seen: SeenStandstills | undefined,
): readonly CheckResult[] {
  if (seen === undefined) return []
  const isFound = seen.doubts.some((doubt) => doubt?.code === 'standstill')
  const doubts = [...seen.doubts, isFound ? undefined : longOutage(subject, history, seen)].filter(
    (doubt) => doubt !== undefined,
  )
  return doubts.length === 0 ? [] : [undecided(STANDSTILLS, ...doubts)]
}

/**
 * Returns a doubt if the cluster served nothing for longer than the recovery time while a connected majority ran. An outage that never
 * ended is left to the closing phase, and a user who gives `--max-outage` has chosen another limit.
 */
function longOutage(
  subject: Subject,
  history: History,
  { conditions, recoveryMs }: SeenStandstills,
): Doubt | undefined {
  const ops = [...nemesisOps(history)]
  const endNs = ops.find((op) => isPhaseOp(op) && op.value.phase === 'recovery')?.time ?? 0
  const isMeasured = conditions !== undefined && showsOutages(history.columns.functions)
  if (!isMeasured || subject.scenario.maxOutageMs !== undefined || endNs <= recoveryMs * 1e6) return undefined
  // A store may fail over although this run knows no leader.
  const { failsOver } = leaderFactsOf(subject, true)
  const majorities = [
    ...duties(conditions, failsOver, subject.scenario.nodes).filter(({ timeNs }) => timeNs < endNs),
    { timeNs: endNs, nodes: [] },
  ]
  const outage = findOutages(history, { ...conditions, majorities }, conditions.startingUntilNs).find(
    (each) => isOfCluster(each) && each.mostNs !== undefined && (each.majorityNs ?? 0) > recoveryMs * 1e6,
  )
  if (outage === undefined) return undefined
  const { fromNs, toNs, majorityNs = 0 } = outage
  const last = ops.findLast((op) => isFaultChange(op) && op.time > fromNs && op.time <= toNs)
  const change =
    last !== undefined && isFaultOp(last)
      ? `; it ended after ordeal had ${last.value.phase === 'healed' ? 'healed' : 'injected'} ${faultText(last.f, last.value.nodes, last.time)}`
      : ''
  const standstill = `from ${timeText(fromNs)}, no ${requestText(outage)} succeeded for ${boundsText(outage)}`
  const majority = `${majorityText(conditions, outage)} for ${Math.floor(majorityNs / 1e9)} s of that`
  return { ...because('standstill', `${standstill}, although ${majority}${change}`), period: { fromNs, toNs } }
}

/** Returns when the cluster had to serve. A system without failover has to serve only while all its nodes are connected. */
function duties({ majorities }: Conditions, failsOver: boolean, nodes: number): Conditions['majorities'] {
  return failsOver ? majorities : majorities.map((each) => (each.nodes.length < nodes ? { ...each, nodes: [] } : each))
}

/** A queue may live on a node that is away, so only the whole cluster counts. */
function isOfCluster({ node, key, isSetUp }: Outage): boolean {
  return node === undefined && key === undefined && !isSetUp
}
