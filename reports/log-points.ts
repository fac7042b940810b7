/** Describes what `--nemesis log-points` tried, in the same words for the terminal and the page. */
import { SWEEP_LIMIT_NS } from '../harness/core/plan/log-points.ts'
import type { LogPointsRecord, SweepEnd, TriedLine } from '../harness/core/results/log-points.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { count, counted, listed, seconds } from './format.ts'
import type { Row } from './labelled-rows.ts'
import { clipped } from './visible.ts'

const MOST_MISSED = 3

const ENDINGS: { readonly [ended in SweepEnd]: string } = {
  complete: '',
  limit: `; it stopped at its limit of ${SWEEP_LIMIT_NS / 60e9} minutes, which --time lifts`,
  violation: '; it stopped at the first violation',
  stuck: '; it stopped when the cluster did not recover',
  run: '; the run ended before it had tried everything',
}

/** Returns a text such as 'at 9 of 12 kinds of line, for 4.0 s each, and killed at 3'. */
export function sweepSummary({ kinds, holdNs, ended, cutsPower }: LogPointsRecord): string {
  const held = kinds.filter(({ holds }) => holds > 0).length
  const killed = kinds.filter(({ kills }) => kills > 0).length
  const untried = kinds.filter(({ holds, kills, misses }) => holds + kills + misses === 0).length
  return [
    `at ${count(cutsPower ? killed : held)} of ${counted(kinds.length, 'kind')} of line`,
    held === 0 ? '' : `, for ${seconds(holdNs, 1)} each, and killed at ${killed === 0 ? 'none' : count(killed)}`,
    untried === 0 ? '' : `; ${count(untried)} not tried`,
    ENDINGS[ended],
  ].join('')
}

export function isMissed({ holds, kills, misses }: TriedLine): boolean {
  return holds + kills === 0 && misses > 0
}

export function sweepRows({ logPoints }: RunRecord, isShort: boolean): readonly Row[] {
  if (logPoints === undefined) return []
  const missed = logPoints.kinds.filter(isMissed).map(({ name }) => `"${clipped(name, 80)}"`)
  const shown = isShort ? missed.slice(0, MOST_MISSED) : missed
  const more = missed.length > shown.length ? [`${count(missed.length - shown.length)} more in the report`] : []
  return [
    { label: logPoints.cutsPower ? 'power cut' : 'held', text: sweepSummary(logPoints) },
    ...(missed.length === 0 ? [] : [{ label: 'missed', text: listed([...shown, ...more]) }]),
  ]
}
