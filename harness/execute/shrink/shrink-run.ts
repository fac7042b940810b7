/** Shrinks the faults and settings of a run to a small plan that shows the same finding. search.ts describes how. */
import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { counted } from '../../../reports/format.ts'
import { UsageError } from '../../core/errors.ts'
import type { ShrinkResult, ShrunkPlan } from '../../core/results/shrunk-plan.ts'
import { undoLater } from '../../runtime/host/cleanup.ts'
import { displayPath } from '../display-path.ts'
import type { Observer } from '../observer.ts'
import type { FailedRun } from './failed-run.ts'
import { search } from './search.ts'
import { ShrunkFolder } from './shrunk-folder.ts'
import { type ExampleRun, ShrinkTries, type TryOptions } from './tries.ts'

export type ShrinkRunOptions = TryOptions & {
  readonly out: string
  /** How often the result is run afresh, and without each of its parts. The default is five. */
  readonly freshTries?: number
  /** This callback receives the best result so far, which is on disk by then. */
  readonly onKept?: (shrunk: ShrunkPlan) => void
}

/** Rejects with UsageError NOT_REPRODUCED if no try showed the finding. */
export async function shrinkRun(
  failed: FailedRun,
  options: ShrinkRunOptions,
  observer: Observer,
): Promise<ShrinkResult> {
  const beganMs = performance.now()
  // Candidate runs are stored in the output folder, because the system's temporary folder may be too small for a cluster's logs.
  const scratch = join(options.out, `.shrinking-${hostname()}-${process.pid}`)
  let isScratchNeeded = false
  const removeScratch = undoLater(
    async () => isScratchNeeded || rm(scratch, { recursive: true, force: true }),
    `the folder ${scratch}`,
  )
  let shrunk: ShrunkPlan | undefined
  const tries = new ShrinkTries(failed, scratch, options, observer)
  const folder = new ShrunkFolder(failed, options.out, observer)
  try {
    const { isCutShort } = await search(failed.timeline, failed.period, {
      isExact: failed.isSimulated,
      freshTries: options.freshTries,
      keyOf: (timeline) => tries.keyOf(timeline),
      shows: (timeline) => tries.shows(timeline),
      hasTimeFor: (timelines) => tries.hasTimeFor(timelines),
      onResult(found) {
        shrunk = folder.keep(found, (timeline) => tries.exampleOf(timeline) as ExampleRun)
        options.onKept?.(shrunk)
      },
    })
    if (shrunk === undefined) throw tries.failure ?? notReproduced(failed, tries.count, isCutShort)
    const ended = tries.failure !== undefined ? 'clusters-failed' : isCutShort ? 'out-of-time' : 'complete'
    return { ...shrunk, tries: tries.count, seconds: Math.round(performance.now() - beganMs) / 1000, ended }
  } catch (error) {
    if (observer.signal?.aborted === true) throw error
    // Keep the scratch folder, because the error may refer to the logs of the failed try.
    isScratchNeeded = !(error instanceof UsageError) && existsSync(scratch)
    if (isScratchNeeded) observer.onMessage?.(`the try that failed stays in ${displayPath(scratch)}`)
    if (shrunk !== undefined) observer.onMessage?.(`the best plan so far stays in ${shrunk.file}`)
    throw error
  } finally {
    await removeScratch()
    folder.writeReports()
  }
}

function notReproduced({ directory, finding, isSimulated }: FailedRun, tries: number, isCutShort: boolean): UsageError {
  const why = isSimulated
    ? 'The run was probably made by another version of ordeal or of a plugin.'
    : 'The finding is too rare to shrink. Look for a run that shows it more often, for example with a longer --time or more faults.'
  const what =
    tries === 0
      ? 'the time was too short for a single try'
      : `${finding.name} did not appear again in ${counted(tries, 'try', 'tries')}`
  return new UsageError('NOT_REPRODUCED', what, {
    hint: isCutShort ? 'The time ran out. Give more with --time.' : why,
    facts: { directory, checker: finding.checker, anomaly: finding.name, tries },
  })
}
