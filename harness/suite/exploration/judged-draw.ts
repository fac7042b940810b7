/** Gives a draw the status, the names and the failure by which `known`, baselines and the reports of a suite treat any run. */
import { capitalized } from '../../../reports/format.ts'
import { failureOfFinding } from '../../../reports/suite/rows.ts'
import { counts, type DrawRecord, type ExplorationScope, type Occurrence } from '../../core/results/exploration.ts'
import { isKnown, listedName } from '../../core/results/known.ts'
import type { JudgedRun, KnownAnomalies } from '../../core/results/suite-result.ts'
import type { CellRun } from '../judged-run.ts'

export type Judging = { readonly scope: ExplorationScope; readonly known?: KnownAnomalies | undefined }

export function failsExploration(finding: Occurrence, { scope, known }: Judging): boolean {
  return counts(finding, scope) && !isKnown(finding, known)
}

/** A draw whose status is unknown has reached no conclusion. A finding that is tolerated does not make up for an undecided check. */
export function judgedDraw(
  { seed, verdict, figures, assertions }: Pick<JudgedRun, 'seed' | 'verdict' | 'figures' | 'assertions'>,
  draw: DrawRecord,
  { scope, known = {} }: Judging,
): CellRun {
  const found = draw.findings.filter((each) => counts(each, scope)).map((each) => listedName(each, known))
  const unlisted = draw.findings.find((each) => failsExploration(each, { scope, known }))
  const headline = (unlisted ?? draw.findings[0])?.headline
  const run = {
    seed,
    verdict,
    draw,
    kinds: found,
    figures: { ...figures, ...(headline && { headline }) },
    ...(found.length > 0 && { found }),
    ...(assertions && { assertions }),
    ...(draw.doubt && { isUndecided: true as const }),
  }
  if (unlisted !== undefined) return { ...run, status: 'failed', failure: failureOfFinding(unlisted, draw.command) }
  if (draw.doubt === undefined) return { ...run, status: 'passed' }
  const failure = { kind: 'unknown', cause: capitalized(draw.doubt.sentence), witness: '', repeat: draw.command }
  return { ...run, status: 'unknown', failure }
}
