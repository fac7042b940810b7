/**
 * Finds a consumer that stood still until a kill restarted something. All its effects arrive in the end, but without that kill
 * they might never have. It may also have been slow, so this is a reason for an unknown verdict, and no violation.
 */

import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import { type OwnFamilies, takesStep } from '../../harness/core/faults/conduct.ts'
import { type History, nemesisOps } from '../../harness/core/history/history.ts'
import { isFaultOp } from '../../harness/core/history/op.ts'
import { listed } from '../../harness/core/listed.ts'
import { type EffectsHistory, placeText } from './effects-history.ts'
import type { Scan } from './scan.ts'

/** A service needs some seconds to reconnect after a fault, so a shorter standstill means nothing, even with a short `quiet`. */
const STUCK_MIN_MS = 10_000

type Fault = { readonly family: string; readonly nodes: readonly string[]; readonly fromNs: number; toNs: number }

export function whyRevived(
  effects: EffectsHistory,
  scans: readonly Scan[],
  own: OwnFamilies | undefined,
): Doubt | undefined {
  const { history, rules } = effects
  const faults = faultsOf(history)
  const kills = faults.filter(
    ({ family }) => family === 'kill-process' || takesStep(family, own, 'process kill', 'process power'),
  )
  const timeOf = (index: number): number => history.columns.time[index] as number
  const limitNs = Math.max(STUCK_MIN_MS, rules.quietMs, rules.withinMs ?? 0) * 1e6
  for (const { view, firstShown } of scans) {
    const progressNs = [...new Set(firstShown.values())].map(({ completion }) => timeOf(completion))
    for (const [i, resumedNs] of progressNs.entries()) {
      const stoppedNs = progressNs[i - 1] ?? -1
      const kill = resumedNs - stoppedNs < limitNs ? undefined : kills.findLast(({ fromNs }) => fromNs < resumedNs)
      if (kill === undefined) continue
      const waiting = view.accepted.find(({ invocation }) => timeOf(invocation) > stoppedNs)
      const lastRead = view.reads.findLast(({ completion }) => timeOf(completion) < kill.fromNs)
      if (waiting?.completion === undefined || lastRead === undefined) continue
      const [fromNs, toNs] = [timeOf(waiting.completion), timeOf(lastRead.invocation)]
      const stuckNs = withoutFaultsNs(faults, fromNs, toNs)
      // A consumer that needs as long after the kill as it had before is only slow, such as one that waits for a rebalance.
      if (stuckNs < limitNs || withoutFaultsNs(faults, kill.fromNs, resumedNs) >= stuckNs) continue
      return because(
        'delivery-pending',
        `a consumer seems to have been stuck until the ${kill.family} of ${listed(kill.nodes)} at ${seconds(kill.fromNs)}: inputs were ` +
          `waiting from ${seconds(fromNs)} to ${seconds(toNs)}, for ${seconds(stuckNs)} without any fault, but reads` +
          `${placeText(effects, view)} showed no new effect (if it may take that long, raise --set within=TIME)`,
      )
    }
  }
  return undefined
}

/** Returns the applied faults by their start. That is their `planned` op, because `applied` is recorded only after the last step. */
function faultsOf(history: History): readonly Fault[] {
  const plannedNs = new Map<number, number>()
  const faults = new Map<number, Fault>()
  for (const op of nemesisOps(history).filter(isFaultOp)) {
    const { fault: id, phase, nodes } = op.value
    const known = faults.get(id)
    if (phase === 'planned') plannedNs.set(id, op.time)
    if (phase === 'applied')
      faults.set(id, { family: op.f, nodes, fromNs: plannedNs.get(id) ?? op.time, toNs: Infinity })
    if (phase === 'healed' && known !== undefined) known.toNs = op.time
  }
  return [...faults.values()].sort((a, b) => a.fromNs - b.fromNs)
}

/** Returns for how much of the period no fault was in force. */
function withoutFaultsNs(faults: readonly Fault[], fromNs: number, toNs: number): number {
  let [freeNs, healedNs] = [0, fromNs]
  for (const fault of faults) {
    freeNs += Math.max(0, Math.min(fault.fromNs, toNs) - healedNs)
    healedNs = Math.max(healedNs, fault.toNs)
  }
  return freeNs + Math.max(0, toNs - healedNs)
}

function seconds(ns: number): string {
  return `${(ns / 1e9).toFixed(1)} s`
}
