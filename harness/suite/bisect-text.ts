/** Renders the result of `ordeal bisect` for a terminal. */

import { counted, wrapped } from '../../reports/format.ts'
import { table } from '../../reports/text/table.ts'
import type { Failure } from '../core/results/suite-result.ts'
import type { Verdict } from '../core/verdict.ts'
import type { Bisection, Boundary, Certainty, TestedVersion } from './bisection.ts'

/** The bisection of one run or scenario over the versions of one release branch. */
export type Search = Bisection & {
  readonly subject: string
  readonly branch: string
  /** If set, `invalid` also counts runs of another verdict that showed the finding, such as an exit or a crash. */
  readonly hasOtherVerdicts?: true
  /** For each failing version, the cause and the folder of its most recent failed run. */
  readonly failures: { readonly [version: string]: Failure & { readonly folder: string } }
  /**
   * For each version, why its last inconclusive run counted as neither valid nor invalid, such as an environment error
   * or a different anomaly.
   */
  readonly obstacles: { readonly [version: string]: string }
}

const SYMBOL = { fails: '✗', passes: '✓', undecided: '?', 'not needed': ' ' }
const WIDTH = 76

export function searchText(search: Search, { confidence, rate, maxAttempts }: Certainty): string {
  const { subject, branch, versions, boundaries, needed, obstacles } = search
  const undecided = versions.filter(({ state }) => state === 'undecided')
  const measured = versions.some(({ state }) => state === 'fails') ? 'the measured' : 'an unknown'
  const attempts = needed > maxAttempts ? 'more attempts than --max-attempts' : counted(needed, 'valid attempt')
  const lines = [
    `${subject}${branch === '' ? '' : `, branch ${branch}`}`,
    table(versions.map((tested) => rowOf(tested, search))).trimEnd(),
    `  To pass: ${attempts} (confidence ${confidence} at ${rate === undefined ? measured : 'the given'} reproduction rate)`,
    ...undecided.map(
      ({ version }) => `  ${version} is undecided: ${obstacles[version] ?? 'it reached --max-attempts'}`,
    ),
    ...boundaries.flatMap((boundary) => boundaryLines(boundary, search)),
    ...(boundaries.length > 0
      ? []
      : [undecided.length > 0 ? '  No change was found.' : '  The verdict does not change.']),
  ]
  return `${lines.join('\n')}\n\n`
}

export function outcomeWord(verdict: Verdict, hasOtherVerdicts = false): string {
  return verdict === 'invalid' && hasOtherVerdicts ? 'failed' : verdict
}

function rowOf(tested: TestedVersion, { hasOtherVerdicts }: Search): readonly string[] {
  const counts = (['invalid', 'valid', 'unknown'] as const).flatMap((verdict) =>
    tested[verdict] > 0 ? `${tested[verdict]} ${outcomeWord(verdict, hasOtherVerdicts)}` : [],
  )
  return [`${SYMBOL[tested.state]} ${tested.version}`, tested.state, counts.join(', ')]
}

function boundaryLines({ change, after, in: newer, orIn }: Boundary, { failures }: Search): readonly string[] {
  const failure = failures[change === 'fixed' ? after : newer]
  const details = failure
    ? [...wrapped(failure.cause, WIDTH), `report  ${failure.folder}/report.html`, `repeat  ${failure.repeat}`]
    : []
  const doubt = orIn.length > 0 ? ` (undecided between them: ${orIn.join(', ')})` : ''
  return [
    `  ${change.toUpperCase()} after ${after}, at the latest in ${newer}${doubt}`,
    ...details.map((line) => `    ${line}`),
  ]
}
