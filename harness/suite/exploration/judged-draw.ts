/** Gives a draw the status, the names and the failure by which `known`, baselines and the reports of a suite treat any run. */
import { capitalized } from '../../../reports/format.ts'
import { counts, type DrawRecord, type ExplorationScope } from '../../core/results/exploration.ts'
import { type Failure, isCovered, type JudgedRun, type KnownAnomalies } from '../../core/results/suite-result.ts'
import type { CellRun } from '../judged-run.ts'

export type Judging = { readonly scope: ExplorationScope; readonly known?: KnownAnomalies | undefined }

export function judgedDraw(
  { seed, verdict, figures }: Pick<JudgedRun, 'seed' | 'verdict' | 'figures'>,
  draw: DrawRecord,
  { scope, known = {} }: Judging,
): CellRun {
  const counting = draw.findings.filter((each) => counts(each, scope))
  const found = counting.map(({ name }) => name)
  const unlisted = counting.find(({ name }) => !isCovered(name, Object.keys(known)))
  const headline = (unlisted ?? draw.findings[0])?.headline
  const run = { seed, verdict, draw, kinds: found, figures: { ...figures, ...(headline && { headline }) } }
  if (unlisted !== undefined) {
    const { name: kind, headline, rows, evidence: witness } = unlisted
    const cause = [`${headline}.`, ...rows.map(({ text }) => text)].join(' ')
    return { ...run, status: 'failed', found, failure: { kind, headline, cause, rows, witness, repeat: draw.command } }
  }
  if (draw.doubt === undefined) return { ...run, status: 'passed', ...(found.length > 0 && { found }) }
  const failure: Failure = {
    kind: 'unknown',
    cause: capitalized(draw.doubt.sentence),
    witness: '',
    repeat: draw.command,
  }
  return { ...run, status: 'unknown', failure }
}
