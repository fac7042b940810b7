/**
 * `ordeal shrink`: makes the case of a run that is invalid as small as can be; what is kept shows the same anomaly by the
 * same checker.
 */
import { setImmediate } from 'node:timers/promises'
import { counted } from '../../../reports/format.ts'
import { jsonReport } from '../../../reports/json.ts'
import { textReport } from '../../../reports/text/run.ts'
import { shrinkText, sizeText } from '../../../reports/text/shrink.ts'
import { campaignName } from '../../campaign/case-record.ts'
import { runCase } from '../../campaign/run-case.ts'
import { passes } from '../../campaign/shrink/passes.ts'
import { type Shrunk, shrinkCase, type Tried } from '../../campaign/shrink/shrink-case.ts'
import type { Case } from '../../core/case.ts'
import { UsageError } from '../../core/errors.ts'
import { anomaliesOf, type FoundAnomaly, showsSame } from '../../core/results/case-result.ts'
import { defaultsOf, partsOf, settingsNeeded } from '../../execute/campaign/campaign-parts.ts'
import { keepCase, readCaseRun } from '../../execute/campaign/stored-case.ts'
import { displayPath } from '../../execute/display-path.ts'
import { writeRunReports } from '../../execute/write-reports.ts'
import { duration } from '../../scenario/scenario-options.ts'
import { EXIT } from '../exit-codes.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { coloursOn, print, printColoured, say } from '../terminal/output.ts'

export type ShrinkOptions = { readonly time?: string; readonly out: string; readonly json?: boolean }

const TIME_DEFAULT = '60s'
/** A signal is heard that often. */
const BREATH_MS = 50

/**
 * Exit 0 when a smaller case was found or there is none. Throws UsageError NOTHING_TO_SHRINK for a run that is not invalid,
 * and NOT_REPRODUCED for one whose case shows its anomaly no more.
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
      : `the smallest case so far is kept in ${keep(smallest, options.out).folder}`
  const found = await interruptible(
    (status, signal) =>
      search(planned, anomaly, started + timeMs, signal, (tried) => {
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
  say(shrinkText(planned, found, (performance.now() - started) / 1000))
  const { record, run, folder, reportPath } = keep(found.smallest, options.out)
  const page = reportPath === undefined ? {} : { reportPath }
  if (options.json === true) print(jsonReport(record))
  else printColoured(textReport(record, run.history, { colour: coloursOn(process.stdout), ...page }))
  say(`kept in ${folder}`)
  return EXIT.valid
}

/** Runs the case once more and writes all its files. */
function keep(planned: Case, out: string) {
  const kept = keepCase(planned, partsOf(planned), out, `${campaignName(planned)}-shrunk`)
  const reportPath = writeRunReports(kept.directory, kept.record, kept.run.history)
  return { ...kept, reportPath, folder: displayPath(kept.directory) }
}

/** Candidates that cannot even be run are none. */
async function search(
  planned: Case,
  anomaly: FoundAnomaly,
  untilMs: number,
  signal: AbortSignal,
  onTry: (tried: Tried) => void,
): Promise<Shrunk | undefined> {
  const parts = partsOf(planned)
  const { system } = parts
  let breathedMs = performance.now()
  const found = await shrinkCase(planned, {
    passes: passes(defaultsOf(system), settingsNeeded(planned), system.nodes.min),
    fails: async (candidate) => {
      const nowMs = performance.now()
      if (nowMs - breathedMs > BREATH_MS) {
        await setImmediate()
        breathedMs = nowMs
      }
      return shows(candidate, anomaly)
    },
    goesOn: () => performance.now() < untilMs && !signal.aborted,
    onTry,
  })
  signal.throwIfAborted()
  return found

  function shows(candidate: Case, wanted: FoundAnomaly): boolean {
    try {
      return showsSame(runCase(candidate, parts).result, wanted)
    } catch {
      return false
    }
  }
}
