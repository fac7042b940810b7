/** Finds the periods in which the history does not show that the store served. A limit is kept only if all of them are short enough. */
import { type History, nemesisOps } from '../../harness/core/history/history.ts'
import { isPhaseOp, type RunPhase } from '../../harness/core/history/op.ts'
import { findOutages, majorityTimer } from '../../harness/core/outages/find-outages.ts'
import { type Conditions, isProbed, type OutageScope, type Period } from '../../harness/core/outages/outage.ts'
import { IDLE_NS, isSuccess, outageKindAsked, RECEIVES } from '../../harness/core/outages/requests.ts'
import { seriesOf } from '../../harness/core/retirement.ts'

/** `countedNs` is the part of the period in which a connected majority was reachable. */
export type DoubtfulPeriod = OutageScope & Period & { readonly countedNs: number; readonly isSetUp?: true }

export function longestDoubt(history: History, conditions: Conditions): DoubtfulPeriod | undefined {
  const scopes: readonly OutageScope[] = [
    { of: 'write' },
    { of: 'read' },
    ...(conditions.rules?.probed.filter(({ key }) => key !== undefined) ?? []),
  ]
  const doubts = [
    ...aroundOutages(history, conditions),
    ...scopes.flatMap((scope) => longestSilence(history, conditions, scope) ?? []),
  ]
  return doubts.sort((a, b) => b.countedNs - a.countedNs)[0]
}

/** An outage may have begun before the first request failed, and may have lasted through a pause of ordeal's own process. */
function aroundOutages(history: History, conditions: Conditions): readonly DoubtfulPeriod[] {
  const count = majorityTimer({ ...conditions, pauses: [] })
  const recoveryNs = startOf(history, 'recovery')
  const finalNs = startOf(history, 'final')
  return findOutages(history, conditions).flatMap((outage) => {
    const { node, key, fromNs, toNs, mostNs, servedNs = 0 } = outage
    if (node !== undefined) return []
    // Nobody asks a retired queue again, so its lack of successes means nothing.
    if (key !== undefined && !isProbed(outage, conditions)) return { ...outage, countedNs: count(outage) }
    // Probes would have waited for the end of an outage of the main phase, so without that end it has no upper bound.
    if (mostNs === undefined && fromNs < recoveryNs && isProbed(outage, conditions))
      return { ...outage, countedNs: Infinity }
    const endNs = mostNs === undefined ? Math.max(toNs, finalNs) : servedNs + mostNs
    // Clients send nothing during the recovery, so that time does not belong to an outage of the final reads.
    const period = { fromNs: Math.max(servedNs, fromNs >= finalNs ? finalNs : fromNs - IDLE_NS), toNs: endNs }
    return { ...outage, ...period, countedNs: count(period) }
  })
}

/**
 * Returns the longest time between two successes of the main phase, even if no request failed in it. Where the workload has no probe, its
 * clients may rest for any time, so only the time counts in which a request waited.
 */
function longestSilence(history: History, conditions: Conditions, scope: OutageScope): DoubtfulPeriod | undefined {
  const { time, pair, key, keys, f, functions } = history.columns
  const count = majorityTimer(conditions)
  const hasProbe = isProbed(scope, conditions)
  const endNs = startOf(history, 'recovery')
  let longest: DoubtfulPeriod | undefined
  const note = (period: Period): void => {
    const countedNs = count(period)
    if (countedNs > (longest?.countedNs ?? 0)) longest = { ...scope, ...period, countedNs }
  }
  let sinceNs: number | undefined
  for (let index = 0; index < history.length && (time[index] as number) <= endNs; index++) {
    const of = outageKindAsked(history, index, conditions.rules)
    if (
      of === undefined ||
      (scope.key !== undefined &&
        seriesOf(keys[key[index] as number] ?? '', conditions.rules?.retirement) !== scope.key)
    )
      continue
    const toNs = time[index] as number
    sinceNs ??= toNs
    if (of !== scope.of || !isSuccess(history, index)) continue
    if (hasProbe) note({ fromNs: sinceNs, toNs })
    else if (!RECEIVES.has(functions[f[index] as number] as string))
      note({ fromNs: Math.max(sinceNs, time[pair[index] as number] as number), toNs })
    sinceNs = toNs
  }
  if (hasProbe && sinceNs !== undefined) note({ fromNs: sinceNs, toNs: endNs })
  return longest
}

/** Returns the time at which the phase began, or the end of a history that never reached it. */
function startOf(history: History, phase: RunPhase): number {
  const start = [...nemesisOps(history)].findLast((op) => isPhaseOp(op) && op.value.phase === phase)
  return start?.time ?? history.columns.time.at(-1) ?? 0
}
