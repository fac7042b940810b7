/**
 * Compares a suite's result with an earlier one. Failures are matched by cell and kind, because drawn seeds differ each
 * time.
 */
import * as v from 'valibot'
import { parseFile } from '../core/file-schema.ts'
import {
  type CellResult,
  type Change,
  isCovered,
  STATUSES,
  type Status,
  SUITE_FORMAT,
  type SuiteResult,
} from '../core/results/suite-result.ts'
import type { Journal, JournalEntry } from './journal.ts'

type ComparedCell = {
  readonly name: string
  readonly status: Status
  readonly runs: readonly { readonly failure?: { readonly kind: string }; readonly found?: readonly string[] }[]
}

export type Baseline = { readonly cells: readonly ComparedCell[] }

const schema = v.object({
  format: v.literal(SUITE_FORMAT),
  cells: v.array(
    v.object({
      name: v.string(),
      status: v.picklist(STATUSES),
      runs: v.array(
        v.object({
          failure: v.exactOptional(v.object({ kind: v.string() })),
          found: v.exactOptional(v.array(v.string())),
        }),
      ),
    }),
  ),
})

/** Throws UsageError BAD_BASELINE. */
export function parseBaseline(json: unknown): Baseline {
  return parseFile(schema, json, {
    code: 'BAD_BASELINE',
    what: 'result of a suite',
    hint: 'Name the --out folder of an earlier `ordeal suite` or `ordeal merge`.',
  })
}

/**
 * Returns a function that marks a failed run as passed if each of its anomalies is listed as known, or occurred in
 * the same cell of the baseline. If one of the run's checks was undecided, it becomes unknown instead.
 */
export function excusedBy(baseline: Baseline, { cells }: Journal['plan']): (attempt: JournalEntry) => JournalEntry {
  const before = new Map(baseline.cells.map((cell) => [cell.name, cell]))
  const old = cells.map(({ name, known = {} }) => [...kindsIn(before.get(name)), ...Object.keys(known)])
  return (attempt) => {
    if (!('status' in attempt) || attempt.status !== 'failed') return attempt
    const { failure: _, ...run } = attempt
    if (!run.found?.every((kind) => isCovered(kind, old[run.cell] ?? []))) return attempt
    return run.isUndecided ? { ...attempt, status: 'unknown' } : { ...run, status: 'passed' }
  }
}

export function withOldFailuresPassed(journal: Journal, baseline: Baseline): Journal {
  return { ...journal, attempts: journal.attempts.map(excusedBy(baseline, journal.plan)) }
}

export function changesSince(baseline: Baseline, { cells, shard, leftOut = [] }: SuiteResult): readonly Change[] {
  const before = new Map(baseline.cells.map((cell) => [cell.name, cell]))
  const changes = cells.flatMap((cell) => changesOfCell(before.get(cell.name), cell))
  // If the result covers only one shard, do not report that a failure of the baseline is gone, because another shard
  // may still find it.
  if (shard !== undefined) return changes.filter(({ change }) => change !== 'no longer fails')
  for (const name of [...cells.map((cell) => cell.name), ...leftOut]) before.delete(name)
  return [...changes, ...[...before.keys()].map((cell): Change => ({ cell, change: 'removed cell' }))]
}

function changesOfCell(before: ComparedCell | undefined, now: CellResult): readonly Change[] {
  const cell = now.name
  const [old, found] = [kindsIn(before), kindsIn(now)]
  const failing = found
    .filter((kind) => !isCovered(kind, Object.keys(now.known ?? {})))
    .map((kind): Change => ({ cell, kind, change: isCovered(kind, old) ? 'still fails' : 'new failure' }))
  // A baseline failure counts as gone only if nothing could hide it: a new failure, or a run that is missing or undecided.
  const isWhole =
    now.notRun.length === 0 && now.runs.every(({ status, isUndecided }) => status !== 'unknown' && !isUndecided)
  const isComparable = isWhole && failing.every(({ change }) => change === 'still fails')
  const gone = old.filter((kind) => isComparable && !found.some((each) => isCovered(each, [kind])))
  const changes = [...failing, ...gone.map((kind): Change => ({ cell, kind, change: 'no longer fails' }))]
  if (changes.length > 0) return changes
  if (before === undefined) return [{ cell, change: 'new cell' }]
  return now.status === 'incomplete' && before.status !== 'incomplete' ? [{ cell, change: 'no longer complete' }] : []
}

function kindsIn(cell: ComparedCell | undefined): readonly string[] {
  return [...new Set(cell?.runs.flatMap(({ found, failure }) => found ?? failure?.kind ?? []))]
}
