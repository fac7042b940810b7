/** Faults that overlap, and those at the user's times, wait for nothing. Under them, an outage may last for the recovery time. */
import { RECOVERY_MS } from '../../core/defaults.ts'
import { because, type Doubt } from '../../core/doubts/doubt.ts'
import { type History, nemesisOps } from '../../core/history/history.ts'
import { isFaultChange, isFaultOp, isPhaseOp } from '../../core/history/op.ts'
import { findOutages } from '../../core/outages/find-outages.ts'
import { boundsText, type Conditions, majorityText, type Outage, requestText } from '../../core/outages/outage.ts'
import { showsOutages } from '../../core/outages/requests.ts'
import type { Scenario } from '../../core/scenario.ts'
import { faultText, timeText } from '../drive/standstill-watch.ts'

/** The checker name under which a run reports what did not recover by itself between its faults. */
export const STANDSTILLS = 'progress'

/**
 * Returns a doubt if the cluster served nothing for longer than the recovery time while a connected majority ran. An outage that never
 * ended is left to the closing phase, and a user who gives `--max-outage` has chosen another limit.
 */
export function standstillUnderFaults(
  { recoveryMs = RECOVERY_MS, maxOutageMs }: Scenario,
  history: History,
  conditions: Conditions | undefined,
  failsOver: boolean,
): Doubt | undefined {
  const ops = [...nemesisOps(history)]
  const endNs = ops.find((op) => isPhaseOp(op) && op.value.phase === 'recovery')?.time ?? 0
  const isMeasured = conditions !== undefined && showsOutages(history.columns.functions)
  if (!isMeasured || maxOutageMs !== undefined || endNs <= recoveryMs * 1e6) return undefined
  const majorities = [
    ...duties(conditions, failsOver).filter(({ timeNs }) => timeNs < endNs),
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
  return because('standstill', `${standstill}, although ${majority}${change}`)
}

/** Where no node takes over, the cluster needs to serve only while it is whole. */
function duties({ majorities }: Conditions, failsOver: boolean): Conditions['majorities'] {
  const all = majorities[0]?.nodes.length ?? 0
  return failsOver ? majorities : majorities.map((each) => (each.nodes.length < all ? { ...each, nodes: [] } : each))
}

/** A queue may live on a node that is away, so only the whole cluster counts. */
function isOfCluster({ node, key, isSetUp }: Outage): boolean {
  return node === undefined && key === undefined && !isSetUp
}
