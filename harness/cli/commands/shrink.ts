/** `ordeal shrink` reduces a run or a case to a small one that still shows the same finding. */

import { counted } from '../../../reports/format.ts'
import { jsonReport } from '../../../reports/json.ts'
import { textReport } from '../../../reports/text/run.ts'
import { planSizeText, shownText, shrinkText, shrunkPlanText, sizeText } from '../../../reports/text/shrink.ts'
import { UsageError } from '../../core/errors.ts'
import { duration } from '../../core/option-values.ts'
import { quoted } from '../../core/replay-command.ts'
import type { ShrunkPlan } from '../../core/results/shrunk-plan.ts'
import { keepShrunk, searchSmallest } from '../../execute/campaign/shrink-stored-case.ts'
import { readCase } from '../../execute/campaign/stored-case.ts'
import { displayPath } from '../../execute/display-path.ts'
import { pasteable } from '../../execute/pasteable.ts'
import { chosenFinding, type FailedRunOptions, readFailedRun } from '../../execute/shrink/failed-run.ts'
import { shrinkRun } from '../../execute/shrink/shrink-run.ts'
import { sizeOf } from '../../execute/shrink/timeline.ts'
import { admit, type OpenedRun, openStored } from '../../execute/stored-folder.ts'
import { KIND_NAMES } from '../../scenario/other-folders.ts'
import { regressionTest } from '../../suite/regression-test.ts'
import { EXIT } from '../exit-codes.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { coloursOn, MESSAGES, print, printColoured, printMessage } from '../terminal/output.ts'

export type ShrinkOptions = FailedRunOptions & { readonly time?: string; readonly out: string; readonly json?: boolean }

/** A try on a real cluster takes 10 to 30 s, and a search needs some dozens of them. */
const TIME_DEFAULT = { real: '15m', simulated: '60s' }

/**
 * Resolves with exit code 0 whether or not anything smaller exists. Throws UsageError NOTHING_TO_SHRINK if the run has no
 * finding, and NOT_REPRODUCED if the finding does not appear again.
 */
export function shrink(directory: string, options: ShrinkOptions): Promise<number> {
  const stored = openStored(directory)
  if (stored.kind === 'attempt')
    throw new UsageError(
      'NOTHING_TO_SHRINK',
      `${directory} holds ${KIND_NAMES.attempt}, whose script fixes its faults`,
      {
        hint: `Only runs and cases can be shrunk. To run it again: ordeal run ${quoted(directory)}`,
        facts: { directory },
      },
    )
  return stored.kind === 'case' ? shrinkCase(stored, options) : shrinkFaults(stored, options)
}

async function shrinkFaults(run: OpenedRun, options: ShrinkOptions): Promise<number> {
  const beganMs = performance.now()
  const failed = await readFailedRun(run, options)
  const time = options.time ?? TIME_DEFAULT[failed.isSimulated ? 'simulated' : 'real']
  const budgetMs = duration('time', time) - (performance.now() - beganMs)
  printMessage(
    `shrinking ${planSizeText(sizeOf(failed.timeline), failed.timeline.settings)} that showed ${failed.finding.name}, for at most ${time}`,
  )
  let kept: ShrunkPlan | undefined
  const found = await interruptible(
    (terminal) => {
      const onKept = (shrunk: ShrunkPlan) => {
        if (shrunk.plan !== kept?.plan || shrunk.command !== kept.command)
          terminal.onMessage(`best so far: ${planSizeText(shrunk.after, shrunk.settings)}`)
        kept = shrunk
      }
      return shrinkRun(failed, { out: options.out, budgetMs, onKept }, terminal)
    },
    () =>
      kept === undefined
        ? 'removing what was started; no try has shown the finding yet'
        : `removing what was started; the best plan so far showed ${shownText(kept)}, and stays in ${kept.file}`,
  )
  const { scenario } = openStored(found.folder) as OpenedRun
  const result = { ...found, test: regressionTest(scenario, found) }
  print(`${options.json === true ? JSON.stringify(result, null, 2) : pasteable(shrunkPlanText(result))}\n`)
  return EXIT.valid
}

async function shrinkCase({ directory, scenario }: OpenedRun, options: ShrinkOptions): Promise<number> {
  const timeMs = duration('time', options.time ?? TIME_DEFAULT.simulated)
  const { plugins } = await admit(directory, scenario, options)
  const { planned, result } = readCase(directory)
  const anomaly = chosenFinding(directory, result, options.anomaly)
  const started = performance.now()
  let smallest = planned
  const afterSignal = () =>
    smallest === planned
      ? 'nothing smaller was found yet'
      : `the smallest case so far is kept in ${displayPath(keepShrunk(smallest, plugins, options.out, MESSAGES).directory)}`
  const found = await interruptible(
    ({ status, signal }) =>
      searchSmallest(planned, anomaly, started + timeMs, signal, (tried) => {
        smallest = tried.smallest
        status.progress(() => `shrinking: ${counted(tried.tries, 'try', 'tries')}, ${sizeText(smallest)}`)
      }),
    afterSignal,
  )
  if (found === undefined)
    throw new UsageError('NOT_REPRODUCED', `the case no longer shows ${anomaly.checker}: ${anomaly.name}`, {
      hint: 'It was run by another version; `ordeal replay` shows where the two runs differ.',
      facts: { directory, checker: anomaly.checker, anomaly: anomaly.name },
    })
  printMessage(shrinkText(planned, found, (performance.now() - started) / 1000))
  const { record, history, directory: folder, reportPath } = keepShrunk(found.smallest, plugins, options.out, MESSAGES)
  const page = reportPath === undefined ? {} : { reportPath }
  if (options.json === true) print(jsonReport(record))
  else printColoured(pasteable(textReport(record, history, { colour: coloursOn(process.stdout), ...page })))
  printMessage('as a regression test, commit a copy of its folder: `ordeal run FOLDER` fails until the bug is fixed')
  printMessage(`kept in ${displayPath(folder)}`)
  return EXIT.valid
}
