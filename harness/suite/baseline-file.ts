/** Reads the result of a suite as a baseline, and finds the earlier version of each cell in it. */
import * as v from 'valibot'
import { parseFile } from '../core/file-schema.ts'
import { STATUSES, SUITE_FORMAT } from '../core/results/suite-result.ts'
import { figuresSchema, identitySchema, type SuiteOutline } from './journal.ts'

const cellSchema = v.object({
  name: v.string(),
  status: v.picklist(STATUSES),
  identity: v.exactOptional(identitySchema),
  known: v.optional(v.record(v.string(), v.string())),
  firstOutageMs: v.exactOptional(v.number()),
  runs: v.array(
    v.object({
      failure: v.exactOptional(v.object({ kind: v.string() })),
      found: v.exactOptional(v.array(v.string())),
      assertions: v.exactOptional(v.array(v.string())),
      fingerprint: v.exactOptional(v.string()),
      figures: v.exactOptional(v.pick(figuresSchema, ['outage', 'longOutageMs'])),
    }),
  ),
})

const schema = v.object({
  format: v.literal(SUITE_FORMAT),
  startedAt: v.exactOptional(v.string()),
  replacedBaseline: v.exactOptional(v.literal(true)),
  cells: v.array(cellSchema),
  changes: v.exactOptional(v.array(v.object({ cell: v.string(), change: v.string(), kind: v.optional(v.string()) }))),
})

/** `isOwn` is true if the baseline was made from the very runs that are now compared with it. */
export type Baseline = v.InferOutput<typeof schema> & { readonly isOwn?: boolean }
export type OldCell = v.InferOutput<typeof cellSchema>
export type Planned = Pick<SuiteOutline, 'cells' | 'leftOut'>

/** Throws UsageError BAD_BASELINE. */
export function parseBaseline(json: unknown): Baseline {
  return parseFile(schema, json, {
    code: 'BAD_BASELINE',
    what: 'result of a suite',
    hint: 'Name the --out folder of an earlier `ordeal suite` or `ordeal merge`.',
  })
}

export type Matches = {
  /** Maps the name of a cell to its earlier version. */
  readonly pairs: ReadonlyMap<string, OldCell>
  /** The cells of the baseline that have no successor. */
  readonly unmatched: readonly OldCell[]
}

const MATCH_BY: readonly ((cell: Pick<OldCell, 'name' | 'identity'>) => string | undefined)[] = [
  ({ name }) => name,
  ({ identity }) => identity?.exact,
  ({ identity }) => identity?.subject,
]

/** Pairs cells one to one, closest matches first. It takes the cells of the whole suite, so that all shards find the same pairs. */
export function matchCells(baseline: Baseline, { cells, leftOut = [] }: Planned): Matches {
  const pairs = new Map<string, OldCell>()
  const unmatched = new Set(baseline.cells.filter(({ name }) => !leftOut.includes(name)))
  for (const keyOf of MATCH_BY) {
    const candidates = Map.groupBy(unmatched, keyOf)
    const unpaired = cells.filter(({ name }) => !pairs.has(name))
    for (const [key, [cell, ...rivals]] of Map.groupBy(unpaired, keyOf)) {
      const [old, ...others] = candidates.get(key) ?? []
      if (key === undefined || cell === undefined || old === undefined || rivals.length + others.length > 0) continue
      pairs.set(cell.name, old)
      unmatched.delete(old)
    }
  }
  return { pairs, unmatched: [...unmatched] }
}
