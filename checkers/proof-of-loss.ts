/** A read that misses a write may only be stale. Reads prove a loss only if they are the final ones, and all of them miss it. */
import type { RunFacts } from '../harness/contracts/checker.ts'
import type { Doubt } from '../harness/core/doubts/doubt.ts'
import { formatDurationMs } from '../harness/core/duration.ts'
import { type History, NEMESIS, NO_PAIR } from '../harness/core/history/history.ts'
import { missesOnlyPendingWrites } from './pending-writes.ts'
import { finalPhaseStart } from './stats.ts'

export const LOSS_UNDECIDED: Doubt = {
  code: 'loss-undecided',
  sentence: 'the last reads miss an acknowledged write, but they may be stale, so it may or may not be lost',
  mayBe: 'lost-write',
}

export const SEARCH_UNFINISHED = 'the search for further anomalies reached its limit'

/** If reads may be stale, a checker of fresh reads still reports a loss. Without one, it cannot say that its guarantee held. */
export const ONLY_LOSS_CHECKED = {
  verdict: 'not-applicable',
  isSkipped: false,
  reason: 'its reads may be old, and nothing proves a loss',
} as const

/**
 * Returns the index at which the final reads begin, or Infinity if they prove nothing. That includes a history that was cut off
 * among them, because the node that has the write may not have answered yet.
 */
export function conclusiveReadsFrom(history: History, { finalReadsMayBeOld, flushesWrites }: RunFacts): number {
  const start = finalPhaseStart(history)
  if (start === undefined || finalReadsMayBeOld) return Infinity
  const { process, pair } = history.columns
  for (let index = start; index < history.length; index++)
    if (process[index] !== NEMESIS && pair[index] === NO_PAIR) return Infinity
  return !flushesWrites && missesOnlyPendingWrites(history, start) ? Infinity : start
}

/** Says why a missing write may still come: the final reads, up to the op `lastRead`, lasted less than `quiet`. Otherwise it returns undefined. */
export function whyStillAwaited(history: History, lastRead: number, { silenceMs = 0 }: RunFacts): string | undefined {
  const { time } = history.columns
  const waitedMs = Math.max(0, (time[lastRead] ?? 0) - (time[finalPhaseStart(history) ?? 0] ?? 0)) / 1e6
  if (waitedMs >= silenceMs) return undefined
  const waited = `ordeal kept reading for ${Math.floor(waitedMs / 1000)} s`
  return silenceMs === Infinity
    ? `${waited}, and nobody has stated how long the system may take`
    : `${waited} only, and quiet is ${formatDurationMs(silenceMs)}`
}

export const STATE_A_BOUND =
  'Give the longest delay that your system allows, as in --set quiet=40s. What is still missing after it counts as lost'
