/** Renders the result of shrinking a case or a run for a terminal. */

import type { Case } from '../../harness/core/case.ts'
import type { PlanSize, ShrinkResult, ShrunkPlan } from '../../harness/core/results/shrunk-plan.ts'
import { counted, listed } from '../format.ts'
import { fitRows, type Row } from '../labelled-rows.ts'
import { neededSentences } from '../needed-parts.ts'
import { againCommand } from '../run-sentences.ts'

const TEXT_WIDTH = 69

/** Describes the size of a case, such as '3 nodes, 2 clients, 5 operations, 1 fault, 4.2 s'. */
export function sizeText({ nodes, clients, operations, faults, aimed = [], timeNs }: Case): string {
  return [
    counted(nodes, 'node'),
    counted(clients.length, 'client'),
    counted(operations.length, 'operation'),
    counted(faults.length + aimed.flatMap(({ strikes }) => strikes).length, 'fault'),
    `${(timeNs / 1e9).toFixed(1)} s`,
  ].join(', ')
}

/** `seconds` is the time that shrinking took. */
export function shrinkText(
  before: Case,
  { smallest, tries, kept }: { readonly smallest: Case; readonly tries: number; readonly kept: number },
  seconds: number,
): string {
  return [
    `from ${sizeText(before)}`,
    `to   ${sizeText(smallest)}`,
    `in ${seconds.toFixed(1)} s: ${counted(tries, 'try', 'tries')}, ${kept} of them kept`,
  ].join('\n')
}

/** Describes the size of a plan, such as '2 faults in 4.2 s' or '1 fault in 2.0 s (3 settings)'. */
export function planSizeText({ faults, timeNs }: PlanSize, settings: readonly string[] = []): string {
  const time = (timeNs / 1e9).toFixed(1)
  const size = faults === 0 ? `a run of ${Number(time)} s without faults` : `${counted(faults, 'fault')} in ${time} s`
  return settings.length === 0 ? size : `${size} (${counted(settings.length, 'setting')})`
}

/** Says how often the plan showed the finding. */
export function shownText({ anomaly, isSimulated, runs, freshRuns }: ShrunkPlan): string {
  if (isSimulated) return `${anomaly.name} with this seed, which the simulator repeats exactly`
  const all = `${anomaly.name} in ${runs.hits} of ${counted(runs.tries, 'run')}`
  if (freshRuns.tries === 0) return `${all} (these runs also chose the plan, so its real rate may be lower)`
  return `${all} (${freshRuns.hits} of ${freshRuns.tries} after the search had chosen the plan)`
}

/** Returns the comment in the file of a shrunk plan. */
export function shrunkComment(shrunk: ShrunkPlan): string {
  const lines = [
    `Shrunk from ${shrunk.original}.`,
    `The plan showed ${shownText(shrunk)}. To run it:`,
    `  ${shrunk.command}`,
  ]
  // A path may contain a line break, which must not end the comment.
  return lines.flatMap((line) => line.split(/[\r\n]+/).map((part) => `# ${part}`)).join('\n')
}

const ENDINGS: { readonly [ended in ShrinkResult['ended']]: string } = {
  complete: 'nothing is left to try',
  'out-of-time': 'the time ran out, so a longer --time may find a smaller plan',
  'clusters-failed': 'the tries ended early, because their clusters kept failing',
}

export function shrunkPlanText(result: ShrinkResult): string {
  const { before, after, settings, counts, skipped, smallest } = result
  const { removed } = counts
  const isSmaller = after.faults < before.faults || after.timeNs < before.timeNs || removed.settings.length > 0
  const rows: readonly Row[] = [
    { label: 'shows', text: shownText(result), isCommand: true },
    { label: 'why', text: neededSentences({ shrunk: counts }) ?? '' },
    ...(smallest === undefined ? [] : smallestRows(smallest)),
    {
      label: 'search',
      text: `${counted(result.tries, 'try', 'tries')} in ${result.seconds.toFixed(1)} s; ${ENDINGS[result.ended]}`,
    },
    { label: 'plan', text: result.file, isCommand: true },
    { label: 'example', text: result.folder, isCommand: true },
    { label: 'run it', text: againCommand({ replay: result.command }, result.folder), isCommand: true },
    skipped === undefined
      ? { label: 'edit it', text: 'the comment in the plan has the command that runs an edited plan' }
      : { label: 'skipped', text: skipped.length === 0 ? 'no fault' : `the faults in ${listed(skipped)}` },
  ]
  return [
    isSmaller
      ? `Shrunk from ${planSizeText(before, [...settings, ...removed.settings])} to ${planSizeText(after, settings)}`
      : `The plan still has ${planSizeText(after, settings)}`,
    '',
    ...result.plan.split('\n').map((line) => `    ${line}`.trimEnd()),
    ...fitRows(rows, TEXT_WIDTH, Infinity).flatMap(({ label, lines }) =>
      lines.map((line, i) => `  ${(i === 0 ? label : '').padEnd(9)}${line}`),
    ),
    ...(result.test === undefined
      ? []
      : ['', 'To keep it as a regression test, paste this into a vitest file:', '', result.test]),
  ].join('\n')
}

function smallestRows({
  size,
  settings,
  runs,
  skipped,
  command,
  file,
}: NonNullable<ShrunkPlan['smallest']>): readonly Row[] {
  const often = `${runs.hits} of ${counted(runs.tries, 'run')}`
  return [
    {
      label: 'smallest',
      text: `The smallest plan that ever failed has ${planSizeText(size, settings)}. It failed in ${often}:`,
    },
    { label: '', text: skipped === undefined ? file : command, isCommand: true },
  ]
}
