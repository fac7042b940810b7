/** `ordeal shrink` reduces an invalid case to a minimal one in which the same checker still finds the same anomaly. */

import { counted } from '../../../reports/format.ts'
import { jsonReport } from '../../../reports/json.ts'
import { textReport } from '../../../reports/text/run.ts'
import { shrinkText, sizeText } from '../../../reports/text/shrink.ts'
import { UsageError } from '../../core/errors.ts'
import { anomaliesOf } from '../../core/results/case-result.ts'
import { keepShrunk, searchSmallest } from '../../execute/campaign/shrink-stored-case.ts'
import { readCaseRun } from '../../execute/campaign/stored-case.ts'
import { displayPath } from '../../execute/display-path.ts'
import { duration } from '../../scenario/option-values.ts'
import { EXIT } from '../exit-codes.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { coloursOn, MESSAGES, print, printColoured, printMessage } from '../terminal/output.ts'

export type ShrinkOptions = { readonly time?: string; readonly out: string; readonly json?: boolean }

const TIME_DEFAULT = '60s'

/**
 * Resolves with exit code 0 whether or not a smaller case exists. Throws UsageError NOTHING_TO_SHRINK if the run is not
 * invalid, and NOT_REPRODUCED if its case no longer shows the anomaly.
 */
export async function shrink(directory: string, options: ShrinkOptions): Promise<number> {
  const timeMs = duration('time', options.time ?? TIME_DEFAULT)
  const { planned, result } = readCaseRun(directory)
  const anomaly = anomaliesOf(result)[0]
  if (anomaly === undefined)
    throw new UsageError('NOTHING_TO_SHRINK', `${directory} shows no anomaly: its verdict is ${result.verdict}`, {
      facts: { directory, verdict: result.verdict },
    })
  const started = performance.now()
  let smallest = planned
  const afterSignal = () =>
    smallest === planned
      ? 'nothing smaller was found yet'
      : `the smallest case so far is kept in ${displayPath(keepShrunk(smallest, options.out, MESSAGES).directory)}`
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
  const { record, history, directory: folder, reportPath } = keepShrunk(found.smallest, options.out, MESSAGES)
  const page = reportPath === undefined ? {} : { reportPath }
  if (options.json === true) print(jsonReport(record))
  else printColoured(textReport(record, history, { colour: coloursOn(process.stdout), ...page }))
  printMessage(`kept in ${displayPath(folder)}`)
  return EXIT.valid
}
