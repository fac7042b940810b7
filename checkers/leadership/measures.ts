/**
 * Computes the statistics of a leader election run, such as the number of elections, the time with no leader or with
 * several, and the number of messages.
 */

import type { Claim, Commit } from '../../harness/core/election.ts'
import { readAppliedDetail } from '../../harness/core/faults/applied-detail.ts'
import type { OwnFamilies } from '../../harness/core/faults/conduct.ts'
import { type History, nemesisOps } from '../../harness/core/history/history.ts'
import { isClientOp, isFaultOp, isPhaseOp } from '../../harness/core/history/op.ts'
import type { Period } from '../../harness/core/outages/outage.ts'
import { claimsAfterStops, type OkAnswer, periodsOf, type Tenure } from '../../harness/core/tenures.ts'

export function measures(
  history: History,
  claims: readonly OkAnswer<Claim>[],
  tenures: readonly Tenure[],
  commits: readonly OkAnswer<Commit>[],
  own: OwnFamilies | undefined,
) {
  const endNs = observedUntil(history, claims, tenures.at(-1))
  const startNs = Math.min(endNs, tenures[0]?.first.completedNs ?? 0)
  const { overlaps, gaps } = periodsOf(tenures, endNs)
  const whole = [{ fromNs: startNs, toNs: endNs }]
  const leaderless = tenures.length === 0 ? whole : gaps
  const countsMessages = claims.some(({ value }) => value.messages !== undefined)
  const { faults, mainEndNs } = scheduleOf(history)
  const commitGaps = [startNs, ...commits.map(({ completedNs }) => completedNs)].map((fromNs, i) => ({
    fromNs,
    toNs: commits[i]?.completedNs ?? mainEndNs,
  }))
  return {
    observedMs: totalMs(whole),
    elections: Math.max(0, new Set(tenures.map(({ node, token }) => `${token} ${node}`)).size - 1),
    overlapMs: totalMs(overlaps),
    leaderlessMs: totalMs(leaderless),
    longestLeaderlessMs: longestMs(leaderless),
    ...(commits.length > 0 && { longestCommitGapMs: longestMs(commitGaps) }),
    faultCount: faults.length,
    faultTimeMs: totalMs(faults),
    ...(countsMessages && { messages: messagesSince(startNs, claimsAfterStops(history, claims, own)) }),
  }
}

/** Returns the time until which leadership was observed. If nobody asked the last leader again, it may still have led, whatever others answered. */
function observedUntil(history: History, claims: readonly OkAnswer<Claim>[], tenure: Tenure | undefined): number {
  const endNs = claims.at(-1)?.invokedNs ?? 0
  if (tenure === undefined) return endNs
  const { node, last } = tenure
  for (let index = history.length - 1; (history.columns.time[index] ?? 0) > last.completedNs; index--) {
    const op = history.op(index)
    if (isClientOp(op) && op.node === node && op.f === 'leads') return endNs
  }
  return Math.min(endNs, last.invokedNs)
}

/** Returns the periods in which faults were active, and the time at which the clients stopped committing. */
function scheduleOf(history: History) {
  const endNs = history.columns.time[history.length - 1] ?? 0
  const faults = new Map<number, Period>()
  let mainEndNs = endNs
  for (const op of nemesisOps(history)) {
    if (isPhaseOp(op) && op.value.phase !== 'main') mainEndNs = Math.min(mainEndNs, op.time)
    if (!isFaultOp(op)) continue
    const { fault, phase, detail } = op.value
    const period = faults.get(fault)
    if (phase === 'applied')
      faults.set(fault, period ?? { fromNs: readAppliedDetail(detail).beganNs ?? op.time, toNs: endNs })
    if (phase === 'healed' && period) faults.set(fault, { ...period, toNs: op.time })
  }
  return { faults: [...faults.values()], mainEndNs }
}

function longestMs(periods: readonly Period[]): number {
  return periods.reduce((longest, period) => Math.max(longest, totalMs([period])), 0)
}

function totalMs(periods: readonly Period[]): number {
  return Math.round(periods.reduce((sum, { fromNs, toNs }) => sum + toNs - fromNs, 0) / 1e6)
}

/** Counts the messages sent since `startNs`. A node's message counter restarts at 0 when its process restarts. */
function messagesSince(startNs: number, claims: ReturnType<typeof claimsAfterStops>): number {
  const counters = new Map<string, number>()
  let total = 0
  for (const { claim, stop } of claims) {
    const { messages } = claim.value
    if (messages === undefined) continue
    const before = counters.get(claim.node) ?? messages
    if (claim.completedNs > startNs) total += stop === 'kill' || messages < before ? messages : messages - before
    counters.set(claim.node, messages)
  }
  return total
}
