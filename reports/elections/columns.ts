/** The columns of the election table, shared by its terminal, Markdown and HTML forms. */
import type { LeadershipFigures } from '../../harness/core/election.ts'
import { type ElectionRow, verdictOfRow } from '../../harness/core/results/election-table.ts'
import { count } from '../format.ts'

type Column = {
  /** The heading of the column, in two short lines. */
  readonly head: readonly [string, string]
  readonly meaning: string
  readonly value: (figures: LeadershipFigures) => number | undefined
}

/**
 * Times are given per fault and not per minute, because a tool with a long lease gets fewer faults in the same time.
 */
const perFault = (ms: number, { faultCount }: LeadershipFigures) => (faultCount ? ms / faultCount : undefined)

export const COLUMNS: readonly Column[] = [
  { head: ['fault', 'count'], meaning: 'The faults that were applied.', value: (f) => f.faultCount },
  {
    head: ['length', 'ms/fault'],
    meaning:
      'The mean length of a fault. On a real tool a fault must outlast the lease, and the times to the right grow with that lease.',
    value: (f) => perFault(f.faultTimeMs ?? 0, f),
  },
  {
    head: ['new', 'leaders'],
    meaning: 'Leaders after the first. A node with a new token counts again.',
    value: (f) => f.elections,
  },
  {
    head: ['two lead', 'ms/fault'],
    meaning: 'Time in which two running nodes both answered that they led, for each fault.',
    value: (f) => perFault(f.overlapMs, f),
  },
  {
    head: ['no leader', 'ms/fault'],
    meaning:
      'Time in which no running node answered that it led, for each fault. ' +
      'A leader that is cut off counts as a leader until it steps down. ' +
      'That of Multi-Paxos never does while it is cut off, so a partition can show 0 here: see the commit gap.',
    value: (f) => perFault(f.leaderlessMs, f),
  },
  { head: ['longest', 'gap ms'], meaning: 'The longest time without a leader.', value: (f) => f.longestLeaderlessMs },
  {
    head: ['commit', 'gap ms'],
    meaning:
      'The longest time without an accepted commit, from the first leader to the end of the main phase. A dash means no commits.',
    value: (f) => f.longestCommitGapMs,
  },
  {
    head: ['stale', 'writes'],
    meaning:
      'Writes of a deposed leader that an outside resource without fencing accepted after a write of its successor.',
    value: (f) => f.staleEffectsUnfenced,
  },
  {
    head: ['stale,', 'fenced'],
    meaning:
      'The same for a resource that refuses a token below the highest that it has seen. It is 0 by definition unless two nodes share a token.',
    value: (f) => f.staleEffectsFenced,
  },
  {
    head: ['msgs per', 'leader'],
    meaning:
      'Election messages for each new leader, failed elections included. ' +
      'For a lease or lock only the requests of the contenders count. A dash means not measured.',
    value: ({ messages, elections }) => (messages === undefined || elections === 0 ? undefined : messages / elections),
  },
]

/** Formats one cell. A figure between zero and one is shown as '<1', so that it never looks like zero. */
export function cellOf({ value }: Column, { figures }: ElectionRow): string {
  const number = figures && value(figures)
  if (number === undefined) return '-'
  return number > 0 && number < 1 ? '<1' : count(Math.round(number))
}

export function cellsOf(row: ElectionRow): readonly string[] {
  return COLUMNS.map((column) => cellOf(column, row))
}

export function faultText({ faults, runs }: ElectionRow): string {
  return faults === 'mixed'
    ? `mixed faults, seeds: ${count(runs.valid + runs.invalid + runs.unknown)}`
    : `${faults} at the leader`
}

/** Returns the reasons why the verdict of the row is not valid. */
export function problemsOf(row: ElectionRow): readonly string[] {
  const violations = row.violations.map(({ name, sentence }) => `${name}: ${sentence}`)
  return verdictOfRow(row) === 'unknown' ? [row.reason ?? 'nothing was judged'] : violations
}
