/**
 * Compares a suite's result with an earlier one. Failures are matched by cell and kind, because drawn seeds differ each
 * time.
 */
import * as v from 'valibot'
import { parseFile } from '../core/file-schema.ts'
import { type Change, STATUSES, type Status, SUITE_FORMAT, type SuiteResult } from '../core/results/suite-result.ts'

type ComparedCell = {
  readonly name: string
  readonly status: Status
  readonly runs: readonly { readonly failure?: { readonly kind: string } }[]
}

export type Baseline = { readonly cells: readonly ComparedCell[] }

const schema = v.object({
  format: v.literal(SUITE_FORMAT),
  cells: v.array(
    v.object({
      name: v.string(),
      status: v.picklist(STATUSES),
      runs: v.array(v.object({ failure: v.exactOptional(v.object({ kind: v.string() })) })),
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

export function changesSince(baseline: Baseline, { cells, shard }: SuiteResult): readonly Change[] {
  const before = new Map(baseline.cells.map((cell) => [cell.name, cell]))
  const changes = cells.flatMap((cell) => changesOfCell(before.get(cell.name), cell))
  // If the result covers only one shard, do not report that a failure of the baseline is gone, because another shard
  // may still find it.
  if (shard !== undefined) return changes.filter(({ change }) => change !== 'no longer fails')
  for (const { name } of cells) before.delete(name)
  return [...changes, ...[...before.keys()].map((cell): Change => ({ cell, change: 'removed cell' }))]
}

function changesOfCell(before: ComparedCell | undefined, now: ComparedCell): readonly Change[] {
  const cell = now.name
  const [old, found] = [kindsIn(before), kindsIn(now)]
  if (found.length > 0)
    return found.map((kind) => ({ cell, kind, change: old.includes(kind) ? 'still fails' : 'new failure' }))
  if (before === undefined) return [{ cell, change: 'new cell' }]
  if (now.status === 'passed') return old.map((kind) => ({ cell, kind, change: 'no longer fails' }))
  return now.status === 'incomplete' && before.status !== 'incomplete' ? [{ cell, change: 'no longer complete' }] : []
}

function kindsIn(cell: ComparedCell | undefined): readonly string[] {
  return [...new Set(cell?.runs.flatMap(({ failure }) => failure?.kind ?? []))]
}
