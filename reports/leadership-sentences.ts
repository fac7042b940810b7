/** Formats the figures of the workload `leadership` for a run's report. */
import { figuresOf } from '../harness/core/election.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { count, counted } from './format.ts'
import type { Row } from './labelled-rows.ts'

/** Returns no rows for other workloads. */
export function leadershipRows({ results, verdict }: RunRecord): readonly Row[] {
  const figures = figuresOf(results)
  if (figures === undefined) return []
  const { elections, messages, overlapMs, leaderlessMs, longestLeaderlessMs, effects } = figures
  const cost = messages === undefined ? '' : `, ${counted(messages, 'message')}`
  const stale = `${count(figures.staleEffectsUnfenced)} without fencing, ${count(figures.staleEffectsFenced)} with`
  const needsFencing = verdict === 'valid' && figures.staleEffectsUnfenced > figures.staleEffectsFenced
  return [
    { label: 'elections', text: `${counted(elections, 'new leader')}${cost}` },
    {
      label: 'leaders',
      text: `two for ${count(overlapMs)} ms, none for ${count(leaderlessMs)} ms (longest ${count(longestLeaderlessMs)} ms)`,
    },
    { label: 'resource', text: `${counted(effects, 'write')}; stale and accepted: ${stale}` },
    ...(needsFencing
      ? [{ label: 'fencing', text: 'assumed; if your resource checks no tokens, use --set fencing=off' }]
      : []),
  ]
}
